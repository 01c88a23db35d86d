package manual

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// podSpec holds a pod's security settings.
type podSpec struct {
	HostNetwork    bool            `yaml:"hostNetwork"`
	HostPID        bool            `yaml:"hostPID"`
	HostIPC        bool            `yaml:"hostIPC"`
	Security       securityContext `yaml:"securityContext"`
	InitContainers []podContainer  `yaml:"initContainers"`
	Containers     []podContainer
	Volumes        []map[string]any
}

type podContainer struct {
	Name     string
	Security securityContext `yaml:"securityContext"`
}

type securityContext struct {
	NonRoot      *bool                 `yaml:"runAsNonRoot"`
	User         *int                  `yaml:"runAsUser"`
	Escalation   *bool                 `yaml:"allowPrivilegeEscalation"`
	Seccomp      struct{ Type string } `yaml:"seccompProfile"`
	Privileged   bool
	Capabilities struct{ Add, Drop []string }
}

// shippedPods returns the pods of every build under deploy/ and every manifest under examples/, by source and name.
func shippedPods(t *testing.T) map[string]podSpec {
	t.Helper()
	pods := map[string]podSpec{}
	for source, text := range shippedManifests(t) {
		for document := range strings.SplitSeq(text, "\n---\n") {
			type workload struct{ Template struct{ Spec podSpec } }
			var m struct {
				Metadata struct{ Name string }
				Spec     struct {
					Template    struct{ Spec podSpec }
					JobTemplate struct{ Spec workload } `yaml:"jobTemplate"`
				}
			}
			if !strings.Contains(document, " containers:") {
				continue
			}
			if err := yaml.Unmarshal([]byte(document), &m); err != nil {
				t.Fatalf("%s: %v", source, err)
			}

			pod := m.Spec.Template.Spec
			if len(pod.Containers) == 0 {
				pod = m.Spec.JobTemplate.Spec.Template.Spec
			}
			if len(pod.Containers) == 0 {
				t.Fatalf("%s: found no pod template in %s, want one because it has containers", source, m.Metadata.Name)
			}
			pods[source+" "+m.Metadata.Name] = pod
		}
	}

	for _, name := range []string{"deploy/edge gateway", "deploy/workloads worker", "examples/nightly-job/cronjob.yaml nightly-report"} {
		if _, found := pods[name]; !found {
			t.Fatalf("found %d pods, want them to include %s", len(pods), name)
		}
	}
	return pods
}

// shippedManifests returns YAML by source. Don't call it from a parallel test, because kustomize has global state.
func shippedManifests(t *testing.T) map[string]string {
	t.Helper()
	texts, root := map[string]string{}, os.DirFS("../..")

	examples, _ := fs.Glob(root, "examples/*/*.yaml")
	for _, file := range examples {
		texts[file] = harness.ReadFile(t, "../../"+file)
	}

	builds, _ := fs.Glob(root, "deploy/*/kustomization.yaml")
	for _, file := range builds {
		dir := filepath.Dir(file)
		built, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), "../../"+dir)
		if err != nil {
			t.Fatal(err)
		}
		for _, resource := range built.Resources() {
			texts[dir] += resource.MustYaml() + "\n---\n"
		}
	}
	return texts
}

func TestKubernetes_PodsMeetRestrictedSecurityLevel(t *testing.T) {
	for name, pod := range shippedPods(t) {
		if pod.HostNetwork || pod.HostPID || pod.HostIPC {
			t.Errorf("%s shares a namespace with its node, want none", name)
		}
		for _, volume := range pod.Volumes {
			for field := range volume {
				if !slices.Contains([]string{"name", "configMap", "emptyDir", "projected", "secret"}, field) {
					t.Errorf("%s has a %s volume, want only types that the level is known to allow", name, field)
				}
			}
		}

		for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
			own, inherited := c.Security, pod.Security
			for want, isMet := range map[string]bool{
				"runAsNonRoot: true":              *cmp.Or(own.NonRoot, inherited.NonRoot, new(false)),
				"a runAsUser other than 0":        *cmp.Or(own.User, inherited.User, new(0)) != 0, // the image's user may be root
				"allowPrivilegeEscalation: false": !*cmp.Or(own.Escalation, new(true)),
				"privileged: false":               !own.Privileged,
				"capabilities: {drop: [ALL]}":     slices.Contains(own.Capabilities.Drop, "ALL") && len(own.Capabilities.Add) == 0,
				"the RuntimeDefault profile":      cmp.Or(own.Seccomp.Type, inherited.Seccomp.Type) == "RuntimeDefault",
			} {
				if !isMet {
					t.Errorf("%s: the container %s lacks %s", name, c.Name, want)
				}
			}
		}
	}
}
