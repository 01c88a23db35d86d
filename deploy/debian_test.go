package deploy

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

// packagedPolicy returns the policy that the Debian package installs.
func packagedPolicy(t *testing.T) string {
	t.Helper()
	for _, file := range readYAML[struct{ Contents []struct{ Src, Dst string } }](t, "deploy/debian/nfpm.yaml").Contents {
		if file.Dst == "/usr/share/gateway/policy.yaml" {
			return read(t, file.Src)
		}
	}
	t.Fatal("the package has no policy")
	return ""
}

// Users copy the example policy's project IDs from the manual, so an installed policy that listed them would apply to
// real projects.
func TestInstalledPolicies_ListNoProjects(t *testing.T) {
	for _, text := range []string{packagedPolicy(t), kubernetes(t).policy} {
		var policy struct{ Projects map[string]any }
		if err := yaml.Unmarshal([]byte(text), &policy); err != nil || len(policy.Projects) > 0 {
			t.Errorf("parsing an installed policy: got projects %v and error %v, want neither", policy.Projects, err)
		}
	}
}

// The manual must ship with the gateway, because the gateway's messages cite pages like docs/outages.md.
func TestManual_IsShipped(t *testing.T) {
	const dir = "/usr/share/doc/gateway"
	for path, line := range map[string]string{
		"deploy/package":          "cp -r dist/manual/. ",
		"deploy/debian/nfpm.yaml": "src: dist/manual, dst: " + dir + ", type: tree",
		"Dockerfile":              "COPY docs " + dir + "/docs",
	} {
		if !strings.Contains(read(t, path), line) {
			t.Errorf("%s doesn't ship the manual: it lacks %q", path, line)
		}
	}

	ignored := strings.Fields(read(t, ".dockerignore"))
	for _, copied := range regexp.MustCompile(`(?m)^COPY ([^-].*) \S+$`).FindAllStringSubmatch(read(t, "Dockerfile"), -1) {
		for source := range strings.FieldsSeq(copied[1]) {
			if _, err := os.Stat("../" + source); err != nil || slices.Contains(ignored, source) {
				t.Errorf("the Dockerfile copies %s, which is missing or in .dockerignore (%v)", source, err)
			}
		}
	}
}
