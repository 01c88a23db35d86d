package routing

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/configs/policy"
)

// tableOf returns the table for routes in YAML's flow style, without braces. GATEWAY_UPSTREAM is API. The route
// /limited has a limit per minute.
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
	return New(configs.Settings{ProxyAuth: proxyAuth, Upstream: configs.UpstreamURL{Scheme: "http", Host: "api"}}, parsed)
}

func TestTable_ClosesOrNamesEachWayAroundACheck(t *testing.T) {
	const (
		users = "{roles: [authenticated]}"
		admin = "{roles: [service_role], permissions: [admin]}"
	)
	for _, c := range []struct {
		proxyAuth, routes string
		closed, open      string // paths
		warning           string // the route, and a part of the text
	}{
		// Stripping.
		{"required", "/hooks: {auth: off, strip_prefix: true}", "/hooks/orders /hooks", "/orders", "/hooks: all its requests get 400"},
		{"optional", "/: {auth: deny}, /v1: {auth: required, strip_prefix: true}", "/v1/a", "", "/v1: all its requests get 400"},
		{"optional", "/admin: {auth: required}, /x: {strip_prefix: true, upstream: API/admin}", "/x/a", "/admin/a", "/x: all its requests get 400"},
		{"required", "/x: {auth: off, strip_prefix: true}", "/x/a", "", "/x: like http://HOST/x;"},
		{"required", "/a: {strip_prefix: true, upstream: http://b/x}, /x: {auth: off, strip_prefix: true, upstream: http://b/x}", "/x/a", "/a", "/x: like http://HOST/x/PATH"},
		{"required", "/v1: {strip_prefix: true}, /health: {auth: off}", "", "/v1/a /v1/health /health", ""},
		{"required", "/files: {auth: off, strip_prefix: true, upstream: http://files}", "", "/files/a", ""},
		{"optional", "/admin: {auth: required, strip_prefix: true}", "", "/admin/a /a", "/admin: can also be reached through the default route"},
		{"optional", "/a: {auth: required}, /v1: {strip_prefix: true}", "/v1/a /v1/A/b /v1/%61", "/v1/b", ""},

		// An upstream with a deeper path.
		{"required", "/verify: {auth: off, strip_prefix: true, upstream: API/verify}", "", "/verify/a", ""},
		{"optional", "/admin: {auth: required}, /up: {strip_prefix: true, upstream: API/admin/health}", "", "/up", ""},
		{"optional", "/admin: {auth: required}, /x: {auth: off, upstream: API/admin}", "", "/x", "/x: the upstream's /admin/x can also be reached"},

		// Nesting.
		{"optional", "/admin: {auth: service_role}, /admin/reports: {upstream: http://b}", "", "/admin/reports", "/admin/reports: isn't inherited"},
		{"required", "/admin: {auth: service_role}, /admin/a/b: {key_header: k}", "", "", "/admin/a/b: isn't inherited"},
		{"optional", "/admin: {auth: service_role}, /admin/a: {}, /admin/b: {auth: required}, /admin/a/c: {key_header: k}", "", "/admin/a/c", ""},
		{"required", "/a: {auth: off}, /a/b: {upstream: http://b}", "", "", ""},
		{"required", "/a: {preflight: refuse}, /a/b: {key_header: k}", "", "", "/a/b: forwards preflights"},
		{"required", "/a: {preflight: refuse}, /a/b: {preflight: forward}", "", "", ""},

		// Names of one host.
		{"optional", "/admin: {auth: required, upstream: 'http://127.0.0.1:80'}, /v2: {strip_prefix: true, upstream: http://LocalHost}", "/v2/admin", "/v2/a", ""},
		{"optional", "/admin: {auth: required, upstream: 'http://[::1]:81'}, /v2: {strip_prefix: true, upstream: 'http://0.0.0.0:081'}", "/v2/admin", "", ""},
		{"optional", "/admin: {auth: required}, /v2: {strip_prefix: true, upstream: http://api.}", "/v2/admin", "", ""},
		{"optional", "/admin: {auth: required, upstream: 'http://localhost:1'}, /v2: {strip_prefix: true, upstream: 'http://localhost:2'}", "", "/v2/admin", ""},

		// Requirements, deny and preflights.
		{"required", "/a: {auth: " + users + "}, /v1: {strip_prefix: true}", "/v1/a", "/v1/b", ""},
		{"required", "/a: {auth: " + admin + "}, /b: {auth: service_role}, /v1: {auth: " + admin + ", strip_prefix: true}", "", "/v1/a /v1/b", "/v1: can also be reached"},
		{"required", "/internal: {auth: deny}, /v1: {strip_prefix: true}", "/v1/internal /v1/internal;a", "", ""},
		{"required", "/v1: {strip_prefix: true}, /v1/internal: {auth: deny}", "/internal", "/a", ""},
		{"required", "/a: {preflight: refuse}, /v1: {strip_prefix: true}", "/v1/a", "", ""},
		{"optional", "/: {auth: deny}, /a: {auth: " + users + "}, /b: {}, /c: {auth: off, upstream: http://c, strip_prefix: true}", "", "/a /b /c", ""},

		// Costs, limits and plans.
		{"required", "/a: {cost: 5}, /b: {cost: 1}, /v1: {cost: 1, strip_prefix: true}", "/v1/a /v1/%41", "/v1/b", "/v1: give both the same auth and cost"},
		{"required", "/: {cost: 1}, /a: {cost: 1, cost_header: N}, /v1: {cost: 1, strip_prefix: true}", "/v1/a", "/v1/b", ""},
		{"required", "/: {cost: 2}, /v1: {cost: 1, strip_prefix: true}", "/v1/a", "/a", "/v1: which costs more"},
		{"required", "/: {cost: 2}, /cheap: {cost: 1}, /limited: {cost: 2}, /limited/free: {cost: 0}", "", "/cheap /limited/free", ""},
		{"optional", "/: {cost: 1}, /v1: {auth: off, cost: 1, strip_prefix: true}", "/v1/a", "", "/v1: which costs more"},
		{"required", "/limited: {}, /v1: {strip_prefix: true}", "/v1/limited", "/v1/a /limited", ""},
		{"required", "/limited: {strip_prefix: true}", "", "/limited/a /a", "/limited: give them different paths"},
		{"required", "/a: {auth: {roles: anon, plans: pro}}, /v1: {strip_prefix: true}", "/v1/a", "", ""},
		{"required", "/: {auth: {roles: anon, plans: pro}}, /v1: {auth: {roles: anon}, strip_prefix: true}", "/v1/a", "", "/v1: on plan pro"},
		{"required", "/: {auth: {roles: anon, plans: pro}}, /v1: {auth: {roles: anon, plans: [pro, team]}, strip_prefix: true}", "/v1/a", "", "/v1: 400"},
		{"required", "/: {auth: {roles: anon, plans: [team, pro]}}, /v1: {auth: {roles: anon, plans: [pro, team]}, strip_prefix: true}", "", "/v1/a", ""},
	} {
		table := tableOf(t, c.proxyAuth, c.routes)
		for paths, want := range map[string]error{c.closed: ErrOtherRoute, c.open: nil} {
			for path := range strings.FieldsSeq(paths) {
				if _, err := table.Find(path); !errors.Is(err, want) {
					t.Errorf("%s: %s: got %v, want %v", c.routes, path, err, want)
				}
			}
		}
		warnings := table.Warnings()
		prefix, text, _ := strings.Cut(c.warning, ": ")
		isRight := len(warnings) == 0 && c.warning == ""
		if len(warnings) == 1 {
			isRight = warnings[0].Route.Prefix == prefix && strings.Contains(warnings[0].Text, text)
		}
		if !isRight {
			t.Errorf("%s: got the warnings %v, want %q", c.routes, warnings, c.warning)
		}
	}
}

func TestTable_RefusesSpellingsOfADeniedPath(t *testing.T) {
	table := tableOf(t, "optional", "/internal: {auth: deny}, /account: {auth: {roles: [authenticated]}}")
	for _, path := range []string{"/INTERNAL", "//internal", "/a/../internal", "/%61ccount", "/account;a"} {
		if _, err := table.Find(path); !errors.Is(err, ErrAmbiguous) {
			t.Errorf("%s: %v", path, err)
		}
	}
}

func TestTable_DefaultForPreflights(t *testing.T) {
	parsed, err := policy.Parse("p", []byte(`routes: {/a: {auth: required}, /b: {auth: required, preflight: forward},
  /c: {auth: service_role}, /d: {auth: {roles: [service_role, anon]}}}`))
	if err != nil {
		t.Fatal(err)
	}
	for setting, want := range map[string]string{"forward": "forward forward refuse forward ", "refuse": "refuse forward refuse refuse "} {
		got := ""
		for _, r := range New(configs.Settings{ProxyPreflight: setting}, parsed).Routes()[1:] {
			got += r.Preflight + " "
		}
		if got != want {
			t.Errorf("%s: got %s", setting, got)
		}
	}
}

// BenchmarkNew has the most routes that a policy may have, all stripped to the same path, and no two alike.
func BenchmarkNew(b *testing.B) {
	var routes strings.Builder
	for i := range 10_000 {
		fmt.Fprintf(&routes, "/r%d: {strip_prefix: true, auth: {roles: [anon], permissions: [p%[1]d]}},\n", i)
	}
	for b.Loop() {
		tableOf(b, "required", routes.String()).Warnings()
	}
}

func TestRoute_AdmitsNobodyIfStrippingClosesIt(t *testing.T) {
	route := tableOf(t, configs.ProxyAuthRequired, `/webhooks: {auth: "off", strip_prefix: true}`).Routes()[1]
	if got := route.Admits(); !strings.HasPrefix(got, "nobody, because its paths belong to the default route") {
		t.Errorf("got %q", got)
	}
}

func TestTable_RefusesSpellingsOfTheRegistryOnlyIfThereIsOne(t *testing.T) {
	settings := configs.Settings{Upstream: configs.UpstreamURL{Scheme: "http", Host: "api"}}
	for scheme, want := range map[string]error{"": nil, configs.SchemeBolt: ErrNotFound} {
		settings.Registry.Scheme = scheme
		for _, path := range []string{"//registry/projects", "/Registry", "/%72egistry/changes"} {
			if _, err := New(settings, nil).Find(path); !errors.Is(err, want) {
				t.Errorf("with the registry %q, %s gave %v, want %v", scheme, path, err, want)
			}
		}
	}
}
