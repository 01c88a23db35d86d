package manual

import (
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// TestGoPrograms_CompileAndRun guards the Go API that the manual teaches. The files in testdata/programs supply what the
// manual's Go fragments leave to the reader, and test the result. They're built outside the module, so that they can
// import only what users can, and into one binary, because linking is slow.
func TestGoPrograms_CompileAndRun(t *testing.T) {
	t.Parallel()
	program := buildPrograms(t)

	t.Run("their own tests", func(t *testing.T) {
		policy := fixture.CodeBlocks(t, harness.RepoPath("docs/customers-in-go.md"), "yaml")[0]
		environ := harness.Settings{"CUSTOMERS_POLICY": harness.WriteFile(t, "policy.yaml", policy)}
		if out, err := harness.CommandOf(t, program, environ, "-test.timeout=5m").CombinedOutput(); err != nil {
			t.Errorf("running the tests in testdata/programs: %v\n%s", err, out)
		}
	})
	t.Run("hooks", func(t *testing.T) { checkHooksProgram(t, program) })
}

// checkHooksProgram runs the program in hooks.md with that page's policy.
func checkHooksProgram(t *testing.T, program string) {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Seen-Team", r.Header.Get("X-Team"))
	}))
	t.Cleanup(api.Close)

	policy := fixture.CodeBlocks(t, harness.RepoPath("docs/hooks.md"), "yaml")[0]
	g := harness.New(t, harness.Settings{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", policy)})
	g.Program = program
	g.Run()

	browser := g.ClientWith(t, "")
	session := "session=" + g.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: uuid.New()})
	browser.Do(harness.Get("/orders")).Want(http.StatusUnauthorized, "unauthorized")
	browser.Do(harness.Get("/admin").With("Cookie", session)).Want(http.StatusForbidden, "refused")

	got := browser.Do(harness.Get("/orders").With("Cookie", session).With("X-Team", "forged"))
	if got.Status != http.StatusOK || got.Header.Get("X-Seen-Team") != "blue" || got.Header.Get("X-Frame-Options") == "" {
		t.Errorf("request with a session cookie: got %v with headers %v; want 200, the filter's team and helmet's headers", got, got.Header)
	}
}

// buildPrograms inserts the manual's fragments into testdata/programs and returns the path of the test binary.
func buildPrograms(t *testing.T) string {
	templates, err := filepath.Glob("testdata/programs/*.go")
	if err != nil {
		t.Fatal(err)
	}

	program := filepath.Join(t.TempDir(), "programs")
	args := []string{"test", "-C", harness.RepoPath("."), "-c", "-vet=off", "-ldflags=-w", "-o", program}
	unused, dir := readFragments(t), t.TempDir()
	for _, template := range templates {
		path := filepath.Join(dir, filepath.Base(template))
		if err := os.WriteFile(path, []byte(unused.insertInto(t, template)), 0o600); err != nil {
			t.Fatal(err)
		}
		args = append(args, path)
	}
	for _, f := range *unused {
		t.Errorf(`nothing compiles the Go code at docs/%s:%d: add a line "// fragment: %[1]s TEXT" to a file in testdata/programs`, f.page, f.line)
	}

	if out, err := exec.CommandContext(t.Context(), "go", args...).CombinedOutput(); err != nil { //nolint:gosec // our own arguments
		t.Fatalf("compiling the manual's Go fragments: %v\n%s", err, out)
	}
	return program
}

// fragment is a block of Go code in the manual.
type fragment struct {
	page string // path within docs
	line int    // line at which the code starts
	code string
}

type fragments []fragment

// readFragments returns the Go code in all pages for users. The complete apps in the README and in embedding.md have
// tests of their own.
func readFragments(t *testing.T) *fragments {
	var all fragments
	err := fs.WalkDir(os.DirFS(harness.RepoPath("docs")), ".", func(page string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(page) != ".md" || strings.HasPrefix(page, "development/") {
			return err
		}

		path := harness.RepoPath("docs/" + page)
		for _, code := range fixture.CodeBlocks(t, path, "go") {
			if page == "embedding.md" && strings.HasPrefix(code, "package main") {
				continue
			}
			before, _, _ := strings.Cut(harness.ReadFile(t, path), code)
			all = append(all, fragment{page: page, line: strings.Count(before, "\n") + 1, code: code})
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return &all
}

var (
	// placeholder matches a line that stands for a fragment. It names the page and some text in the fragment.
	placeholder = regexp.MustCompile(`^\s*// fragment: (\S+) (.+)`)
	importLine  = regexp.MustCompile(`(?m)^import .*`)
)

// insertInto returns a template's source with its placeholders replaced, and removes those fragments from the list. Line
// directives make the compiler's errors point to the page or the template.
func (all *fragments) insertInto(t *testing.T, template string) string {
	var source strings.Builder
	var imports []string
	for i, line := range strings.Split(harness.ReadFile(t, template), "\n") {
		match := placeholder.FindStringSubmatch(line)
		if match == nil {
			fmt.Fprintln(&source, line)
			continue
		}

		f := all.take(t, match[1], match[2])
		imports = append(imports, importLine.FindAllString(f.code, -1)...)
		fmt.Fprintf(&source, "//line %s:%d\n%s", f.page, f.line, importLine.ReplaceAllString(f.code, ""))
		fmt.Fprintf(&source, "//line %s:%d\n", filepath.Base(template), i+2)
	}

	const clause = "package main"
	return strings.Replace(source.String(), clause, clause+"; "+strings.Join(imports, "; "), 1)
}

// take removes and returns the page's first fragment that contains text.
func (all *fragments) take(t *testing.T, page, text string) fragment {
	i := slices.IndexFunc(*all, func(f fragment) bool { return f.page == page && strings.Contains(f.code, text) })
	if i < 0 {
		t.Fatalf("testdata/programs needs Go code with %q, but docs/%s has none left", text, page)
	}

	f := (*all)[i]
	*all = slices.Delete(*all, i, i+1)
	return f
}
