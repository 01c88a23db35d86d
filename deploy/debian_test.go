package deploy

import (
	"testing"

	"go.yaml.in/yaml/v4"
)

// packagedPolicy returns the policy that the Debian package installs.
func packagedPolicy(t *testing.T) string {
	t.Helper()
	for _, file := range readYAML[struct{ Contents []struct{ Src, Dst string } }](t, "deploy/debian/nfpm.yaml").Contents {
		if file.Dst == "/etc/gateway/policy.yaml" {
			return read(t, file.Src)
		}
	}
	t.Fatal("the package has no policy")
	return ""
}

// The documentation uses the ids of the example policy, so users end up with projects that have them.
func TestInstalledPolicies_NameNoProject(t *testing.T) {
	for _, text := range []string{packagedPolicy(t), kubernetes(t).policy} {
		var policy struct{ Projects map[string]any }
		if err := yaml.Unmarshal([]byte(text), &policy); err != nil || len(policy.Projects) > 0 {
			t.Errorf("projects: %v, %v", policy.Projects, err)
		}
	}
}
