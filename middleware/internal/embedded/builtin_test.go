package embedded

import "testing"

func TestBuiltin_IsRecognizedInAReplacedModule(t *testing.T) {
	defer func(dir string) { fiberDir = dir }(fiberDir)
	fiberDir = "/src/fork"

	for file, want := range map[string]builtin{
		"/src/fork/router.go":                 builtinStatic,
		"/src/fork/middleware/cache/cache.go": builtinCache,
		"/src/fork-app/router.go":             builtinNone,
		"/src/fork/examples/router.go":        builtinNone,
	} {
		if got := builtinDefinedIn(file, "handler"); got != want {
			t.Errorf("a handler in %s, with Fiber in %s: got %q, want %q", file, fiberDir, got, want)
		}
	}
}
