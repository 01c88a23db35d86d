package middleware

import (
	"context"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/records/usage"
)

// stuckUsage never finishes a read of all projects. With isFrozen, it finishes no read at all.
type stuckUsage struct {
	usage.Storage
	isFrozen bool
}

func (s stuckUsage) Read(ctx context.Context, selection usage.Selection, visit func(usage.Period, usage.Entry)) error {
	if selection.Projects == nil || s.isFrozen {
		<-ctx.Done()
	}
	time.Sleep(time.Millisecond)
	return s.Storage.Read(ctx, selection, visit)
}

func TestQuota_AppliesBeforeAllBalancesAreLoaded(t *testing.T) {
	for _, c := range []struct {
		limits   string
		isFrozen bool
		want     int
	}{
		{"requests_per_day: 1", false, http.StatusTooManyRequests},
		{"requests_per_day: 2, when_usage_unavailable: refuse", false, http.StatusOK},
		{"requests_per_day: 1", true, http.StatusOK},
		{"requests_per_day: 2, when_usage_unavailable: refuse", true, http.StatusServiceUnavailable},
	} {
		synctest.Test(t, func(t *testing.T) {
			g := newLimited(t, "routes: {/: {auth: required}}\ndefault: {"+c.limits+"}")
			request := call{sender: "service 192.0.2.1", path: "/"}
			g.send(request)

			g.storage = stuckUsage{g.storage, c.isFrozen}
			g.sleep(time.Minute) // restarts the meter
			if got := g.send(request); got.status != c.want {
				t.Errorf("%+v: after one request and a restart, the status is %d (%s), want %d", c, got.status, got.text, c.want)
			}
		})
	}
}
