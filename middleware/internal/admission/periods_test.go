package admission

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"
)

const windowRoutes = `
routes:
  /a: {auth: optional}
  /open: {auth: off}
  /export: {auth: optional, limit_groups: heavy}
  /report: {auth: optional, limit_groups: heavy, billable: false}`

// want checks a reply's status and headers, which are given as name-value pairs.
func (got reply) want(t *testing.T, status int, headers ...string) {
	t.Helper()
	if got.status != status {
		t.Errorf("request got status %d %q, want %d", got.status, got.text, status)
	}
	for pair := range slices.Chunk(headers, 2) {
		if value := got.header.Get(pair[0]); value != pair[1] {
			t.Errorf("%s is %q, want %q", pair[0], value, pair[1])
		}
	}
}

func TestWindows_AreCountedInOneStoreCallAndListedInHeaders(t *testing.T) {
	const policy = `default: {requests_per_minute: 50, requests_per_hour: 40, caller_requests_per_10s: 30, requests_per_month: 99, used_up_status: 402,
  routes: {/export: {caller_requests_per_15m: 20}, heavy: {requests_per_day: 2}}}` + windowRoutes
	InBubble(t, policy, func(t *testing.T, g *LimitedGateway) {
		calls := 0
		g.Counts.OnCall = func() { calls++ }
		g.send(call{sender: "visitor 192.0.2.1", path: "/export"}).want(t, http.StatusOK, "X-RateLimit-Limit", "2", "RateLimit",
			`"requests";r=49;t=60, "caller-10s";r=29;t=10, "requests-hour";r=39;t=3600, "route-caller-15m";r=19;t=900, `+
				`"group-heavy-day";r=1;t=86400, "month";r=98;t=2678400`)
		if calls != 1 {
			t.Errorf("the request made %d calls to the store, want 1", calls)
		}

		const ofService = `"requests";r=48;t=60, "requests-hour";r=38;t=3600, "group-heavy-day";r=0;t=86400`
		g.send(call{sender: "service", path: "/report"}).want(t, http.StatusOK, "RateLimit", ofService)
		g.send(call{sender: "service", path: "/report"}).want(t, http.StatusTooManyRequests, "RateLimit", ofService, "X-Should-Retry", "false")
	})
}

func TestWindows_AuditEventNamesGroupOnlyIfItsLimitRefused(t *testing.T) {
	InBubble(t, "default: {routes: {/a: {requests_per_hour: 1}, heavy: {requests_per_hour: 1}}}"+windowRoutes, func(t *testing.T, g *LimitedGateway) {
		for path, want := range map[string]string{"/export": "heavy", "/a": ""} {
			sent := call{sender: "service", path: path}
			g.send(sent)
			if e := g.send(sent).event; e.Limit != "route_requests_per_hour" || e.LimitGroup != want {
				t.Errorf("a refusal at %s has the limit %q of the group %q, want the group %q", path, e.Limit, e.LimitGroup, want)
			}
		}
	})
}

func TestWindows_RetryAfterCoversTheWindowThatEndsLast(t *testing.T) {
	InBubble(t, "default: {requests_per_40s: 1, requests_per_minute: 1, requests_per_90s: 1}"+windowRoutes, func(t *testing.T, g *LimitedGateway) {
		sent := call{sender: "service", path: "/a"}
		time.Sleep(170 * time.Second) // the shortest window ends at 200, and the others at 180
		g.send(sent)
		g.send(sent).want(t, http.StatusTooManyRequests, "Retry-After", "30", "X-Should-Retry", "")

		time.Sleep(30 * time.Second)
		g.send(sent)
		g.send(sent).want(t, http.StatusTooManyRequests, "Retry-After", "70", "X-Should-Retry", "false")
	})
}

func TestWindows_CountFencedRequests(t *testing.T) {
	InBubble(t, "default: {requests_per_hour: 3}"+windowRoutes, func(t *testing.T, g *LimitedGateway) {
		g.send(call{sender: "service", path: "/a", isFenced: true}).want(t, http.StatusOK, "X-RateLimit-Remaining", "2")
		if got := g.admitted(5, call{sender: "service", path: "/open", isFenced: true}); got != 2 {
			t.Errorf("%d more fenced requests were admitted on a route without auth, want 2", got)
		}
	})
}

func TestWindows_HonorTheWhenStoreUnavailableSetting(t *testing.T) {
	for setting, want := range map[string]int{"": http.StatusOK, ", when_store_unavailable: refuse": http.StatusServiceUnavailable} {
		t.Run(setting, func(t *testing.T) {
			InBubble(t, "default: {requests_per_hour: 3"+setting+"}"+windowRoutes, func(t *testing.T, g *LimitedGateway) {
				g.Counts.isDown = true
				g.send(call{sender: "service", path: "/a"}).want(t, want)
			})
		})
	}
}

func TestWindows_WarnAboutUncountedCallers(t *testing.T) {
	InBubble(t, "default: {caller_requests_per_second: 1, requests_per_hour: 3}"+windowRoutes, func(t *testing.T, g *LimitedGateway) {
		g.Counts.space = 0
		got := g.admitted(5, call{sender: "visitor 192.0.2.1", path: "/a"})

		const warning = "limit=caller_requests_per_second max_callers=100000"
		if got != 3 || strings.Count(g.log.String(), warning) != 1 {
			t.Errorf("a full store admitted %d requests and logged %q, want the project's 3, and %q once", got, &g.log, warning)
		}
	})
}

func TestRouteLimit_RefusalsDoNotCountForTheCaller(t *testing.T) {
	for name, more := range map[string]string{"alone": "", "with a small bucket": ", requests_per_minute: 60, burst: 1"} {
		t.Run(name, func(t *testing.T) {
			policy := "default: {caller_requests_per_day: 5, routes: {/a: {requests_per_minute: 1}}" + more + "}" + windowRoutes
			InBubble(t, policy, func(t *testing.T, g *LimitedGateway) {
				admitted := 0
				for range 6 {
					admitted += g.admitted(5, call{sender: "visitor 192.0.2.1", path: "/a"})
					time.Sleep(time.Minute)
				}
				if admitted != 5 {
					t.Errorf("%d requests were admitted in six minutes, want the caller's daily limit of 5", admitted)
				}
			})
		})
	}
}
