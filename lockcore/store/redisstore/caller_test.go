package redisstore

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/internal/wait/deadline"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

const (
	timeout      = 10 * time.Second       // long enough for a busy machine
	shortTimeout = 3 * time.Second        // for tests that wait for a timeout
	pause        = 100 * time.Millisecond // recovery pause for tests that needn't wait for a second gateway
)

func openWith(t testing.TB, url string, mode Mode, timeout time.Duration) *redisStore {
	t.Helper()
	return openAt(t, Config{URL: url, Mode: mode, Recovery: pause}, timeout, io.Discard)
}

func openAt(t testing.TB, c Config, timeout time.Duration, log io.Writer) *redisStore {
	t.Helper()
	s, err := At(c)(store.Options{Timeout: timeout, Released: func(uuid.UUID, string) {}, Logger: slog.New(slog.NewTextHandler(log, nil))})
	must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s.(*redisStore) //nolint:errcheck,forcetypeassert // At always returns a *redisStore
}

// openWithStoppedClock is like openWith but stops the store's clock. All of the test's calls then count in one quota
// window, so caller.applied can compare the counter with the replies.
func openWithStoppedClock(t testing.TB, url string, mode Mode, timeout time.Duration) *redisStore {
	t.Helper()
	s := openWith(t, url, mode, timeout)
	s.setNow(locktest.T)
	return s
}

// caller makes calls for one project, checks their errors and counts them.
type caller struct {
	t       testing.TB
	s       *redisStore
	project uuid.UUID

	decided, unknown, notApplied atomic.Int64
	streak                       atomic.Int64 // decisions since the last error
	lastErr                      atomic.Pointer[error]
}

func newCaller(t testing.TB, s *redisStore) *caller {
	c := &caller{t: t, s: s, project: uuid.New()}
	t.Cleanup(func() {
		if err := c.lastErr.Load(); err != nil && t.Failed() {
			t.Logf("%d calls decided, %d not applied, %d unknown; last error: %v",
				c.decided.Load(), c.notApplied.Load(), c.unknown.Load(), *err)
		}
	})
	return c
}

func (c *caller) call(op lockcore.Op, key string) (store.Decision, error) {
	c.t.Helper()
	ctx := deadline.At(time.Now().Add(2 * c.s.timeout)) // the store's own timeout comes first
	d, err := c.s.Decide(ctx, ratelimit.Charge{Project: c.project, Limit: 1_000_000},
		lockcore.Command{Op: op, Key: key, Owner: locktest.Me, TTL: lockcore.MaxTTL})
	c.count(d, err)
	return d, err
}

func (c *caller) count(d store.Decision, err error) {
	c.t.Helper()
	if err == nil {
		c.decided.Add(1)
		c.streak.Add(1)
		return
	}
	c.streak.Store(0)
	c.lastErr.Store(&err)
	unknown := errors.Is(err, store.ErrUnknown)
	if unknown {
		c.unknown.Add(1)
	} else {
		c.notApplied.Add(1)
	}
	if errors.Is(err, store.ErrNotApplied) == unknown || errors.Is(err, store.ErrCorrupt) {
		c.t.Errorf("got error %q, want either %q or %q", err, store.ErrNotApplied, store.ErrUnknown)
	}
	if d != (store.Decision{}) {
		c.t.Errorf("got decision %+v along with error %q, want an empty decision", d, err)
	}
}

func (c *caller) mustDecide(op lockcore.Op, key string) store.Decision {
	c.t.Helper()
	d, err := c.call(op, key)
	must(c.t, err)
	return d
}

// recovers waits until a call succeeds after a fault.
func (c *caller) recovers() {
	c.t.Helper()
	testkit.Eventually(c.t, "the store recovers", func() bool {
		_, err := c.call(lockcore.NoOp, "")
		return err == nil
	})
}

// applied returns how many of the failed calls Redis applied anyway. It checks that there are no more of them than
// calls with an unknown outcome, each of which may be applied at most once.
func (c *caller) applied(client redis.UniversalClient) int64 {
	c.t.Helper()
	quota := keys(&batcher.Call{Charge: ratelimit.Charge{Project: c.project}})[0]
	record, err := client.Get(context.Background(), quota).Result()
	if errors.Is(err, redis.Nil) {
		record, err = ":0", nil
	}
	must(c.t, err)
	_, digits, _ := strings.Cut(record, ":")
	count, err := strconv.ParseInt(digits, 10, 64)
	must(c.t, err)
	applied := count - c.decided.Load()
	if applied < 0 || applied > c.unknown.Load() {
		c.t.Errorf("Redis counted %d requests, want the %d decided calls plus at most %d with an unknown outcome", count, c.decided.Load(), c.unknown.Load())
	}
	return applied
}

// load generates steady traffic: each caller repeatedly acquires and releases a lock in its own project.
type load struct {
	callers []*caller
	stop    context.CancelFunc
	all     sync.WaitGroup
}

func startLoad(t testing.TB, callers ...*caller) *load {
	ctx, stop := context.WithCancel(context.Background())
	l := &load{callers: callers, stop: stop}
	t.Cleanup(func() { testkit.Wait(t, l.end, "the load to end") })
	for _, c := range callers {
		l.all.Go(func() { c.work(ctx) })
	}
	return l
}

func (c *caller) work(ctx context.Context) {
	pace := time.NewTicker(2 * time.Millisecond)
	defer pace.Stop()
	for last := int64(0); ; {
		select {
		case <-ctx.Done():
			return
		case <-pace.C:
		}
		if d, err := c.call(lockcore.Acquire, "key"); err == nil {
			// The token may stay the same if the last release failed.
			if !locktest.Owns(d.Lease.Verdict) || d.Lease.FencingToken < last {
				c.t.Errorf("acquire under load: got %+v, want a lease with a fencing token of at least %d", d.Lease, last)
			}
			last = d.Lease.FencingToken
		}
		_, _ = c.call(lockcore.Release, "key") // c.call records the outcome
	}
}

// settle waits until every caller has made 50 consecutive successful calls.
func (l *load) settle(t testing.TB) {
	t.Helper()
	for _, c := range l.callers {
		c.streak.Store(0)
	}
	testkit.Eventually(t, "all calls succeed", func() bool {
		return !slices.ContainsFunc(l.callers, func(c *caller) bool { return c.streak.Load() < 50 })
	})
}

// waitForFailure waits until a call has failed.
func (l *load) waitForFailure(t testing.TB) {
	t.Helper()
	testkit.Eventually(t, "a call fails", func() bool {
		return slices.ContainsFunc(l.callers, func(c *caller) bool { return c.lastErr.Load() != nil })
	})
}

func (l *load) end() {
	l.stop()
	l.all.Wait()
}
