package health

import (
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit/refpage"
)

func TestReference_Problems(t *testing.T) {
	firstOfStatus := slices.Index(kinds, GatewaySilent)
	refpage.Check(t, "problems.md", map[string]string{
		"kinds of a gateway": kindsTable(t, kinds[:firstOfStatus]),
		"kinds of status":    kindsTable(t, kinds[firstOfStatus:]),
		"Notice":             refpage.Fields(t, "internal/health/notice.go", "Notice"),
		"Problem":            refpage.Fields(t, "internal/health/health.go", "Problem"),
		"Gateway":            refpage.Fields(t, "internal/records/fleet/gateway.go", "Gateway"),
	})
}

func kindsTable(t *testing.T, listed []*Kind) string {
	t.Helper()
	rows := [][]string{{"Code", "Severity", "Meaning", "Subject", "What to do"}}
	for _, kind := range listed {
		if strings.Contains(kind.Title, "%s") && kind.Subject == "" {
			t.Errorf("the title of %s has a subject: describe it in Subject", kind.Code)
		}

		code := refpage.Code(kind.Code)
		if kind.Help != "" {
			code = refpage.Link(code, kind.Help)
		}

		meaning := Sentences(referenceTitle(t, kind), refpage.Text(kind.Note))

		rows = append(rows, []string{code, string(kind.Severity), meaning, refpage.Text(kind.Subject), refpage.Text(kind.Advice)})
	}
	return refpage.Table(rows)
}

// placeholders maps a kind's code to the name that stands for the subject in its title.
var placeholders = map[string]string{
	"policy_refused":     "VERSION",
	"file_refused":       "FILE",
	"mount_stale":        "FILE",
	"keys_unreadable":    "ISSUER",
	"gateway_silent":     "GATEWAY",
	"recovery_conflicts": "TIME",
	"recovered":          "TIME",
	"job_overdue":        "JOB",
	"job_failed":         "JOB",
	"instance_failing":   "ADDRESS",
	"key_expired":        "KEY_ID",
}

// referenceTitle returns a kind's title as a Markdown sentence, or "" if the title is only the subject.
func referenceTitle(t *testing.T, kind *Kind) string {
	t.Helper()
	if kind.Title == "%s" {
		return ""
	}

	name := placeholders[kind.Code]
	if name == "" && strings.Contains(kind.Title, "%s") {
		t.Errorf("the title %q has a subject: add %s to placeholders", kind.Title, kind.Code)
	}
	return strings.ReplaceAll(refpage.Sentence(kind.Title), "%s", refpage.Code(name))
}
