package policy

import (
	"fmt"
	"strings"
	"testing"
)

func TestInheritedFields_ComeFromNearestPlainRoute(t *testing.T) {
	wants := map[string]string{
		"/a/b/c":      "{0 /a/b} {2000000 /a} true",
		"PUT /a/{id}": "{60 /} {2000000 /a} true",
		"POST /*":     "{5 POST /*} {1024 /} true",
		"/files":      "{60 /} {1024 /} false",
	}
	for _, r := range parse(t, `routes:
  /a/b/c: {auth: off}
  PUT /a/{id}: {auth: off}
  /a/b: {auth: off, ip_requests_per_minute: none}
  /a: {auth: off, max_body: 2 MB}
  POST /*: {auth: off, ip_requests_per_minute: 5}
  /files: {auth: required, cors: none, preflight: refuse}
  /: {auth: deny, ip_requests_per_minute: 60, max_body: 1KiB, cors: {origins: "*"}}`).Routes() {
		if got, want := fmt.Sprint(r.IPRequestsPerMinute, r.MaxBody, r.CORS.Value != nil), wants[r.Prefix]; want != "" && got != want {
			t.Errorf("route %s: got per-IP limit, max_body and cors %s, want %s", r.Prefix, got, want)
		}
		delete(wants, r.Prefix)
	}
	for prefix := range wants {
		t.Errorf("the policy has no route %s", prefix)
	}
}

func TestAuth_IsInheritedUnlessPublic(t *testing.T) {
	wants := map[string]string{
		"/admin/export":    "service_role from /admin",
		"/admin/export/a":  "service_role from /admin",
		"GET /admin/{id}":  "service_role from /admin",
		"/admin/open/a":    " from ",
		"GET /maybe/a":     " from ",
		"/users/a":         "requirement from /users",
		"/closed":          "deny from /",
		"/keys/locked":     "service_role from /keys/locked",
		"/admin/open/lock": "service_role from /admin/open/lock",
	}
	p := parse(t, `routes:
  /admin/export/a: {}
  /admin/export: {timeout: 5m}
  /admin: {auth: service_role}
  GET /admin/{id}: {timeout: 5m}
  /admin/open: {auth: off}
  /admin/open/a: {}
  /admin/open/lock: {lock: a}
  /maybe: {auth: optional}
  GET /maybe/a: {}
  /users: {auth: {roles: [authenticated]}}
  /users/a: {}
  /keys: {auth: required}
  /keys/locked: {lock: a}
  /closed: {timeout: 5m}
  /: {auth: deny}`)

	for prefix, want := range wants {
		r := routeAt(p, prefix)
		if got := r.Auth + " from " + r.AuthFrom; got != want || (r.Requirement != nil) != (r.Auth == AuthRequirement) {
			t.Errorf("route %s: got auth %q with requirement %v, want %q", prefix, got, r.Requirement, want)
		}
	}
}

func TestPriceAndGroups_AreInheritedUnlessLifted(t *testing.T) {
	for fields, want := range map[string]string{
		"timeout: 5m":              `5 "X-Cost" "" [heavy]`,
		"auth: optional":           `5 "X-Cost" "" [heavy]`,
		"cost: 2":                  `2 "" "" [heavy]`,
		"cost: 2, cost_field: sum": `2 "" "sum" [heavy]`,
		"cost: 0":                  `0 "" "" [heavy]`,
		"billable: false":          `0 "" "" [heavy]`,
		"auth: off":                `0 "" "" []`,
		"limit_groups: []":         `5 "X-Cost" "" []`,
		"limit_groups: light":      `5 "X-Cost" "" [light]`,
	} {
		for _, prefix := range []string{"/a/closed/b", "GET /a/b"} {
			r := routeAt(parse(t, fmt.Sprintf(`routes:
  /a: {cost: 5, cost_header: X-Cost, limit_groups: heavy}
  /a/closed: {auth: deny}
  %s: {<<: {auth: required}, %s}`, prefix, fields)), prefix)

			if got := fmt.Sprintf("%d %q %q %v", r.Cost, r.CostHeader, r.CostField, r.LimitGroups); got != want {
				t.Errorf("%s: {%s}: got price and groups %s, want %s", prefix, fields, got, want)
			}
		}
	}
}

// A limit's counter is named after its scope, so the scope decides which routes and gateways share it.
func TestRouteLimits_AreInheritedFieldByFieldWithTheirScope(t *testing.T) {
	p := parse(t, `routes: {/a/b/c: {}, /a/b: {}, /a: {auth: required}, GET /a/d: {}, /a/free: {}, /a/open: {auth: off}, /other: {}}
default:
  routes:
    /a: {requests_per_minute: 10, requests_per_hour: 100}
    /a/b: {requests_per_hour: 5}
    /a/free: {requests_per_hour: unlimited}
plans:
  pro: {routes: {/a: {requests_per_minute: 20, requests_per_hour: 200}}}`)

	for _, c := range []struct{ prefix, plan, want string }{
		{"GET /a/d", "", "10 at /a, 100 at /a"},
		{"GET /a/d", "pro", "20 at /a, 200 at /a"},
		{"/a/b", "", "10 at /a, 5 at /a/b"},
		{"/a/b/c", "pro", "20 at /a, 5 at /a/b"},
		{"/a/free", "pro", "20 at /a"},
		{"/a/open", "", "0 at "},
		{"/other", "", "0 at "},
	} {
		route := routeAt(p, c.prefix)
		limit, from := route.RequestsPerMinute(c.plan)
		got := fmt.Sprintf("%d at %s", limit, from)
		for _, w := range (&Project{Plan: c.plan}).AppendThrottles(nil, route) {
			got += fmt.Sprintf(", %d at %s", w.Limit, w.Scope())
		}

		if got != c.want {
			t.Errorf("route %s on plan %q: got limits per minute and hour %q, want %q", c.prefix, c.plan, got, c.want)
		}
	}
}

func TestBufferBody_ComesFromTheNearestPlainRoute(t *testing.T) {
	var got []string
	for _, r := range parse(t, `routes:
  /: {auth: off, buffer_body: true}
  /a: {auth: off, buffer_body: false}
  /a/b: {auth: off}
  PUT /a/*: {auth: off, buffer_body: true}
  PUT /c: {auth: off}`).Routes() {
		got = append(got, fmt.Sprint(r.BufferBody))
	}

	if got, want := strings.Join(got, " "), "{true /} {false /a} {false /a} {true PUT /a/*} {true /}"; got != want {
		t.Errorf("got buffer_body %s, want %s", got, want)
	}
}

func TestTimeout_ComesFromTheNearestPlainRoute(t *testing.T) {
	wants := map[string]string{
		"/":          "{0s }",
		"/a":         "{1h0m0s /a}",
		"/a/b":       "{1h0m0s /a}",
		"GET /a/b/*": "{1h0m0s /a}",
		"POST /a/*":  "{1s POST /a/*}",
	}
	for _, r := range parse(t, `routes:
  /: {auth: off}
  /a: {auth: deny, timeout: 1h}
  /a/b: {auth: off}
  GET /a/b/*: {auth: off}
  POST /a/*: {auth: off, timeout: 1s}`).Routes() {
		if got := fmt.Sprint(r.Timeout); got != wants[r.Prefix] {
			t.Errorf("route %s: got timeout %s, want %s", r.Prefix, got, wants[r.Prefix])
		}
	}
}

func TestMaxBody_ReadsUnitsInAnyCase(t *testing.T) {
	for text, want := range map[string]int64{"2mb": 2e6, "2 kB": 2000, "2KB": 2000, "2gib": 2 << 30, "+2MiB": 2 << 20, "010b": 10} {
		if got := parse(t, "routes: {/: {max_body: "+text+"}}").Routes()[0].MaxBody.Value; got != want {
			t.Errorf("max_body: %s is %d bytes, want %d", text, got, want)
		}
	}
}

func TestInheritedFields_Errors(t *testing.T) {
	wants := map[string]string{"routes:\n  /: {cors: {origins: '*'}}\n  /a: {preflight: forward}": "3: because / has cors"}
	for fields, want := range map[string]string{
		"ip_requests_per_minute: 0":   "must be none, or",
		"ip_requests_per_minute: off": "must be none, or",
		"ip_requests_per_second: 1":   "use ip_requests_per_minute",

		"max_body: 10": "with the unit", "max_body: 10m": "with the unit", "max_body: 1.5MB": "with the unit", "max_body: '1,5MB'": "with the unit",
		"max_body: 0B": "above 0", "max_body: 99999999999GiB": "with the unit",

		"timeout: none": "every request has a timeout", "timeout: 30": "with its unit", "timeout: 0": "with its unit", "timeout: [5m]": "with its unit",
		"timeout: 999ms": "from 1s to 1h", "timeout: 61m": "from 1s to 1h", "timeout: -5s": "from 1s to 1h",

		"cors: true":                                "must be none, or a mapping",
		"cors: {credentials: true}":                 "has no origins",
		"cors: {origins: '*', credentials: true}":   "list your origins",
		"cors: {origins: ['*', https://a.example]}": "the others have no effect",
		"cors: {origins: '*', methods: [GET]}":      "unknown field",
	} {
		wants["routes:\n  /: {"+fields+"}"] = "2: " + want
	}

	for origin, want := range map[string]string{
		"https://a.example/": "or trailing slash", "https://a.example:8/x": "can't have a user name, path", "null": "sandboxed", "a.example": "a scheme and a host",
		"*.example.com": "a scheme and a host", "https://*.com": "other people's", "https://*": "the host must", "https://a-*.example.com": "the host must",
		"https://App.example": "lower case", "https://a.example:443": "write https://a.example", "https://a.example:0": "the port must",
		"https://a.example:": "the port must", "https://bücher.example": "Punycode", "https://a.example, https://b.example": "several values",
		"https://${HOST}": "variable",
	} {
		wants["routes:\n  /: {cors: {origins: ['"+origin+"']}}"] = "2: " + want
	}
	wantErrors(t, wants)
}

func TestCORS_AllowsOnlyItsOrigins(t *testing.T) {
	p := parse(t, `routes: {/: {cors: {origins: [https://a.example, "https://*.b.example", "http://localhost:*", "http://[::1]:3000",
  capacitor://localhost, "http://*.localhost", "https://*.github.io"]}}}`)
	if got := p.Warnings(); len(got) != 1 || !strings.Contains(got[0], "*.github.io") {
		t.Errorf("got warnings %q, want one about the public suffix", got)
	}

	for want, origins := range map[bool]string{
		true: "https://a.example https://x.b.example https://x.y.b.example http://localhost http://localhost:5173 http://[::1]:3000 capacitor://localhost",
		false: " null http://a.example https://a.example:8 https://x.a.example https://a.example.evil.test https://b.example https://xb.example " +
			"https://evil.test/.b.example https://*.b.example https://.b.example http://localhost:* http://localhost:1@evil.test http://[::1]",
	} {
		for origin := range strings.SplitSeq(origins, " ") {
			if got := p.Routes()[0].CORS.Value.Allows(origin); got != want {
				t.Errorf("Allows(%q) is %v, want %v", origin, got, want)
			}
		}
	}
}
