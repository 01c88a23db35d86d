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
		"routes without auth":      {"", limited + "routes: {/: {auth: off}, /a: {}, /b: {auth: off}, /c: {}}", "p:2: routes./a, p:2: routes./c"},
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
