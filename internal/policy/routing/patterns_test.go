package routing

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
)

var withAPI = configs.Settings{ProxyAuth: "optional", Upstream: configs.UpstreamURL{Scheme: "http", Host: "api"}}

// policyOf parses routes that are separated by semicolons or line breaks. IGNORES stands for api_ignores_method_field.
func policyOf(t testing.TB, routes string) *policy.Policy {
	t.Helper()
	text := strings.NewReplacer("; ", "\n  ", "\n", "\n  ", "\t", "", "IGNORES", "api_ignores_method_field: true").Replace(routes)
	parsed, err := policy.Parse("p", []byte("routes:\n  "+text))
	if err != nil {
		t.Fatalf("%v in:\n%s", err, routes)
	}
	return parsed
}

// outcome returns the route that matches a request like "GET /a". For a refused request, it returns "400" followed by the
// stricter route, if any. An optional third word is "override", "websocket" or the method that a preflight asks about.
func outcome(table *Table, request string) string {
	words := append(strings.Fields(request), "")
	q := Request{Method: words[0], Path: words[1], Overrides: words[2] == "override", IsWebSocket: words[2] == "websocket"}
	if q.Method == "OPTIONS" {
		q.PreflightFor = words[2]
	}

	r, err := table.Match(&q)
	if stricter, ok := errors.AsType[*StricterRouteError](err); ok {
		return "400 " + stricter.Stricter.Prefix
	}
	if err != nil {
		return "400"
	}
	return r.Prefix
}

func TestPatterns_MatchRequestsToRoutes(t *testing.T) {
	const render = "POST /videos/{id}/render"
	for routes, wants := range map[string]map[string]string{
		// Precedence.
		`/: {auth: off}; /admin: {auth: off}; GET /*: {auth: off}; GET /a/*: {auth: off}; GET /a: {auth: off}
		/a/{x}: {auth: off}; /a/{x}/*: {auth: off}; PUT /a/{x}/*: {auth: off}; /a/b: {auth: off}; /{x}/c/d: {auth: off}`: {
			"GET /": "GET /*", "HEAD /x": "GET /*", "POST /x": "/", "GET /admin/x": "/admin", "GET /a": "GET /a", "GET /a/": "GET /a",
			"GET /a/7": "/a/{x}", "GET /a/7/": "/a/{x}", "GET /a/7/8": "/a/{x}/*", "PUT /a/7": "PUT /a/{x}/*", "PUT /a/b": "/a/b",
			"GET /a/c/d": "/a/{x}/*", "GET /z/c/d": "/{x}/c/d", "GET /a//": "GET /a/*", "PROPFIND /a/7": "/a/{x}", "GET /A/7": "GET /*",
		},

		// Paths that servers may interpret differently.
		"/: {auth: required}; /videos/search: {auth: required}; " + render + ": {auth: required, cost: 5}; " + render + ".txt: {auth: required}": {
			"POST /videos/7/render": render, "POST /videos/a.b%40c/render/": render, "POST /videos/7/render/x": "/",
			"POST /videos/7%2Frender": "400 " + render, "POST /Videos/7/render": "400 " + render, "POST /videos/7/render%3F/x": "400 " + render,
			"POST /videos/7/render.json": render, "POST /videos/7/render.tar.gz/": render, "POST /videos/7/render.txt": render + ".txt",
			"POST /videos/%20/Render": "400 " + render, "POST /videos//render": "400 " + render, "POST /videos/search/render": "400 " + render,
			"GET /videos/7/render.json": "/", "POST /videos/search": "/videos/search",
		},
		"/: {auth: deny}; GET /a/{x}/b: {auth: off}; GET /files/*: {auth: off}; GET /c/{x}/*: {auth: off}": {
			"GET /a/7;/b": "400 /", "GET /a/./b": "400 /", "GET /a/7%5C8/b": "400 /", "GET /a/caf%C3%A9/b": "GET /a/{x}/b",
			"GET /files/a%2Fb;c//.d": "GET /files/*", "GET /files/../x": "400 /", "GET /c/7%2F8": "GET /c/{x}/*", "GET /Files": "/",
			"GET /files/" + strings.Repeat("a%2F", 3000): "GET /files/*", "GET /c/" + strings.Repeat("a%2F", 3000): "400",
		},
		"/: {auth: off}; /{x}/admin/*: {auth: deny}": {"GET /a/adm%C4%B1n": "400 /{x}/admin/*"}, // ı is two bytes long and case-folds to i

		// The example in doc.go.
		"/: {auth: service_role}; /health: {auth: off}; GET /posts/*: {auth: off}; GET /posts/drafts/*: {auth: service_role}": {
			"GET /posts/drafts.json": "GET /posts/drafts/*", "GET /health/../posts": "400",
		},

		// Methods that servers may interpret differently.
		"/: {auth: required, IGNORES}; GET /a/*: {auth: off}; POST /users: {auth: off}; GET /staff/*: {auth: service_role}": {
			"POST /users": "POST /users", "POST /users/7/promote": "/", "POST /users override": "400 /", "GET /a override": "400 /",
			"POST /a override": "/", "get /a": "/", "get /staff": "400 GET /staff/*",
			"GET /a websocket": "/", "HEAD /a websocket": "/", "GET /staff websocket": "400 GET /staff/*",
			"OPTIONS /a GET": "GET /a/*", "OPTIONS /a PUT": "/", "OPTIONS /staff GET": "/", "OPTIONS /a": "/",
		},
		"/: {auth: required}; DELETE /a/*: {auth: deny}":          {"POST /a": "400 DELETE /a/*", "POST /b": "/", "PUT /a": "/"},
		"/: {auth: deny, preflight: refuse}; GET /a: {auth: off}": {"OPTIONS /a GET": "/"},

		// Preflights.
		"/: {auth: required, preflight: forward}; /a/{x}/*: {auth: required, preflight: refuse}": {"OPTIONS /A/7 GET": "400 /a/{x}/*", "GET /A/7": "/"},
		"/: {auth: required, preflight: forward}; DELETE /a/*: {auth: deny}":                     {"OPTIONS /a DELETE": "/"},

		// Per-IP limits.
		"/: {auth: optional, ip_requests_per_minute: 10}; POST /login: {auth: off, ip_requests_per_minute: 10}; POST /b: {auth: off}": {
			"POST /login": "POST /login", "POST /Login": "400 POST /login", "POST /B": "/",
		},
		"/: {auth: service_role}; GET /a: {auth: off, ip_requests_per_minute: 10}": {"GET /A": "/", "POST /a": "/"},

		// Routes whose upstream paths overlap.
		`/v1: {auth: deny, strip_prefix: true, upstream: "http://b"}; /v2: {auth: deny, strip_prefix: true, upstream: "http://b"}
		GET /v2/*: {auth: off}; /admin: {auth: deny, upstream: "http://b"}`: {"GET /v2/a": "GET /v2/*", "GET /v2/admin": "400"},
		"/: {auth: deny}; /v1: {auth: deny, strip_prefix: true}; GET /v1/*: {auth: off}": {"GET /v1/a": "400"},
	} {
		table := New(withAPI, policyOf(t, routes))
		for request, want := range wants {
			if got := outcome(table, request); got != want {
				t.Errorf("routes: %s\n%.60s: got %q, want %q", routes, request, got, want)
			}
		}
	}
}

func TestCheck_RejectsPatternsThatCannotWork(t *testing.T) {
	const (
		root = "/: {auth: required, IGNORES}; "
		v1   = `/v1: {auth: deny, strip_prefix: true, upstream: "http://b"}; GET /v1/a/{x}: {auth: off}; `
	)
	for routes, want := range map[string]string{
		root + "DELETE /a: {auth: deny}":                                  "p:3: routes.DELETE /a: doesn't protect its subpaths, so /a/{x} is handled by route / (line 2)",
		root + "/a/{id}: {auth: deny}":                                    "To protect them, change the pattern to /a/{id}/*,",
		root + "DELETE /a: {auth: deny}; DELETE /*: {auth: required}":     "To protect them, change the pattern to DELETE /a/*,",
		root + "DELETE /a: {auth: deny}; DELETE /a/{x}: {auth: required}": "",
		root + "DELETE /a: {auth: deny}; DELETE /a/*: {auth: required}":   "",
		root + "POST /a: {auth: required, cost: 5}":                       "",

		root + "GET /a: {auth: service_role}":                               "with its own auth. Or give route / (line 2) auth: deny, which fixes",
		root + "GET /a/b: {auth: service_role}; GET /a/*: {auth: required}": "with its own auth$",

		root + "/{x}/*: {cost: 5}; DELETE /a: {auth: deny}": "with its own auth; a new route doesn't inherit the other route's remaining fields",

		"/: {auth: required}; DELETE /a/*: {auth: deny}":         "add api_ignores_method_field: true to route / (line 2). Rails and Laravel",
		"/: {auth: required}; GET /a: {auth: required, cost: 5}": "route GET /a (line 3), which costs more",
		"/: {auth: deny}; POST /a: {auth: off}":                  "every POST to /a would get 400",
		"/: {auth: deny}; GET /a: {auth: off}":                   "",

		root + "GET /a: {auth: off}; /v1: {auth: required, strip_prefix: true}":                          "sending /a as /v1/a, because route /v1 (line 4)",
		root + `GET /a/*: {auth: off}; /b: {auth: required, upstream: "http://api/a"}`:                   "sending /a/b as /b,",
		root + `GET /*: {auth: off}; /b: {auth: required, strip_prefix: true, upstream: "http://api/b"}`: "",
		root + `GET /*: {auth: off}; /b: {auth: required, strip_prefix: true, upstream: "http://b"}`:     "",
		v1 + `/v2: {auth: deny, strip_prefix: true, upstream: "http://b"}; PUT /v2/{x}/b: {auth: off}`:   "sending /v1/a/b as /v2/a/b",
		v1 + `/v2: {auth: deny, strip_prefix: true, upstream: "http://b"}; GET /v2/b/*: {auth: off}`:     "",
	} {
		err := Check(withAPI, policyOf(t, routes))
		if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err)+"$", want) {
			t.Errorf("Check error for %s\ngot:  %v\nwant: %q", routes, err, want)
		}
	}
}

func TestPatterns_RejectIfLongerRouteOverridesStricterPattern(t *testing.T) {
	const (
		read  = "{auth: {roles: [service_role], permissions: [read]}}"
		admin = "{auth: {roles: [service_role], permissions: [admin]}}"
		root  = "/: {auth: required}; "
	)
	for routes, want := range map[string]string{
		root + "DELETE /*: {auth: deny}; /files: {auth: required}":                                    "add the route DELETE /files/* with",
		root + "DELETE /*: {auth: deny}; /files/{id}: {auth: required}":                               "add the route DELETE /files/{id} with",
		root + "DELETE /*: {auth: deny}; /files: {auth: required}; DELETE /files/*: {auth: required}": "",
		root + "DELETE /*: " + admin + "; /files: " + read:                                            "DELETE /files/*",
		root + "GET /*: " + read + "; /files: " + admin + "; GET /files/*: " + admin:                  "",
		root + "GET /*: " + read + "; /files: {auth: required}":                                       "GET /files/*",
		"/: {auth: deny}; GET /*: " + read + "; /health: {auth: off}":                                 "",
	} {
		wantMistake(t, routes, "its path takes precedence", want)
	}
}

// wantMistake checks that the errors for routes contain both kind and want. If want is empty, none may contain kind.
func wantMistake(t *testing.T, routes, kind, want string) {
	t.Helper()
	got := fmt.Sprint(Check(withAPI, policyOf(t, routes)))
	if strings.Contains(got, kind) != (want != "") || !strings.Contains(got, want) {
		t.Errorf("Check error for %s\ngot:  %s\nwant: %q in an error with %q", routes, got, want, kind)
	}
}

// messagesAbout returns the errors and warnings for routes.
func messagesAbout(t *testing.T, routes string) (text string) {
	t.Helper()
	parsed := policyOf(t, routes)
	if err := Check(withAPI, parsed); err != nil {
		text = err.Error()
	}
	for _, w := range New(withAPI, parsed).Warnings() {
		text += w.Text
	}
	return text
}

func manyPatterns(t testing.TB) *Table {
	routes := []string{"/: {auth: required}", "GET /*: {auth: optional}"}
	for i := range 1000 {
		routes = append(routes, fmt.Sprintf("POST /videos%d/{id}/render: {auth: required, cost: 5}", i))
	}
	return New(withAPI, policyOf(t, strings.Join(routes, "; ")))
}

func TestPatterns_MatchWithoutAllocating(t *testing.T) {
	table := manyPatterns(t)
	for _, q := range []Request{{Method: "POST", Path: "/videos500/aB7/render"}, {Method: "GET", Path: "/Orders/7"}, {Method: "GET", Path: "/a/b.js"}} {
		var err error
		if n := testing.AllocsPerRun(10, func() { _, err = table.Match(&q) }); n > 0 || err != nil {
			t.Errorf("matching %s %s: got %v allocations and error %v, want neither", q.Method, q.Path, n, err)
		}
	}
}

func BenchmarkPatterns(b *testing.B) {
	table := manyPatterns(b)
	for _, method := range []string{"GET", "POST"} {
		b.Run(method, func(b *testing.B) {
			for b.Loop() {
				if _, err := table.Match(&Request{Method: method, Path: "/videos500/7/render"}); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
