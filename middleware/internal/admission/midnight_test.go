package admission

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/redisstore"
	"github.com/project-locks/gateway/ratelimit"
)

// outsideStore lets a synctest bubble use a real store, whose goroutines and timers must stay outside the bubble.
type outsideStore struct {
	store.Store
	calls chan func()
	done  chan struct{}
}

func newOutsideStore(t *testing.T, s store.Store) outsideStore {
	o := outsideStore{s, make(chan func()), make(chan struct{})}
	t.Cleanup(func() { close(o.calls) })
	go func() {
		for call := range o.calls {
			call()
			o.done <- struct{}{}
		}
	}()
	return o
}

func (o outsideStore) Decide(_ context.Context, charge ratelimit.Charge, command lockcore.Command) (d store.Decision, err error) {
	o.calls <- func() { d, err = o.Store.Decide(context.Background(), charge, command) }
	<-o.done
	return d, err
}

// Close leaves the store open for the next bubble.
func (outsideStore) Close() error { return nil }

// This scenario belongs with the billing checker in e2e, but it needs a fake clock. Three gateways share one Redis.
func TestTotals_AreExactAcrossMidnight(t *testing.T) {
	server := redistest.Start(t, "--appendonly", "no")
	redis, err := redisstore.RateLimitsAt(redisstore.Config{URL: server.URL()})(store.Options{Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	defer redis.Close() //nolint:errcheck // the server is thrown away
	shared := newOutsideStore(t, redis)

	for _, field := range []string{"requests_per_day", "requests_per_month", "credits_per_day", "credits_per_month"} {
		// The clients use up a quota in under a second. Depending on the lead, the old quota is used up or still in use at midnight.
		for lead, usesUpOld := range map[time.Duration]bool{2 * time.Second: true, 50 * time.Millisecond: false} {
			server.Client(t).FlushAll(t.Context())
			synctest.Test(t, func(t *testing.T) {
				const quota = 40
				before, after := spendAroundMidnight(t, shared, fmt.Sprint(field, ": ", quota), lead)
				if before == 0 || before > quota || (usesUpOld && before < quota) || after != quota {
					t.Errorf("%s: the API served %d requests in the last %v of a period, and %d in the next; the quota is %d", field, before, lead, after, quota)
				}
			})
		}
	}
}

// spendAroundMidnight sends requests from lead before the start of a billing day until just after it. It returns the
// number of requests that the API served in each period.
func spendAroundMidnight(t *testing.T, shared store.Store, quota string, lead time.Duration) (before, after int64) {
	midnight := time.Date(2000, time.January, 17, 0, 0, 0, 0, time.UTC)
	time.Sleep(time.Until(midnight) - lead)

	var gateways []*LimitedGateway
	sums := usage.InMemory()
	for range 3 {
		g := newLimitedGateway(t, "default: {billing_day: 17, "+quota+"}\nroutes: {/a: {auth: required, cost: 1}}")
		g.keepTotalsIn(shared)
		g.storage = sums
		g.sleep(0) // restarts its meter with that storage
		gateways = append(gateways, g)
	}

	var old, next atomic.Int64
	var clients sync.WaitGroup
	for seed := range uint64(6) {
		random := rand.New(rand.NewPCG(seed, 0))
		clients.Go(func() {
			for time.Since(midnight) < 2*time.Second {
				sent := call{sender: "service", path: "/a", isUnsent: random.IntN(8) == 0, takes: time.Duration(10+random.IntN(30)) * time.Millisecond}
				billedAt := time.Now()
				if strings.HasPrefix(quota, "credits") {
					billedAt = billedAt.Add(sent.takes)
				}

				switch got := gateways[random.IntN(len(gateways))].send(sent); {
				case got.status != http.StatusOK:
					time.Sleep(200 * time.Millisecond)
				case billedAt.Before(midnight):
					old.Add(1)
				default:
					next.Add(1)
				}
			}
		})
	}
	clients.Wait()
	return old.Load(), next.Load()
}
