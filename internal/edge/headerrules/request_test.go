package headerrules

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// namesIn returns the normalized names that a pattern finds in a file.
func namesIn(t *testing.T, path, pattern string) (names []string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1) {
		for name := range strings.FieldsSeq(match[1]) {
			names = append(names, strings.ToLower(strings.ReplaceAll(name, "-", "")))
		}
	}
	slices.Sort(names)
	return names
}

func TestManual_ListsTheRemovedHeaders(t *testing.T) {
	listed := namesIn(t, "../../../docs/reference/paths.md", "(?s)## Removed headers.*?```text(.*?)```")
	removed := slices.DeleteFunc(namesIn(t, "request.go", `"(\w+)"`), func(name string) bool { return !IsForwardingHeader([]byte(name)) })

	if len(listed) == 0 || !slices.Equal(listed, removed) {
		t.Errorf("docs/reference/paths.md lists the headers\n%q\nbut the gateway removes\n%q", listed, removed)
	}
}
