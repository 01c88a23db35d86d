package e2e

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/configs/certtest"
	"github.com/project-locks/gateway/internal/setup/ineffective"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

// TestKubernetes_EdgeBuilds builds the edge tier as `kubectl apply -k` does, and checks the gateway's settings.
func TestKubernetes_EdgeBuilds(t *testing.T) {
	t.Parallel()
	built, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), "../deploy/edge")
	if err != nil {
		t.Fatal(err)
	}
	var environment map[string]string
	var ports []int
	var policy string
	kinds := map[string]int{}
	for _, resource := range built.Resources() {
		kinds[resource.GetKind()]++
		text, err := resource.AsYAML()
		if err != nil {
			t.Fatal(err)
		}
		var manifest struct {
			Data map[string]string
			Spec struct {
				Ports    []struct{ Port int }
				Template struct {
					Spec struct {
						Containers []struct {
							Env []struct{ Name, Value string }
						}
					}
				}
			}
		}
		if err := yaml.Unmarshal(text, &manifest); err != nil {
			t.Fatal(err)
		}
		switch resource.GetKind() {
		case "ConfigMap":
			policy = manifest.Data["policy.yaml"]
		case "Service":
			for _, p := range manifest.Spec.Ports {
				ports = append(ports, p.Port)
			}
		case "Deployment":
			environment = map[string]string{}
			for _, v := range manifest.Spec.Template.Spec.Containers[0].Env {
				environment[v.Name] = v.Value
			}
		}
	}
	if len(ports) != 1 || ports[0] != 443 || kinds["NetworkPolicy"] != 1 {
		t.Errorf("ports %v, %v", ports, kinds)
	}
	if trusted := environment["GATEWAY_TRUSTED_PROXIES"]; trusted != "" {
		t.Errorf("%s is trusted, but a load balancer that passes TLS on can't set X-Forwarded-For", trusted)
	}
	pair := certtest.Valid(t)
	for name, path := range map[string]string{
		"GATEWAY_TLS_CERT": writeFile(t, "tls.crt", pair.Cert), "GATEWAY_TLS_KEY": writeFile(t, "tls.key", pair.Key),
		"GATEWAY_JWT_SECRET_FILE": writeFile(t, "jwt-secret", newSecret()), "GATEWAY_POLICY_FILE": writeFile(t, "policy.yaml", policy),
		"GATEWAY_STORE": "redis://redis:6379",
	} {
		if _, set := environment[name]; !set {
			t.Errorf("%s is missing", name)
		}
		environment[name] = path
	}
	settings, err := configs.Load(environment)
	if err != nil || !settings.Upstream.IsSet() {
		t.Errorf("%+v, %v", settings, err)
	}
	settings.AdminPasswordFile = "password" // the operator adds it
	if warnings := ineffective.All(settings); len(warnings) > 0 {
		t.Errorf("check --strict would fail: %q", warnings)
	}
	if r := call(t, environment, "", "policy", "check", settings.PolicyFile); !strings.Contains(r.stdout, "no credential needed for: no path") {
		t.Errorf("%+v", r)
	}
}

func TestKubernetes_WrongPasswordStopsRollout(t *testing.T) {
	t.Parallel()
	probe := regexp.MustCompile(`startupProbe:\s+httpGet: {path: (\S+), port: admin}`).FindStringSubmatch(contents(t, "../deploy/kubernetes/gateway.yaml"))
	if probe == nil {
		t.Fatal("the pod has no startup probe")
	}
	redis := redistest.Start(t, "--requirepass", "right")
	for password, status := range map[string]int{"right": http.StatusOK, "wrong": http.StatusServiceUnavailable} {
		start(t, settings{"GATEWAY_STORE": "redis://:" + password + "@" + redis.Addr}).wantAdmin(probe[1], status, "")
	}
}
