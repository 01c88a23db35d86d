package ineffective

import (
	"strings"
	"testing"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/configs/policy"
)

func TestSettings_WarnIfLimitsCanBeSkippedByAccident(t *testing.T) {
	const (
		limited = "default: {requests_per_minute: 5}\n"
		noRoute = "p: paths without a route"
	)
	for name, c := range map[string]struct{ auth, policy, want string }{
		"no routes":                {"", limited, noRoute},
		"a blank variable":         {`""`, limited, noRoute},
		"a plan limit":             {"", "plans: {free: {requests_per_month: 5}}", noRoute},
		"a per-caller limit":       {"", "default: {caller_requests_per_day: 5}", noRoute},
		"other paths":              {"", limited + "routes: {/a: {auth: required}}", noRoute},
		"routes without auth":      {"", limited + "routes: {/: {auth: deny}, /a: {}, /b: {auth: off}, /c: {}}", "p:2: routes./a, p:2: routes./c"},
		"a per-IP limit is lifted": {"", limited + "routes: {/: {ip_requests_per_minute: 9}, /a: {ip_requests_per_minute: none}}", "p:2: routes./a"},

		"optional in the variable": {"optional", limited, ""},
		"required in the variable": {"required", limited, ""},
		"optional in the route":    {"", limited + "routes: {/: {auth: optional}}", ""},
		"required in the route":    {"", limited + "routes: {/: {auth: required}}", ""},
		"a per-IP limit":           {"", limited + "routes: {/: {ip_requests_per_minute: 9}, /a: {}}", ""},
		"only limits for locks":    {"", "default: {locks_per_minute: 5}", ""},
		"a warning about the cost": {"", limited + "routes: {/: {cost: 1}}", ""},
	} {
		s, err := configs.Load(map[string]string{
			"GATEWAY_JWT_SECRET": strings.Repeat("s", 32), "GATEWAY_UPSTREAM": "http://a", "GATEWAY_PROXY_AUTH": c.auth,
		})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		p, err := policy.Parse("p", []byte(c.policy))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}

		var places []string
		for _, warning := range Settings(s, p) {
			if place, advice, found := strings.Cut(warning, ": a client can bypass all limits"); found {
				places = append(places, place)
				if !strings.Contains(advice, "auth: required") || !strings.Contains(advice, "auth: optional") {
					t.Errorf("%s: the warning %q doesn't name both auth: required and auth: optional", name, warning)
				}
			}
		}
		if got := strings.Join(places, ", "); got != c.want {
			t.Errorf("%s: got warnings about %q, want %q", name, got, c.want)
		}
	}
}

func TestSettings_WarnAboutUnlimitedRouteWhenRootIsLimited(t *testing.T) {
	const (
		hourly = "default: {routes: {/: {requests_per_hour: 5000}}}\n"
		files  = "routes: {/: {}, /files: {max_body: 20MB}}"
		plans  = "plans: {free: {routes: {/: {requests_per_minute: 5}}, credits_per_day: 100}, pro: {}}\n"
	)
	for name, c := range map[string]struct{ policy, want string }{
		"a limit on /":       {hourly + files, "/files"},
		"a limit group on /": {"default: {routes: {all: {requests_per_second: 9}}}\nroutes: {/: {limit_groups: all}, /a: {}, /b: {limit_groups: all}}", "/a"},
		"a pattern":          {hourly + "routes: {/: {}, GET /*: {auth: required}}", "GET /*"},
		"only free routes":   {plans + "routes: {/: {cost: 1}, /a: {cost: 1}, /b: {cost: 0}}", "/b"},
		"only unbilled routes": {
			"default: {requests_per_day: 9, routes: {/: {requests_per_hour: 5}}}\nroutes: {/: {}, /a: {}, /b: {billable: false}}", "/b",
		},
		"one plan limits the project": {hourly + "plans: {free: {requests_per_minute: 5}}\n" + files, "/files"},

		"a limit of its own":    {"default: {routes: {/: {requests_per_hour: 5000}, /files: {requests_per_day: 9}}}\n" + files, ""},
		"a limit on all routes": {"default: {requests_per_minute: 600, routes: {/: {requests_per_hour: 5000}}}\n" + files, ""},
		"no credential is read": {hourly + "routes: {/: {}, /a: {auth: off}, /b: {auth: deny}}", ""},
		"/ has no limit":        {"default: {routes: {/a: {requests_per_hour: 5}}}\nroutes: {/: {}, /a: {}, /b: {}}", ""},
	} {
		s, err := configs.Load(map[string]string{
			"GATEWAY_JWT_SECRET": strings.Repeat("s", 32), "GATEWAY_UPSTREAM": "http://a", "GATEWAY_PROXY_AUTH": "required",
		})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		p, err := policy.Parse("p", []byte(c.policy))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}

		var routes []string
		for _, warning := range Settings(s, p) {
			if place, _, found := strings.Cut(warning, ": has no limit, because"); found {
				_, route, _ := strings.Cut(place, "routes.")
				routes = append(routes, route)
			}
		}
		if got := strings.Join(routes, ", "); got != c.want {
			t.Errorf("%s: got warnings about %q, want %q", name, got, c.want)
		}
	}
}
