package console

import (
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
)

func TestSetLimit_LeavesAValidPolicy(t *testing.T) {
	project, other := uuid.New(), uuid.New()
	ids := strings.NewReplacer("UPPER", strings.ToUpper(project.String()), "ID", project.String(), "OTHER", other.String())
	for text, editable := range map[string]bool{
		"": true,
		"---\n# projects:\ndefault:\n  max_leases: 5\n...\n": true,
		"projects: {}\n": true,
		"projects: # customers\n    OTHER:\n        name: a\n\ndefault:\n    max_leases: 5":        true,
		"projects:\n  'UPPER':\n    revoked_keys:\n    - a\n  OTHER:\n    locks_per_minute: 600\n": true,
		"projects:\n  ID:\n    locks_per_minute: 7 # low\n    name: a\n":                           true,
		"projects:\n  ID:\n": true,
		"x-note: |\n  projects:\n    none\nprojects:\n  OTHER: {}\n": true,
		"projects:\n  ID:\n    revoked_keys: [a,\n    b\n    ]\n":    false,
		"projects:\n  ID: {}\n":                           true,
		"projects:\n  ID: {name: a}\n":                    false,
		"projects:\n  ID: &a\n    name: a\n  OTHER: *a\n": false,
		"{\n  \"projects\": {}\n}\n":                      false,
	} {
		text = ids.Replace(text)
		edit := setLimit(text, project, "locks_per_minute", 1200)
		if (edit.Text != "") != editable {
			t.Errorf("setLimit on\n%s\ngot %+v, want an edit: %t", text, edit, editable)
		}
		if !editable {
			continue
		}
		edited := edit.apply(text)
		p, err := policy.Parse("p.yaml", []byte(edited))
		if err != nil || p.Project(project).LocksPerMinute != 1200 || p.Project(other).LocksPerMinute != 600 {
			t.Errorf("setLimit on\n%s\ngot\n%s\nand error %v; want 1200 for the project and 600 for the other", text, edited, err)
		}
	}
}
