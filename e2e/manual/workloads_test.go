package manual

import (
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/policy"
)

// workloadPod holds the parts of a pod that must be consistent with each other and with the policy.
type workloadPod struct {
	Account    string `yaml:"serviceAccountName"`
	Containers []struct {
		Env    []struct{ Name, Value string }
		Mounts []struct {
			Name string
			Path string `yaml:"mountPath"`
		} `yaml:"volumeMounts"`
	}
	Volumes []workloadVolume
}

type workloadVolume struct {
	Name      string
	ConfigMap struct{ Name string } `yaml:"configMap"`
	Projected struct {
		Sources []struct {
			Token struct{ Audience, Path string } `yaml:"serviceAccountToken"`
		}
	}
}

// file returns the volume and the name of the file that a variable points to.
func (p workloadPod) file(t *testing.T, variable string) (workloadVolume, string) {
	t.Helper()
	for _, set := range p.Containers[0].Env {
		for _, mount := range p.Containers[0].Mounts {
			if set.Name == variable && path.Dir(set.Value) == mount.Path {
				return p.Volumes[slices.IndexFunc(p.Volumes, func(v workloadVolume) bool { return v.Name == mount.Name })], path.Base(set.Value)
			}
		}
	}
	t.Fatalf("%s doesn't point to a file in a mounted volume", variable)
	return workloadVolume{}, ""
}

func TestKubernetes_WorkloadsMatchThePolicy(t *testing.T) {
	for _, dir := range []string{"workloads", "edge-workloads"} {
		t.Run(dir, func(t *testing.T) { checkWorkloads(t, kustomize(t, dir)) })
	}
}

func checkWorkloads(t *testing.T, manifests map[string]manifest) {
	t.Helper()
	hasTLS := manifests["Deployment gateway"].environment()["GATEWAY_TLS_CERT"] != ""
	if url := manifests["Deployment worker"].environment()["LOCKS_URL"]; strings.HasPrefix(url, "https:") != hasTLS {
		t.Errorf("the worker's LOCKS_URL is %s, want https if and only if the gateway has TLS (TLS enabled: %t)", url, hasTLS)
	}

	read, err := policy.Parse("policy.yaml", []byte(manifests["ConfigMap gateway-policy"].Data["policy.yaml"]))
	if err != nil || len(read.Warnings()) > 0 || len(read.Issuers()) != 1 {
		t.Fatalf("parsing the policy: got error %v and warnings %v, want neither, and one issuer", err, read.Warnings())
	}
	if volume, name := manifests["Deployment gateway"].Spec.Template.Spec.file(t, "SSL_CERT_FILE"); volume.ConfigMap.Name != "kube-root-ca.crt" || name != "ca.crt" {
		t.Errorf("the gateway's SSL_CERT_FILE: got %s in %+v, want ca.crt in kube-root-ca.crt", name, volume)
	}
	worker := manifests["Deployment worker"].Spec.Template.Spec
	volume, name := worker.file(t, "LOCKS_KEY_FILE")
	token := volume.Projected.Sources[0].Token
	issuer := read.Issuers()[0]
	if token.Path != name || !slices.Contains(issuer.Audiences, token.Audience) || !slices.Contains(issuer.Subjects, "system:serviceaccount:default:"+worker.Account) {
		t.Errorf("%s has the token %+v, but the policy accepts %+v", worker.Account, token, issuer)
	}
}
