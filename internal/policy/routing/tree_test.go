package routing

import (
	"fmt"
	"math/rand/v2"
	"net/url"
	"path"
	"regexp"
	"strings"
	"testing"
)

var prefixes = []string{"/", "/admin", "/admin/open", "/open", "/open/x/admin", "/Files"} // parents must come before their children

func newTree() *Tree[string] {
	var tree Tree[string]
	for _, prefix := range prefixes {
		tree.Add(prefix, &prefix)
	}
	return &tree
}

// findIn treats a path that can't be decoded as ambiguous.
func findIn[T any](tree *Tree[T], path string) (value *T, ambiguous bool) {
	parsed, ok := parsePath(path, nil)
	if !ok {
		return tree.value, true
	}
	value, _, ambiguous = tree.find(path, parsed)
	return value, ambiguous
}

func TestFind(t *testing.T) {
	tree := newTree()
	for want, paths := range map[string]string{
		"/":             "/ /administrator /admin.json /x/admin /x/../y /X//y /x%2Fadmin /%C3%A4/admin",
		"/admin":        "/admin /admin/ /admin/opener /admin/x/open /admin/X%20y;z",
		"/admin/open":   "/admin/open /admin/open/admin",
		"/open":         "/open/x /open/admin /open/a/../b /open/a%2Fb /open//a /open/http://a/b /open/100%25",
		"/open/x/admin": "/open/x/admin/y",
		"/Files":        "/Files/a",
		"ambiguous": `/ADMIN /%61dmin /%2561dmin //admin /./admin /admin;x /admin. /admin%2Fx /admin%3F /x/../admin //host/admin /adm%C4%B1n
			/files /admin/OPEN /open/.. /open/..;/admin /open\..\admin /open/x//admin /open/%00 /open/a%2Fb/%2e%2e/%2e%2e/y /;a%2Fb/%61dmin`,
	} {
		for sent := range strings.FieldsSeq(paths) {
			got, ambiguous := findIn(tree, sent)
			if ambiguous != (want == "ambiguous") || !ambiguous && *got != want {
				t.Errorf("Find(%q): got route %s, ambiguous: %t; want %s", sent, *got, ambiguous, want)
			}
		}
	}
}

// pathRewrites are the ways that servers normalize a path. None uses the code under test.
var pathRewrites = []func(string) string{
	path.Clean,
	strings.NewReplacer(`\`, "/").Replace,
	strings.NewReplacer("%2e", ".").Replace,
	strings.NewReplacer("%2f", "/").Replace,
	strings.NewReplacer("%61", "a").Replace,
	strings.NewReplacer("\t", "").Replace,
	strings.NewReplacer("ADMIN", "admin", "Open", "open").Replace,
	replace(`;[^/]*`, ""), replace(`\?.*`, ""), replace(`/+`, "/"), replace(`(\w)[. ]+(/|$)`, "$1$2"), replace(`^//+[^/]*`, ""),
	func(p string) string { return new(url.URL).ResolveReference(&url.URL{Path: p}).Path },
	func(p string) string {
		if decoded, err := url.PathUnescape(p); err == nil {
			return decoded
		}
		return p
	},
}

func replace(pattern, with string) func(string) string {
	compiled := regexp.MustCompile(pattern)
	return func(p string) string { return compiled.ReplaceAllString(p, with) }
}

func randomPath(random *rand.Rand) string {
	names := strings.Fields(`admin admin open open open x x y ADMIN Open %61dmin %2561dmin ad%09min admin. admin%20 . .. .. %2e%2e .%252e ..; ;y x;y admin%3f`)
	separators := strings.Fields(`/ / / / / / // \ %2f %5c %252f`)
	starts := strings.Fields(`/ / // /open/ /admin/open/`)
	parts := []string{starts[random.IntN(len(starts))]}
	for range 1 + random.IntN(5) {
		parts = append(parts, names[random.IntN(len(names))], separators[random.IntN(len(separators))])
	}
	return strings.Join(parts[:len(parts)-1], "")
}

// An accepted path must stay within its route, whichever rewrites a server applies and in whatever order.
func TestFind_RouteIsUnchangedByServerRewrites(t *testing.T) {
	const paths = 3000
	tree, random, accepted := newTree(), rand.New(rand.NewPCG(1, 2)), 0
	for range paths {
		sent := randomPath(random)
		want, ambiguous := findIn(tree, sent)
		if ambiguous {
			continue
		}
		accepted++
		for range 4 {
			read := sent
			for _, i := range random.Perm(len(pathRewrites)) {
				if read = pathRewrites[i](read); longestPrefix(read) != *want {
					t.Fatalf("%s matched route %s, but a server may read it as %s", sent, *want, read)
				}
			}
		}
	}
	if accepted < paths/4 {
		t.Errorf("only %d of %d paths were accepted, want at least a quarter", accepted, paths)
	}
}

func longestPrefix(p string) string {
	longest := "/"
	for _, prefix := range prefixes {
		if strings.HasPrefix(p+"/", prefix+"/") {
			longest = prefix
		}
	}
	return longest
}

func BenchmarkFind(b *testing.B) {
	var tree Tree[int]
	for i := range 100 {
		tree.Add(fmt.Sprint("/api/service-", i), &i)
	}
	const path = "/api/service-57/orders/4711"
	for b.Loop() {
		if value, ambiguous := findIn(&tree, path); *value != 57 || ambiguous || mightReachLocks(path) {
			b.Fatalf("Find: got route %d, ambiguous: %t; want 57, unambiguous and outside /locks", *value, ambiguous)
		}
	}
}
