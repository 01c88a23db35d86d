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
			t.Errorf("the title of %s has a subject: say in Subject what that is", kind.Code)
		}

		code := refpage.Code(kind.Code)
		if kind.Help != "" {
			code = refpage.Link(code, kind.Help)
		}

		title := strings.ReplaceAll(refpage.Sentence(kind.Title), "%s", "…")
		if kind.Title == "%s" {
			title = "" // it would say nothing
		}
		meaning := Sentences(title, refpage.Text(kind.Note))

		rows = append(rows, []string{code, string(kind.Severity), meaning, refpage.Text(kind.Subject), refpage.Text(kind.Advice)})
	}
	return refpage.Table(rows)
}
