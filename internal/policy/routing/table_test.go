package routing

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
)

// tableOf builds a table from routes, a YAML flow mapping without its outer braces. API stands for the default upstream's
// URL. A route named /limited gets a per-minute rate limit.
func tableOf(t testing.TB, proxyAuth, routes string) *Table {
	t.Helper()
	limits := ""
	if strings.Contains(routes, "/limited:") {
		limits = "default: {routes: {/limited: {requests_per_minute: 5}}}"
	}
	parsed, err := policy.Parse("p", []byte("routes: {"+strings.ReplaceAll(routes, "API", "http://api")+"}\nplans: {pro: {}, team: {}}\n"+limits))
	if err != nil {
		t.Fatal(err)
	}
	return New(configs.Settings{ProxyAuth: proxyAuth, ProxyPreflight: "forward", Upstream: configs.UpstreamURL{Scheme: "http", Host: "api"}}, parsed)
}

func TestTable_BlocksOrReportsEachBypass(t *testing.T) {
	const (
		users = "{roles: [authenticated]}"
		admin = "{roles: [service_role], permissions: [admin]}"
	)
	for _, c := range []struct {
		name              string
		proxyAuth, routes string
		closed, open      string // space-separated paths that must be refused (closed) or routed (open)
		warning           string // "ROUTE: part of the text", or empty if there is no warning
		mistake           string // like warning, but for an error
	}{
		// Stripping.
		{
			name:      "open route strips into the protected default route",
			proxyAuth: "required",
			routes:    "/hooks: {auth: off, strip_prefix: true}",
			closed:    "/hooks/orders /hooks", open: "/orders",
			warning: "/hooks: all its requests get 400",
		},
		{
			name:      "stripping into a denied root",
			proxyAuth: "optional",
			routes:    "/: {auth: deny}, /v1: {auth: required, strip_prefix: true}",
			closed:    "/v1/a",
			warning:   "/v1: all its requests get 400",
		},
		{
			name:      "stripping into a protected upstream path",
			proxyAuth: "optional",
			routes:    "/admin: {auth: required}, /x: {strip_prefix: true, upstream: API/admin}",
			closed:    "/x/a", open: "/admin/a",
			warning: "/x: all its requests get 400",
		},
		{
			name:      "warning suggests an upstream path",
			proxyAuth: "required",
			routes:    "/x: {auth: off, strip_prefix: true}",
			closed:    "/x/a",
			warning:   "/x: like http://HOST/x;",
		},
		{
			name:      "two routes strip to the same upstream path",
			proxyAuth: "required",
			routes:    "/a: {strip_prefix: true, upstream: http://b/x}, /x: {auth: off, strip_prefix: true, upstream: http://b/x}",
			closed:    "/x/a", open: "/a",
			warning: "/x: like http://HOST/x/PATH",
		},
		{
			name:      "stripping into a less protected route",
			proxyAuth: "required",
			routes:    "/v1: {strip_prefix: true}, /health: {auth: off}",
			open:      "/v1/a /v1/health /health",
		},
		{
			name:      "stripping to another upstream",
			proxyAuth: "required",
			routes:    "/files: {auth: off, strip_prefix: true, upstream: http://files}",
			open:      "/files/a",
		},
		{
			name:      "protected route strips into the open default route",
			proxyAuth: "optional",
			routes:    "/admin: {auth: required, strip_prefix: true}",
			open:      "/admin/a /a",
			mistake:   "/admin: can also be reached through the default route",
		},
		{
			name:      "stripping closes every spelling of a protected path",
			proxyAuth: "optional",
			routes:    "/a: {auth: required}, /v1: {strip_prefix: true}",
			closed:    "/v1/a /v1/A/b /v1/%61", open: "/v1/b",
		},

		// An upstream with a deeper path.
		{
			name:      "upstream path equals the route's prefix",
			proxyAuth: "required",
			routes:    "/verify: {auth: off, strip_prefix: true, upstream: API/verify}",
			open:      "/verify/a",
		},
		{
			name:      "upstream path is below a protected route",
			proxyAuth: "optional",
			routes:    "/admin: {auth: required}, /up: {strip_prefix: true, upstream: API/admin/health}",
			open:      "/up",
		},
		{
			name:      "unstripped route leads below a protected route",
			proxyAuth: "optional",
			routes:    "/admin: {auth: required}, /x: {auth: off, upstream: API/admin}",
			open:      "/x",
			mistake:   "/x: the upstream's /admin/x can also be reached",
		},

		// Nesting.
		{
			name:      "nested route on another upstream",
			proxyAuth: "optional",
			routes:    "/admin: {auth: service_role}, /admin/reports: {upstream: http://b}",
			open:      "/admin/reports",
		},
		{
			name:      "inherited auth stays at the inherited upstream",
			proxyAuth: "required",
			routes:    "/a: {auth: {roles: [anon]}, upstream: http://b}, /a/b: {timeout: 5m}",
			open:      "/a/b",
		},
		{
			name:      "nested routes that need no warning",
			proxyAuth: "optional",
			routes:    "/admin: {auth: service_role}, /admin/a: {}, /admin/b: {auth: required}, /admin/a/c: {key_header: k}",
			open:      "/admin/a/c",
		},
		{
			name:      "route nested in an open route",
			proxyAuth: "required",
			routes:    "/a: {auth: off}, /a/b: {upstream: http://b}",
		},
		{
			name:      "nested route inherits preflight",
			proxyAuth: "required",
			routes:    "/a: {preflight: refuse}, /a/b: {key_header: k}",
		},
		{
			name:      "nested route sets preflight itself",
			proxyAuth: "required",
			routes:    "/a: {preflight: refuse}, /a/b: {preflight: forward}",
		},

		// Different names for the same host.
		{
			name:      "localhost equals 127.0.0.1",
			proxyAuth: "optional",
			routes:    "/admin: {auth: required, upstream: 'http://127.0.0.1:80'}, /v2: {strip_prefix: true, upstream: http://LocalHost}",
			closed:    "/v2/admin", open: "/v2/a",
		},
		{
			name:      "IPv6 loopback equals 0.0.0.0",
			proxyAuth: "optional",
			routes:    "/admin: {auth: required, upstream: 'http://[::1]:81'}, /v2: {strip_prefix: true, upstream: 'http://0.0.0.0:081'}",
			closed:    "/v2/admin",
		},
		{
			name:      "trailing dot in the host name",
			proxyAuth: "optional",
			routes:    "/admin: {auth: required}, /v2: {strip_prefix: true, upstream: http://api.}",
			closed:    "/v2/admin",
		},
		{
			name:      "different ports are different upstreams",
			proxyAuth: "optional",
			routes:    "/admin: {auth: required, upstream: 'http://localhost:1'}, /v2: {strip_prefix: true, upstream: 'http://localhost:2'}",
			open:      "/v2/admin",
		},

		// Requirements, deny and preflights.
		{
			name:      "stripping into a route that requires a role",
			proxyAuth: "required",
			routes:    "/a: {auth: " + users + "}, /v1: {strip_prefix: true}",
			closed:    "/v1/a", open: "/v1/b",
		},
		{
			name:      "stripping into routes with the same or weaker requirements",
			proxyAuth: "required",
			routes:    "/a: {auth: " + admin + "}, /b: {auth: service_role}, /v1: {auth: " + admin + ", strip_prefix: true}",
			open:      "/v1/a /v1/b",
			mistake:   "/v1: can also be reached",
		},
		{
			name:      "stripping into a denied route",
			proxyAuth: "required",
			routes:    "/internal: {auth: deny}, /v1: {strip_prefix: true}",
			closed:    "/v1/internal /v1/internal;a",
		},
		{
			name:      "denied route below a stripping route",
			proxyAuth: "required",
			routes:    "/v1: {strip_prefix: true}, /v1/internal: {auth: deny}",
			closed:    "/internal", open: "/a",
		},
		{
			name:      "stripping into a route that refuses preflights",
			proxyAuth: "required",
			routes:    "/a: {preflight: refuse}, /v1: {strip_prefix: true}",
			closed:    "/v1/a",
		},
		{
			name:      "exceptions to a denied root",
			proxyAuth: "optional",
			routes:    "/: {auth: deny}, /a: {auth: " + users + "}, /b: {auth: optional}, /c: {auth: off, upstream: http://c, strip_prefix: true}",
			open:      "/a /b /c",
		},

		// Costs, limits and plans.
		{
			name:      "stripping into a more expensive route",
			proxyAuth: "required",
			routes:    "/a: {cost: 5}, /b: {cost: 1}, /v1: {cost: 1, strip_prefix: true}",
			closed:    "/v1/a /v1/%41", open: "/v1/b",
			warning: "/v1: give both the same auth and cost",
		},
		{
			name:      "stripping into a route with a cost header",
			proxyAuth: "required",
			routes:    "/: {cost: 1}, /a: {cost: 1, cost_header: N}, /v1: {cost: 1, strip_prefix: true}",
			closed:    "/v1/a", open: "/v1/b",
		},
		{
			name:      "stripping into a more expensive root",
			proxyAuth: "required",
			routes:    "/: {cost: 2}, /v1: {cost: 1, strip_prefix: true}",
			closed:    "/v1/a", open: "/a",
			warning: "/v1: which costs more",
		},
		{
			name:      "cheaper routes without stripping",
			proxyAuth: "required",
			routes:    "/: {cost: 2}, /cheap: {cost: 1}, /limited: {cost: 2}, /limited/free: {cost: 0}",
			open:      "/cheap /limited/free",
		},
		{
			name:      "open route strips into a priced root",
			proxyAuth: "optional",
			routes:    "/: {cost: 1}, /v1: {auth: off, cost: 1, strip_prefix: true}",
			closed:    "/v1/a",
			warning:   "/v1: which costs more",
		},
		{
			name:      "stripping into a rate-limited route",
			proxyAuth: "required",
			routes:    "/limited: {}, /v1: {strip_prefix: true}",
			closed:    "/v1/limited", open: "/v1/a /limited",
		},
		{
			name:      "rate-limited route strips into the default route",
			proxyAuth: "required",
			routes:    "/limited: {strip_prefix: true}",
			open:      "/limited/a /a",
			warning:   "/limited: give them different paths",
		},
		{
			name:      "stripping into a route that requires a plan",
			proxyAuth: "required",
			routes:    "/a: {auth: {roles: anon, plans: pro}}, /v1: {strip_prefix: true}",
			closed:    "/v1/a",
		},
		{
			name:      "stripping into a root that requires a plan",
			proxyAuth: "required",
			routes:    "/: {auth: {roles: anon, plans: pro}}, /v1: {auth: {roles: anon}, strip_prefix: true}",
			closed:    "/v1/a",
			warning:   "/v1: on plan pro",
		},
		{
			name:      "stripping route admits more plans than the root",
			proxyAuth: "required",
			routes:    "/: {auth: {roles: anon, plans: pro}}, /v1: {auth: {roles: anon, plans: [pro, team]}, strip_prefix: true}",
			closed:    "/v1/a",
			warning:   "/v1: 400",
		},
		{
			name:      "same plans in another order",
			proxyAuth: "required",
			routes:    "/: {auth: {roles: anon, plans: [team, pro]}}, /v1: {auth: {roles: anon, plans: [pro, team]}, strip_prefix: true}",
			open:      "/v1/a",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			table := tableOf(t, c.proxyAuth, c.routes)
			for paths, want := range map[string]error{c.closed: ErrOtherRoute, c.open: nil} {
				for path := range strings.FieldsSeq(paths) {
					if _, err := table.Find(path); !errors.Is(err, want) {
						t.Errorf("Find(%q) returned %v, want %v", path, err, want)
					}
				}
			}

			mistakes := table.mistakes()
			if prefix, text, _ := strings.Cut(c.mistake, ": "); c.mistake != "" {
				if len(mistakes) != 1 || mistakes[0].route.Prefix != prefix || !strings.Contains(mistakes[0].text, text) {
					t.Errorf("mistakes() = %v, want %q", mistakes, c.mistake)
				}
				return // a gateway refuses the policy, so it never shows the warnings
			}
			if len(mistakes) > 0 {
				t.Errorf("mistakes() = %v, want none", mistakes)
			}

			warnings := table.Warnings()
			prefix, text, _ := strings.Cut(c.warning, ": ")
			isRight := len(warnings) == 0 && c.warning == ""
			if len(warnings) == 1 {
				isRight = warnings[0].Route.Prefix == prefix && strings.Contains(warnings[0].Text, text)
			}
			if !isRight {
				t.Errorf("Warnings() = %v, want %q", warnings, c.warning)
			}
		})
	}
}

func TestTable_RefusesSpellingsOfADeniedPath(t *testing.T) {
	table := tableOf(t, "optional", "/internal: {auth: deny}, /account: {auth: {roles: [authenticated]}}")
	for _, path := range []string{"/INTERNAL", "//internal", "/a/../internal", "/%61ccount", "/account;a"} {
		if _, err := table.Find(path); !errors.Is(err, ErrAmbiguous) {
			t.Errorf("Find(%q) returned %v, want ErrAmbiguous", path, err)
		}
	}
}

func TestTable_DefaultForPreflights(t *testing.T) {
	parsed, err := policy.Parse("p", []byte(`routes: {/a: {auth: required}, /b: {auth: required, preflight: forward},
  /c: {auth: service_role}, /d: {auth: {roles: [service_role, anon]}}, GET /a/*: {auth: off}}`))
	if err != nil {
		t.Fatal(err)
	}
	for setting, want := range map[string]string{
		"forward": "forward forward refuse forward forward ",
		"refuse":  "refuse forward refuse refuse forward ",
		"":        "refuse forward refuse refuse forward ",
	} {
		got := ""
		for _, r := range New(configs.Settings{ProxyPreflight: setting}, parsed).Routes()[1:] {
			got += r.Preflight + " "
		}
		if got != want {
			t.Errorf("default %q: got preflight settings %q, want %q", setting, got, want)
		}
	}
}

func TestTable_RequiresACredentialWithZeroSettings(t *testing.T) {
	r := New(configs.Settings{}, nil).Routes()[0]
	if r.Auth != configs.ProxyAuthRequired || r.AdmitsUnauthenticated() {
		t.Errorf("the default route has auth %q and admits %s, want required, without anon keys", r.Auth, r.Admits())
	}
}

func TestTable_RefusesSpellingsThatTakeAnAnonKeyToARequiredRoute(t *testing.T) {
	table := tableOf(t, "required", "/: {auth: {roles: [anon]}}, GET /orders/*: {auth: required}")
	if r, err := table.Find("/ORDERS/1"); err == nil {
		t.Errorf("Find(/ORDERS/1) returned %s, which admits %s; want an error", r.Name(), r.Admits())
	}
}

// BenchmarkNew uses the maximum number of routes. They all strip to the same upstream path, and each has different auth.
func BenchmarkNew(b *testing.B) {
	var routes strings.Builder
	for i := range 10_000 {
		fmt.Fprintf(&routes, "/r%d: {strip_prefix: true, auth: {roles: [anon], permissions: [p%[1]d]}},\n", i)
	}
	for b.Loop() {
		tableOf(b, "required", routes.String()).Warnings()
	}
}

func TestRoute_AdmitsNobodyIfStrippedPathsBelongToStricterRoute(t *testing.T) {
	route := tableOf(t, configs.ProxyAuthRequired, `/webhooks: {auth: "off", strip_prefix: true}`).Routes()[1]
	if got := route.Admits(); !strings.HasPrefix(got, "nobody, because its paths belong to the default route") {
		t.Errorf("Admits() = %q, want nobody, because its paths belong to the default route", got)
	}
}

func TestTable_RefusesRegistryPathsOnlyIfRegistryIsEnabled(t *testing.T) {
	settings := configs.Settings{Upstream: configs.UpstreamURL{Scheme: "http", Host: "api"}}
	for scheme, want := range map[string]error{"": nil, configs.SchemeBolt: ErrNotFound} {
		settings.Registry.Scheme = scheme
		for _, path := range []string{"//registry/projects", "/Registry", "/%72egistry/changes"} {
			if _, err := New(settings, nil).Find(path); !errors.Is(err, want) {
				t.Errorf("registry scheme %q: Find(%q) returned %v, want %v", scheme, path, err, want)
			}
		}
	}
}
