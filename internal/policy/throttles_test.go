package policy

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const throttlesPolicy = `
routes:
  /:           {auth: required}
  /search:     {auth: required, limit_groups: heavy}
  /search/all: {auth: required}
  /export:     {auth: required, limit_groups: [heavy]}
default:
  requests_per_second: 1
  requests_per_hour: 2
  caller_requests_per_10s: 3
  routes:
    /search: {requests_per_minute: 4, caller_requests_per_15m: 5, requests_per_day: 6}
    heavy: {requests_per_minute: 7}
plans:
  plain: {}
  pro:
    requests_per_hour: 20
    caller_requests_per_10s: 1000000000
    routes:
      /search: {caller_requests_per_15m: 50, requests_per_day: 1000000000000}
      heavy: {caller_requests_per_day: 80}
`

func routeAt(p *Policy, prefix string) *Route {
	if i := slices.IndexFunc(p.Routes(), func(r Route) bool { return r.Prefix == prefix }); i >= 0 {
		return &p.Routes()[i]
	}
	return nil
}

func TestThrottles_AreInheritedIndividually(t *testing.T) {
	const standard = "requests-second=1 caller-10s=3 requests-hour=2"
	const pro = "requests-second=1 requests-hour=20"

	for _, c := range []struct{ entry, route, want string }{
		{"{}", "", standard},
		{"{plan: plain}", "/search", standard + " route-caller-15m=5 route-day=6 group-heavy-minute=7"},
		{"{plan: pro}", "/search", pro + " route-caller-15m=50 group-heavy-minute=7 group-heavy-caller-day=80"},
		{"{plan: pro}", "/export", pro + " group-heavy-minute=7 group-heavy-caller-day=80"},
		{"{plan: pro}", "/search/all", pro + " route-caller-15m=50 group-heavy-minute=7 group-heavy-caller-day=80"},
		{"{plan: pro, requests_per_2h: 9, requests_per_second: 1000000000, caller_requests_per_10s: 8}", "/", "caller-10s=8 requests-hour=20 requests-2h=9"},
	} {
		p := parse(t, inProject(c.entry)+throttlesPolicy)
		project := p.Project(billing)

		var got []string
		for _, w := range project.AppendThrottles(nil, routeAt(p, c.route)) {
			got = append(got, fmt.Sprintf("%s=%d", w.HeaderName(), w.Limit))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("project %s: got windows %s on route %q, want %s", c.entry, got, c.route, c.want)
		}
	}
}

func TestThrottles_DoNotAffectPerMinuteRouteLimitsOrQuotas(t *testing.T) {
	p := parse(t, throttlesPolicy)

	for prefix, want := range map[string]int64{"/search": 4, "/export": 0} {
		if got, _ := routeAt(p, prefix).RequestsPerMinute("pro"); got != want {
			t.Errorf("RequestsPerMinute of %s is %d, want %d", prefix, got, want)
		}
	}
	if p.Sets("requests_per_day") || !slices.Contains(p.ThrottleFields(), "route_requests_per_day") {
		t.Errorf("a route's requests_per_day counts as a quota, or is missing among the windows %s", p.ThrottleFields())
	}
}

// maxThrottles is the maximum number of throttles that can apply to one request.
const maxThrottles = maxSharedThrottles + maxOwnThrottles

func TestThrottles_AreFoundWithoutAllocating(t *testing.T) {
	p := parse(t, inProject("{plan: pro, requests_per_2h: 9}")+throttlesPolicy)
	route := routeAt(p, "/search")

	allocations := testing.AllocsPerRun(10, func() {
		var buffer [maxThrottles]Throttle
		project := p.Project(billing)
		project.AppendThrottles(buffer[:0], route)
	})
	if allocations > 0 {
		t.Errorf("finding a request's windows takes %v allocations, want 0", allocations)
	}
}

func TestThrottles_KeepLimitsComparable(t *testing.T) {
	limits := func(fields string) Limits { return parse(t, inProject(fields)+allowUnlisted).Project(billing).Limits }
	one := limits("{requests_per_hour: 9, requests_per_10s: 1}")

	if one != limits("{requests_per_10s: 1, requests_per_hour: 9}") {
		t.Error("the same windows in another order give different Limits")
	}
	if one == limits("{requests_per_10s: 2, requests_per_hour: 9}") {
		t.Error("different numbers give equal Limits")
	}
}

func TestThrottles_ErrorsSuggestAFix(t *testing.T) {
	const limited = "routes: {/a: {limit_groups: heavy}}\ndefault:\n  routes: "
	wantErrors(t, map[string]string{
		"default: {requests_per_60m: 5}":           "1: write requests_per_hour",
		"default: {requests_per_hr: 5}":            "1: write requests_per_hour",
		"default: {caller_requests_per_15min: 5}":  "1: write caller_requests_per_15m",
		"default: {requests_per_15_minutes: 5}":    "1: write requests_per_15m",
		"default: {requests_per_015m: 5}":          "1: write requests_per_15m",
		"default: {requests_per_1.5h: 5}":          "1: write requests_per_90m",
		"default: {requests_per_60s: 5}":           "1: write requests_per_minute",
		"default: {requests_per_24h: 5}":           "1: write requests_per_day",
		"default: {requests_per_7m: 5}":            "1: use requests_per_6m or requests_per_8m",
		"default: {requests_per_1.5s: 5}":          "1: use requests_per_second or requests_per_2s",
		"default: {requests_per_23h: 5}":           "1: use requests_per_12h or requests_per_day",
		"default: {requests_per_0s: 5}":            "1: the shortest period is a second",
		"default: {requests_per_100ms: 5}":         "1: the shortest period is a second",
		"default: {requests_per_999999999y: 5}":    "1: use requests_per_day or requests_per_month",
		"default: {requests_per_huor: 5}":          "1: did you mean requests_per_hour?",
		"default: {request_per_15m: 5}":            "1: did you mean requests_per_15m?",
		"default: {requests_per_15m:5}":            "1: needs a colon and a space",
		"default: {ip_requests_per_hour: 5}":       "1: the only per-IP limit is ip_requests_per_minute",
		"default: {route_requests_per_hour: 5}":    "1: unknown field",
		"default: {requests_per_hour: 0}":          "1: from 1 to 1000000000,",
		"default: {requests_per_hour: 1000000001}": "1: from 1 to 1000000000,",

		"routes: {/a: {requests_per_hour: 5}}":          "1: limits go under routes in a plan or in default",
		"routes: {/a: {limit_groups: [a, b, c, d, e]}}": "1: more than 4 groups",
		"routes: {/a: {limit_groups: [a, b, a]}}":       "1: a group twice",
		"routes: {/a: {limit_groups: a-b}}":             "1: lower-case letters",
		"routes: {/a: {limit_groups: 'a, b'}}":          "1: as a list",
		limited + "{haevy: {requests_per_day: 5}}":      "3: unknown group; did you mean heavy?",
		limited + "{a: {requests_per_day: 5}}":          "3: begin it with /",
		limited + "{Heavy: {requests_per_day: 5}}":      "3: lower-case letters",
		limited + "{heavy: {credits_per_month: 5}}":     "3: is a day; use credits_per_day",
		limited + "{heavy: {requests_per_week: 5}}":     "3: is a day; use requests_per_day",
	})
}

// someThrottles returns n distinct rate limit fields, each with the given prefix.
func someThrottles(prefix string, n int) (fields string) {
	for _, seconds := range []int{2, 3, 4, 5, 6, 8, 9, 10, 12}[:n] {
		fields += fmt.Sprintf("%srequests_per_%ds: 5, ", prefix, seconds)
	}
	return fields
}

func TestThrottles_AreLimitedInNumber(t *testing.T) {
	spread := func(inDefault, inPlan, onRoute, inGroup int) string {
		return fmt.Sprintf("routes: {/a: {limit_groups: g}}\ndefault: {%s routes: {g: {%s}}}\nplans: {pro: {%s routes: {/a: {%s requests_per_minute: 5}}}}\n",
			someThrottles("", inDefault), someThrottles("", inGroup), someThrottles("caller_", inPlan), someThrottles("", onRoute))
	}

	wantErrors(t, map[string]string{
		inProject("{" + someThrottles("", 9) + "}"): "3: at most 8",

		spread(9, 0, 0, 1): "2: at most 8",
		spread(0, 0, 9, 1): "3: at most 8",
		spread(8, 5, 0, 1): "3: plans.pro: together with default, it has 13",
		spread(8, 0, 0, 5): "1: routes./a: together with the routes above it, its groups and default, it has 13",
		spread(3, 3, 3, 4): `1: and plan "pro", it has 13`,
	})

	fullest := parse(t, spread(0, 2, 8, 2)+inProject("{plan: pro, "+someThrottles("", 8)+"}")+allowUnlisted)
	project := fullest.Project(billing)
	if got := len(project.AppendThrottles(nil, routeAt(fullest, "/a"))); got != maxThrottles {
		t.Errorf("largest valid policy: got %d windows for one request, want %d", got, maxThrottles)
	}
}

func TestThrottles_AreDetectedInDefaultsRoutesGroupsAndProjects(t *testing.T) {
	for text, want := range map[string]bool{
		"default: {requests_per_minute: 5, routes: {/a: {requests_per_minute: 5}}}": false,

		"default: {requests_per_hour: 5}":                  true,
		"default: {routes: {/a: {requests_per_hour: 5}}}":  true,
		"default: {routes: {g: {requests_per_minute: 5}}}": true,
		inProject("requests_per_hour: 5"):                  true,
	} {
		p := parse(t, "routes: {/b: {limit_groups: g}, /a: {limit_groups: g}}\n"+text+allowUnlisted)
		project := p.Project(billing)
		if got := project.HasThrottles(routeAt(p, "/a")); got != want || (len(p.ThrottleFields()) > 0) != want {
			t.Errorf("%q: HasWindows is %t and WindowFields is %s, want %t", text, got, p.ThrottleFields(), want)
		}
	}
}

func TestThrottles_Warnings(t *testing.T) {
	wantWarnings(t, map[string]string{
		"routes: {/a: {limit_groups: heavy},\n /b: {limit_groups: heavy}}": "1: the group heavy has no limit",

		"default: {requests_per_second: 1}\nplans: {a: {requests_per_hour: 3601}}": "2: inherited requests_per_second (1) allows only 3600",
		"default: {requests_per_second: 1}\nplans: {a: {requests_per_hour: 3600}}": "",
		"default: {requests_per_hour: 9}\nplans: {a: {requests_per_second: 10}}":   "2: allows only 9",
		"default: {requests_per_15m: 5}\nplans: {a: {requests_per_10m: 11}}":       "2: allows only 10",
		"default: {requests_per_10m: 5}\nplans: {a: {requests_per_15m: 11}}":       "2: allows only 10",

		inProject("{plan: a, requests_per_day: 25}") + "plans: {a: {requests_per_hour: 1}}" + allowUnlisted: "3: allows only 24",

		"default: {requests_per_10s: 5, caller_requests_per_10s: 5}":                                  "1: make it lower than requests_per_10s",
		"default: {requests_per_day: 24, caller_requests_per_hour: 1}":                                "1: despite caller_requests_per_hour (1)",
		"default: {requests_per_day: 49, caller_requests_per_hour: 2, caller_requests_per_minute: 1}": "",
	})
}
