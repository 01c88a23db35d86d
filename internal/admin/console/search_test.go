package console

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// distantStore holds one lock and delays each call by roundTrip.
type distantStore struct {
	store.Store
	roundTrip time.Duration
	holder    uuid.UUID
	timeouts  atomic.Int64 // calls that timed out, which the metrics would count as failures
}

func (s *distantStore) Decide(ctx context.Context, charge ratelimit.Charge, _ lockcore.Command) (d store.Decision, err error) {
	select {
	case <-time.After(s.roundTrip):
	case <-ctx.Done():
		if !errors.Is(ctx.Err(), context.Canceled) {
			s.timeouts.Add(1)
		}
		return d, ctx.Err()
	}
	if charge.Project == s.holder {
		d.Lease = lockcore.Result{Verdict: lockcore.Observed, FencingToken: 1, ExpiresAt: time.Now().Add(time.Hour)}
	}
	return d, nil
}

func TestSearch_ReadsManyProjectsOnHighLatencyStore(t *testing.T) {
	projects := make([]uuid.UUID, 10_000)
	for i := range projects {
		projects[i] = uuid.New()
	}
	for _, c := range []struct {
		roundTrip time.Duration
		found     int
		err       error
	}{{8 * time.Millisecond, 1, nil}, {time.Second, 0, errSlowSearch}} {
		synctest.Test(t, func(t *testing.T) {
			distant := &distantStore{roundTrip: c.roundTrip, holder: projects[len(projects)-1]}
			found, err := New(Config{Store: distant, StoreTimeout: 2 * time.Second}).findEverywhere(t.Context(), "report", projects)
			if len(found) != c.found || !errors.Is(err, c.err) || distant.timeouts.Load() > 0 {
				t.Errorf("search with a %v round trip: got %v, error %v and %d timeouts; want %d locks, error %v and no timeouts",
					c.roundTrip, found, err, distant.timeouts.Load(), c.found, c.err)
			}
		})
	}
}
