// Package refpage keeps the generated parts of the pages in docs/reference/ up to date.
//
// A page's introduction and other prose are edited directly. Each generated part sits between two comments:
//
//	<!-- generated: NAME -->
//	<!-- end -->
//
// A test named TestReference_… generates the parts from the code and calls [Check]. With -update, Check writes them to the page.
package refpage

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write the generated parts of the pages in docs/reference/")

var generatedPart = regexp.MustCompile(`(?s)<!-- generated: ([^\n]+) -->\n.*?<!-- end -->`)

// Check fails the test unless the generated parts of a page in docs/reference/ are up to date. The parts map holds the
// expected text of each part, keyed by name.
func Check(t *testing.T, page string, parts map[string]string) {
	t.Helper()
	path := filepath.Join(Root(t), "docs", "reference", page)
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	got := string(content)
	want, err := withParts(got, parts)
	switch {
	case err != nil:
		t.Errorf("docs/reference/%s: %v", page, err)
	case got == want:
	case *update:
		if err := os.WriteFile(path, []byte(want), 0o600); err != nil { //nolint:gosec // a page of the manual
			t.Fatal(err)
		}
	default:
		t.Errorf("docs/reference/%s is out of date: run make reference\n%s", page, firstDifference(got, want))
	}
}

// withParts returns page with its generated parts replaced.
func withParts(page string, parts map[string]string) (string, error) {
	var found []string
	page = generatedPart.ReplaceAllStringFunc(page, func(old string) string {
		name := generatedPart.FindStringSubmatch(old)[1]
		found = append(found, name)
		return fmt.Sprintf("<!-- generated: %s -->\n\n%s\n\n<!-- end -->", name, strings.TrimSpace(parts[name]))
	})

	for _, name := range found {
		if parts[name] == "" {
			return "", fmt.Errorf("nothing generates the part %q: remove it", name)
		}
	}
	for name := range parts {
		if !slices.Contains(found, name) {
			return "", fmt.Errorf("a part has no place: add the lines <!-- generated: %s --> and <!-- end -->", name)
		}
	}
	return page, nil
}

func firstDifference(got, want string) string {
	gotLines := strings.Split(got, "\n")
	wantLines := strings.Split(want, "\n")

	i := 0
	for i < min(len(gotLines), len(wantLines))-1 && gotLines[i] == wantLines[i] {
		i++
	}
	return fmt.Sprintf("line %d is\n%s\nwant\n%s", i+1, gotLines[i], wantLines[i])
}

// Root returns the repository's root directory.
func Root(t *testing.T) string {
	t.Helper()
	folder, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}

	for ; folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		if _, err := os.Stat(filepath.Join(folder, "docs", "reference")); err == nil {
			return folder
		}
	}
	t.Fatal("no folder above the test's has docs/reference")
	return ""
}
