package manual

import (
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/setup/ineffective"
	"github.com/project-locks/gateway/internal/testkit/certtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// manifest holds the fields that the tests check, for all resource kinds.
type manifest struct {
	Data map[string]string
	Spec struct {
		Ports    []struct{ Port int }
		Template struct{ Spec workloadPod }
		Ingress  []struct {
			Ports []struct{ Port string }
			From  []any
		}
	}
}

// kustomize builds a directory under deploy/ as `kubectl apply -k` does. The map's keys look like "Service gateway".
func kustomize(t *testing.T, dir string) map[string]manifest {
	t.Helper()
	built, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), "../../deploy/"+dir)
	if err != nil {
		t.Fatal(err)
	}

	manifests := map[string]manifest{}
	for _, resource := range built.Resources() {
		var m manifest
		if err := yaml.Unmarshal([]byte(resource.MustYaml()), &m); err != nil {
			t.Fatal(err)
		}
		manifests[resource.GetKind()+" "+resource.GetName()] = m
	}
	return manifests
}

func (m manifest) environment() map[string]string {
	environment := map[string]string{}
	for _, v := range m.Spec.Template.Spec.Containers[0].Env {
		environment[v.Name] = v.Value
	}
	return environment
}

// The cases run one after the other, because kustomize has global state.
func TestKubernetes_EveryBuildIsSafe(t *testing.T) {
	files, _ := filepath.Glob("../../deploy/*/kustomization.yaml")
	var edges []string
	for _, file := range files {
		dir := filepath.Base(filepath.Dir(file))
		t.Run(dir, func(t *testing.T) {
			manifests := kustomize(t, dir)
			checkAdminPortIsClosed(t, manifests["NetworkPolicy gateway"])
			if manifests["Deployment gateway"].environment()["GATEWAY_UPSTREAM"] != "" {
				edges = append(edges, dir)
				checkEdge(t, manifests)
			}
		})
	}
	if len(edges) < 2 {
		t.Errorf("builds with an upstream: got %v, want at least 2", edges)
	}
}

func checkAdminPortIsClosed(t *testing.T, networkPolicy manifest) {
	t.Helper()
	var open []string
	for _, rule := range networkPolicy.Spec.Ingress {
		if len(rule.From) == 0 {
			open = append(open, fmt.Sprint(rule.Ports))
		}
	}
	if !slices.Equal(open, []string{"[{http}]"}) {
		t.Errorf("the network policy opens %v to every pod, want only http", open)
	}
}

// checkEdge checks the settings and the policy of a build that forwards requests.
func checkEdge(t *testing.T, manifests map[string]manifest) {
	t.Helper()
	environment := manifests["Deployment gateway"].environment()
	policy := manifests["ConfigMap gateway-policy"].Data["policy.yaml"]
	if !strings.Contains(policy, "\n  /: {auth: deny}") {
		t.Errorf("paths that the policy doesn't list aren't denied:\n%s", policy)
	}
	if ports := manifests["Service gateway"].Spec.Ports; len(ports) != 1 || ports[0].Port != 443 {
		t.Errorf("the Service's ports: got %v, want only 443", ports)
	}
	if trusted := environment["GATEWAY_TRUSTED_PROXIES"]; trusted != "" {
		t.Errorf("%s is trusted, but a load balancer that passes TLS through can't set X-Forwarded-For", trusted)
	}

	pair := certtest.Valid(t)
	for name, path := range map[string]string{
		"GATEWAY_TLS_CERT": harness.WriteFile(t, "tls.crt", pair.Cert), "GATEWAY_TLS_KEY": harness.WriteFile(t, "tls.key", pair.Key),
		"GATEWAY_JWT_SECRET_FILE": harness.WriteFile(t, "jwt-secret", harness.NewSecret()),
		"GATEWAY_POLICY_FILE":     harness.WriteFile(t, "policy.yaml", policy),
		"GATEWAY_STORE":           "redis://redis:6379",
	} {
		if _, set := environment[name]; !set {
			t.Errorf("the Deployment doesn't set %s", name)
		}
		environment[name] = path
	}
	settings, err := configs.Load(environment)
	if err != nil {
		t.Fatal(err)
	}
	if warnings := ineffective.All(settings); len(warnings) > 0 {
		t.Errorf("check --strict would fail: %q", warnings)
	}
	if r := harness.Call(t, environment, "", "policy", "check", settings.PolicyFile); !strings.Contains(r.Stdout, "public paths: none") {
		t.Errorf("gateway policy check: got %+v, want no public paths", r)
	}
}

func TestKubernetes_WrongPasswordStopsRollout(t *testing.T) {
	t.Parallel()
	manifest := harness.ReadFile(t, "../../deploy/kubernetes/gateway.yaml")
	probe := regexp.MustCompile(`startupProbe:\s+httpGet: {path: (\S+), port: admin}`).FindStringSubmatch(manifest)
	if probe == nil {
		t.Fatal("the pod has no startup probe")
	}
	redis := redistest.Start(t, "--requirepass", "right")
	for password, status := range map[string]int{"right": http.StatusOK, "wrong": http.StatusServiceUnavailable} {
		harness.Start(t, harness.Settings{"GATEWAY_STORE": "redis://:" + password + "@" + redis.Addr}).WantAdmin(probe[1], status, "")
	}
}
