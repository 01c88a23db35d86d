package compat

import (
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"
)

const (
	javaScriptFile = "testdata/javascript.txt"
	javaScriptList = "clients-js"
)

// names holds each package's exported names, keyed by the name of the package's list in testdata/added.
type names map[string][]string

func TestReleases_KeepTheirJavaScriptNames(t *testing.T) {
	current := javaScriptNames(t)
	for _, name := range without(readLines(t, javaScriptFile), current) {
		t.Errorf("%s: %s: removed from index.d.ts", javaScriptFile, name)
	}
	if *record && !t.Failed() {
		must(t, os.WriteFile(javaScriptFile, []byte(strings.Join(current, "\n")+"\n"), 0o600))
	}
}

// An exported name can't be removed once it's released, so none should be exported by accident.
func TestNewNames_AreListed(t *testing.T) {
	added := goNames(loadSource(t))
	added[javaScriptList] = without(javaScriptNames(t), readLines(t, javaScriptFile))
	for list, released := range goNames(loadRelease(t, goFile)) {
		added[list] = without(added[list], released)
	}
	files, _ := filepath.Glob("testdata/added/*.txt")
	for _, file := range files {
		list := strings.TrimSuffix(filepath.Base(file), ".txt")
		if _, exists := added[list]; !exists {
			t.Errorf("compat/%s: there is no such package; remove the file", file)
		}
	}
	for _, list := range slices.Sorted(maps.Keys(added)) {
		checkList(t, "testdata/added/"+list+".txt", added[list])
	}
}

func checkList(t *testing.T, file string, want []string) {
	t.Helper()
	listed := readLines(t, file)
	if missing := without(want, listed); len(missing) > 0 {
		t.Errorf("compat/%s: unexport these names, or add these lines:\n%s", file, strings.Join(missing, "\n"))
	}
	if stale := without(listed, want); len(stale) > 0 {
		t.Errorf("compat/%s: these names are gone or released; remove these lines:\n%s", file, strings.Join(stale, "\n"))
	}
	if !slices.IsSorted(listed) {
		t.Errorf("compat/%[1]s: not sorted; run: LC_ALL=C sort -u -o compat/%[1]s compat/%[1]s", file)
	}
}

func without(all, others []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(name string) bool { return slices.Contains(others, name) })
}

func goNames(api *apidiff.Module) names {
	all := names{}
	for _, p := range api.Packages {
		var found []string
		for _, name := range p.Scope().Names() {
			object := p.Scope().Lookup(name)
			if !object.Exported() {
				continue
			}
			found = append(found, name)
			if _, isType := object.(*types.TypeName); isType {
				for _, member := range slices.Concat(fields(object.Type()), methods(object.Type())) {
					found = append(found, name+"."+member)
				}
			}
		}
		slices.Sort(found)
		all[listOf(p)] = slices.Compact(found)
	}
	return all
}

// listOf returns the name of a package's list, such as "configs-policy". The root package's list is "gateway".
func listOf(p *types.Package) string {
	if p.Path() == module {
		return p.Name()
	}
	return strings.ReplaceAll(strings.TrimPrefix(p.Path(), module+"/"), "/", "-")
}

// fields returns the exported fields of t, including those promoted from unexported embedded types.
func fields(t types.Type) (found []string) {
	if pointer, ok := t.(*types.Pointer); ok {
		t = pointer.Elem()
	}
	structure, ok := t.Underlying().(*types.Struct)
	if !ok {
		return nil
	}
	for field := range structure.Fields() {
		if field.Exported() {
			found = append(found, field.Name())
		} else if field.Embedded() {
			found = append(found, fields(field.Type())...)
		}
	}
	return found
}

func methods(t types.Type) (found []string) {
	if !types.IsInterface(t) {
		t = types.NewPointer(t)
	}
	for method := range types.NewMethodSet(t).Methods() {
		if method.Obj().Exported() {
			found = append(found, method.Obj().Name())
		}
	}
	return found
}

var (
	declaration = regexp.MustCompile(`^export (?:\w+) (\w+)`)
	member      = regexp.MustCompile(`^  (?:readonly |static |get )*(\w+|\[[\w.]+\])\??[(<:]`)
)

// javaScriptNames returns the names declared in the JavaScript client's index.d.ts. The client's own tests check the
// types and verify that the code defines these names.
func javaScriptNames(t *testing.T) (found []string) {
	t.Helper()
	var owner string
	for line := range strings.Lines(string(readFile(t, filepath.Join(*source, "clients/js/index.d.ts")))) {
		if match := declaration.FindStringSubmatch(line); match != nil {
			owner = match[1]
			found = append(found, owner)
		} else if match := member.FindStringSubmatch(line); match != nil {
			found = append(found, owner+"."+match[1])
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}
