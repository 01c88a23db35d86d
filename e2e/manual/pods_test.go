package manual

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// podSpec holds a pod's memory and security settings.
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
	Name      string
	Env       []struct{ Name, Value string }
	Resources struct{ Limits struct{ Memory string } }
	Security  securityContext `yaml:"securityContext"`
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

func TestKubernetes_GoMemoryLimitFollowsContainerLimit(t *testing.T) {
	for name, pod := range shippedPods(t) {
		for _, c := range pod.Containers {
			if c.Name != "gateway" {
				continue
			}
			goLimit := ""
			for _, v := range c.Env {
				if v.Name == "GOMEMLIMIT" {
					goLimit = v.Value
				}
			}
			checkGoMemoryLimit(t, name, goLimit, c.Resources.Limits.Memory)
		}
	}

	overlay := harness.ReadFile(t, "../../deploy/edge/kustomization.yaml")
	advice := regexp.MustCompile(`With GATEWAY_HTTP2, use (\w+) and set[\s#]+GOMEMLIMIT to (\w+)`).FindStringSubmatch(overlay)
	if advice == nil {
		t.Fatal("found no advice about HTTP/2 in deploy/edge, want a memory limit and a GOMEMLIMIT")
	}
	checkGoMemoryLimit(t, "the advice about HTTP/2", advice[2], advice[1])
}

func checkGoMemoryLimit(t *testing.T, source, goLimit, limit string) {
	t.Helper()
	share := mebibytes(strings.TrimSuffix(goLimit, "B")) / mebibytes(limit)
	if isClose := share >= 0.85 && share <= 0.92; !isClose {
		t.Errorf("%s: got GOMEMLIMIT %q for the memory limit %q, want about 90%% of it", source, goLimit, limit)
	}
}

// mebibytes converts a quantity like 900Mi or 2Gi. It returns 0 for any other format.
func mebibytes(quantity string) float64 {
	for unit, factor := range map[string]float64{"Mi": 1, "Gi": 1024} {
		if number, found := strings.CutSuffix(quantity, unit); found {
			n, _ := strconv.ParseFloat(number, 64)
			return n * factor
		}
	}
	return 0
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
