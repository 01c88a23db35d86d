package admission

import (
	"fmt"
	"net/http"
	"testing"
	"time"
)

func TestOutage_RateLimitsAreCountedInMemory(t *testing.T) {
	for _, c := range []struct {
		limits     string
		period     time.Duration
		wantOthers int // requests admitted from a second caller
	}{
		{limits: "requests_per_minute: 5", period: time.Minute},
		{limits: "requests_per_hour: 5", period: time.Hour},
		{limits: "routes: {/export: {requests_per_minute: 5}}", period: time.Minute},
		{limits: "routes: {heavy: {requests_per_day: 5}}", period: 24 * time.Hour},
		{limits: "caller_requests_per_minute: 5", period: time.Minute, wantOthers: 5},
		{limits: "caller_requests_per_day: 5", period: 24 * time.Hour, wantOthers: 5},
		{limits: "caller_requests_per_10s: 5, requests_per_10s: 7", period: 10 * time.Second, wantOthers: 2},
		{limits: "caller_requests_per_minute: 5, requests_per_minute: 9, burst: 8", period: time.Minute, wantOthers: 3},
		{limits: "requests_per_hour: 5, concurrent_requests: 1", period: time.Hour},
	} {
		t.Run(c.limits, func(t *testing.T) {
			InBubble(t, "default: {"+c.limits+"}"+windowRoutes, func(t *testing.T, g *LimitedGateway) {
				g.Counts.isDown = true
				first := call{sender: "visitor 192.0.2.1", path: "/export"}
				second := call{sender: "visitor 192.0.2.2", path: "/export"}

				for window := range 2 {
					if got := g.admitted(100, first); got != 5 {
						t.Errorf("window %d: %d of 100 requests were admitted, want 5", window, got)
					}
					g.send(first).want(t, http.StatusTooManyRequests, "X-RateLimit-Limit", "5", "Retry-After", fmt.Sprint(c.period.Seconds()))
					if got := g.admitted(100, second); got != c.wantOthers {
						t.Errorf("window %d: %d requests from another caller were admitted, want %d", window, got, c.wantOthers)
					}
					g.sleep(c.period)
				}
			})
		})
	}
}

func TestOutage_UsedUpLimitStaysUsedUp(t *testing.T) {
	InBubble(t, "default: {requests_per_hour: 5}"+windowRoutes, func(t *testing.T, g *LimitedGateway) {
		sent := call{sender: "service", path: "/a"}
		g.admitted(5, sent)
		g.sleep(10 * time.Minute)

		g.Counts.isDown = true
		g.send(sent).want(t, http.StatusTooManyRequests, "Retry-After", "3000")
		g.sleep(50 * time.Minute)
		g.send(sent).want(t, http.StatusOK, "X-RateLimit-Remaining", "4")
	})
}

func TestOutage_StoreDecidesAgainAfterward(t *testing.T) {
	InBubble(t, "default: {requests_per_hour: 5}"+windowRoutes, func(t *testing.T, g *LimitedGateway) {
		sent := call{sender: "service", path: "/a"}
		g.admitted(3, sent)
		g.Counts.isDown = true
		g.admitted(100, sent)

		g.Counts.isDown = false
		if got := g.admitted(100, sent); got != 2 {
			t.Errorf("after the outage, %d requests were admitted, want the 2 that the store had left", got)
		}
	})
}
