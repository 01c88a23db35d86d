package policycmd

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/internal/policy"
)

// routeField describes how one route field should behave in each component that handles routes.
type routeField struct {
	value     string
	requires  string // other route fields that it requires
	sections  string // other policy sections that it requires
	proxyAuth string // the GATEWAY_PROXY_AUTH that it requires, if not the default
	explained string // how policy explain prints the value, if different from value

	// A strip_prefix route must not give access to the paths of a stricter route. See routing/terms.go.
	isWeaker bool   // true if the value makes a route weaker, false if it makes it stricter
	noTerm   string // why the value makes a route neither weaker nor stricter

	withDeny   string // why combining the field with auth: deny causes no warning
	isBaseOnly bool   // true if a pattern inherits the field from its base route and can't set it
}

const (
	onlyFindsKeys = "it says where the key is, and the same callers get in"
	placesTheDeny = "it says which paths of an upstream the route closes"
)

var routeFields = map[string]routeField{
	"auth":      {value: "service_role", withDeny: "it's the same field"},
	"preflight": {value: "refuse", withDeny: "refuse agrees with it, and forward is an error"},

	"key_header": {value: "X-Key", isBaseOnly: true, noTerm: onlyFindsKeys},
	"key_scheme": {value: "Token", isBaseOnly: true, noTerm: onlyFindsKeys},
	"key_query":  {value: "key", isBaseOnly: true, noTerm: onlyFindsKeys},
	"key_only":   {value: "true", requires: "key_header: X-Key", isBaseOnly: true, isWeaker: true},

	"upstream":     {value: "http://other", isBaseOnly: true, noTerm: "it decides which routes are compared", withDeny: placesTheDeny},
	"strip_prefix": {value: "true", isBaseOnly: true, noTerm: "it decides which paths are compared", withDeny: placesTheDeny},
	"send_secret":  {value: "true", isBaseOnly: true, noTerm: "an API that needs the secret refuses a request without it"},

	"api_ignores_method_field": {value: "true", isBaseOnly: true, noTerm: "only patterns need it, and no other prefix may lead to those"},

	"billable":    {value: "false", isWeaker: true},
	"alarm":       {value: "false", noTerm: "a client gains nothing from it"},
	"cost":        {value: "5"},
	"cost_field":  {value: "total_tokens", requires: "cost: 5", withDeny: "it needs a cost, which gets the warning"},
	"cost_header": {value: "X-Cost", requires: "cost: 5", withDeny: "it needs a cost, which gets the warning"},

	"limit_groups": {value: "heavy", sections: "default: {routes: {heavy: {requests_per_hour: 5}}}"},

	"ip_requests_per_minute": {value: "10", proxyAuth: "optional"},
	"max_body":               {value: "1MiB", noTerm: "a route for uploads would be closed"},
	"buffer_body":            {value: "false", noTerm: "a route for live uploads would be closed"},
	"timeout":                {value: "5m", noTerm: "a route for slow requests would be closed"},
	"allowed_ips":            {value: "[192.0.2.0/24]", explained: "192.0.2.0/24"},
	"filters":                {value: "[helmet, team]", explained: "helmet, team"},
	"lock":                   {value: "report"},
	"cors": { // stricter only because the route no longer forwards preflights
		value: "{origins: [https://a.example]}", explained: "https://a.example", isBaseOnly: true,
		withDeny: "it answers preflights, so that a page can read the 403",
	},
}

func TestRouteFields_TableCoversEveryParserField(t *testing.T) {
	if got, want := slices.Sorted(maps.Keys(routeFields)), parserFields(t, "routes: {/a: %s}"); !slices.Equal(got, want) {
		t.Errorf("routeFields lists %q,\nbut the parser has %q; follow the recipe in docs/development/recipes.md", got, want)
	}
}

func TestRouteFields_AreHandledByEveryComponent(t *testing.T) {
	for name, field := range routeFields {
		t.Run(name, func(t *testing.T) {
			environ := map[string]string{"GATEWAY_PROXY_AUTH": field.proxyAuth, "GATEWAY_PROXY_PREFLIGHT": "forward"}
			with := name + ": " + field.value + ", " + field.requires
			explain := func(path, routes string, args ...any) string {
				file := clitest.WritePolicy(t, "routes: {"+fmt.Sprintf(routes, args...)+"}\n"+field.sections)
				return clitest.Printed(t, app, environ, "", "policy", "explain", file, "--path", path)
			}

			row := fmt.Sprintf(" %s %s ", name, cmp.Or(field.explained, field.value))
			clitest.WantTexts(t, explain("/a", "/a: {%s}", with), row+"route /a, line 1")

			weaker, stricter := field.requires, with
			if field.isWeaker {
				weaker, stricter = stricter, weaker
			}
			got := explain("/v1/a", "/: {%s}, /v1: {strip_prefix: true, %[1]s}, /a: {<<: {key_only: false}, %s}", weaker, stricter)
			if isClosed := strings.Contains(got, "it gets 400"); isClosed != (field.noTerm == "") {
				t.Errorf("/v1 strips its prefix, and /a is stricter: want 400 for /v1/a, unless the row has noTerm, but got: %s", got)
			}

			if field.withDeny == "" {
				clitest.WantTexts(t, explain("/a", "/a: {auth: deny, %s}", with), name+" of route /a: has no effect")
			}

			_, err := policy.Parse("p", fmt.Appendf(nil, "routes: {/: {}, GET /a: {<<: {auth: service_role}, %s}}", with))
			if (err != nil) != field.isBaseOnly {
				t.Errorf("setting the field in a pattern: got error %v, want one if and only if the row has isBaseOnly", err)
			}
			if field.isBaseOnly {
				clitest.WantTexts(t, explain("/a/b", "/: {auth: required, %s}, GET /a/b: {auth: required}", with), "route GET /a/b most specific", row)
			}
		})
	}
}

func TestPolicy_ShowsRequiredLock(t *testing.T) {
	file := clitest.WritePolicy(t, `routes: {/: {auth: service_role}, "/jobs/{id}/*": {auth: service_role, lock: "job:{id}"}}`)

	clitest.WantTexts(t, clitest.Printed(t, app, nil, "", "policy", "check", "--strict", file), "while it holds the lock job:{id}")
	clitest.WantTexts(t, clitest.Printed(t, app, nil, "", "policy", "explain", file, "--path", "PUT /jobs/7"), "X-Volcano-Fence: job:7=")
	clitest.WantTexts(t, clitest.Printed(t, app, nil, "", "policy", "explain", file, "--path", "PUT /jobs/a@b"), "it gets 400")
}

func TestPolicy_ShowsWhatARouteInherits(t *testing.T) {
	file := clitest.WritePolicy(t, `routes:
  /: {auth: required, cost: 2, cost_header: X-Cost}
  /admin: {auth: service_role, limit_groups: heavy}
  /admin/export: {timeout: 5m}
default:
  routes:
    /: {requests_per_minute: 5}
    heavy: {requests_per_hour: 9}`)

	clitest.WantTexts(t, clitest.Printed(t, app, nil, "", "policy", "check", "--strict", file), "/admin/export line 4, auth from /admin, cost 2")
	clitest.WantTexts(t, clitest.Printed(t, app, nil, "", "policy", "explain", file, "--path", "/admin/export"),
		"auth service_role inherited from route /admin, line 3",
		"cost 2 inherited from route /, line 2",
		"cost_header X-Cost inherited from route /, line 2",
		"limit_groups heavy inherited from route /admin, line 3",
		"requests_per_minute 5 inherited from route /, line 2, whose counter it shares",
		"timeout 5m route /admin/export, line 4")
}

func TestPolicy_ShowsInheritedUpstreamsAndKeys(t *testing.T) {
	file := clitest.WritePolicy(t, `routes:
  /: {auth: deny, key_header: X-Key}
  /files: {auth: required, upstream: "http://files", strip_prefix: true}
  /files/big: {max_body: 200MB}
  /files/public: {auth: off}
  /files/trash: {auth: deny}`)

	clitest.WantTexts(t, clitest.Printed(t, app, nil, "", "policy", "check", "--strict", file), "valid policy",
		"inherited: /files key_header: X-Key from /",
		"/files/big auth: required from /files; key_header: X-Key from /; upstream: http://files from /files; strip_prefix: true from /files",
		"/files/trash key_header: X-Key from /; upstream: http://files from /files")
	clitest.WantTexts(t, clitest.Printed(t, app, nil, "", "policy", "explain", file, "--path", "/files/big/a"), `is forwarded as "/big/a"`,
		"upstream http://files inherited from route /files, line 3", "key_header X-Key inherited from route /, line 2")
}

func TestPolicy_ShowsPatterns(t *testing.T) {
	file := clitest.WritePolicy(t, `routes:
  /: {auth: required, cost: 1, max_body: 1000KB, ip_requests_per_minute: 60, preflight: forward}
  /api: {auth: deny, key_header: X-Key, preflight: refuse}
  GET /api/*: {auth: required, cost: 1}
  GET /catalog/*: {auth: off, max_body: none}
  POST /videos/{id}/render: {auth: required, cost: 50, timeout: 120s}
default:
  routes:
    POST /videos/{id}/render: {requests_per_minute: 5}`)

	clitest.WantTexts(t, clitest.Printed(t, app, nil, "", "policy", "check", "--strict", file), "line 5, 60 per minute per IP address",
		"cost 1, bodies up to 1MB", "timeout 2m", "public paths: GET /catalog/*")
	for path, wants := range map[string][]string{
		"/catalog/7":                 {"Assuming a GET request", "route GET /catalog/*", "max_body none route GET /catalog/*, line 5"},
		"/api/a":                     {"preflight refuse inherited from route /api, line 3", "max_body 1MB inherited from route /"},
		"PUT /api/a":                 {"gets 403 because of route /api"},
		"POST /videos/7/render":      {"cost 50 route POST /videos/{id}/render, line 6", "requests_per_minute at POST /videos/{id}/render 5"},
		"POST /videos/7/render.json": {"Some APIs ignore the suffix", "cost 50 route POST /videos/{id}/render, line 6"},
		"GET /catalog?_method=PUT":   {"gets 400", "of route / (line 2)"},
	} {
		clitest.WantTexts(t, clitest.Printed(t, app, nil, "", "policy", "explain", file, "--path", path), wants...)
	}
}
