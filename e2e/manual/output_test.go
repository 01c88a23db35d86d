package manual

import (
	"regexp"
	"strings"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/fixture"
)

// varying matches the parts of an output that differ from run to run.
var varying = regexp.MustCompile(strings.Join([]string{
	`\d{4}-\d\d-\d\d`,                           // a date
	`\d\d:\d\d(:\d\d(\.\d+)?)?`,                 // a time
	`[\d.]+ m?s\b`,                              // a duration
	`(Retry-After: |;t=|"duration_ms":)[\d.]+`,  // a duration without a unit
	`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`, // a UUID
	`\b[0-9a-f]{16}\b`,                          // a fencing token, or a lease's owner
	`curl/[\d.]+`,
}, "|"))

// wantShownOutput checks that got matches the text code blocks in the given sections.
func wantShownOutput(t *testing.T, got string, sections ...string) {
	t.Helper()
	var blocks []string
	for _, section := range sections {
		blocks = append(blocks, fixture.CodeBlocks(t, section, "text")...)
	}

	if shown := strings.Join(blocks, ""); !matchesShown(got, shown) {
		t.Errorf("the commands printed\n%swant what the page shows:\n%s", got, shown)
	}
}

// matchesShown reports whether got matches the output shown on a page. In shown, "…" matches any part of a line, or one or
// more whole lines if it's alone on its line. "host-1" matches any machine or gateway name.
func matchesShown(got, shown string) bool {
	wildcards := strings.NewReplacer("…", ".*", "host-1", `\S+`)

	var pattern strings.Builder
	for line := range strings.Lines(normalizeOutput(shown)) {
		if line == "…\n" {
			pattern.WriteString(`(.*\n)+`)
		} else {
			pattern.WriteString(wildcards.Replace(regexp.QuoteMeta(line)))
		}
	}
	return regexp.MustCompile("^" + pattern.String() + "$").MatchString(normalizeOutput(got))
}

// normalizeOutput replaces the varying parts, and removes the column padding, which depends on them.
func normalizeOutput(output string) string {
	var normal strings.Builder
	for line := range strings.Lines(varying.ReplaceAllString(output, "#")) {
		normal.WriteString(strings.Join(strings.Fields(line), " ") + "\n")
	}
	return normal.String()
}
