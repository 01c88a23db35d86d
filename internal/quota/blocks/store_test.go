package blocks

import (
	"context"
	"encoding/binary"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/storage/failfast"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// ruleStore is a fake store that counts one project's requests. Its clock is offset from the gateways' clocks by hours.
type ruleStore struct {
	store.Store

	mu     sync.Mutex
	offset time.Duration
	window ratelimit.Window
	calls  int
}

func newRuleStore() *ruleStore { return &ruleStore{offset: 17 * time.Hour} }

func (s *ruleStore) now() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Now().Add(s.offset)
}

func (s *ruleStore) Decide(_ context.Context, charge ratelimit.Charge, _ lockcore.Command) (store.Decision, error) {
	d := store.Decision{At: s.now()}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls++
	s.window, d.Quota = ratelimit.Take(s.window, charge, false, d.At)
	return d, nil
}

func (s *ruleStore) Close() error { return nil }

func (s *ruleStore) state() (count int64, calls int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.window.Count, s.calls
}

// link adapts a function to store.Store. It stands for the connection from a gateway to the store.
type link func(ratelimit.Charge) (store.Decision, error)

func (l link) Decide(_ context.Context, charge ratelimit.Charge, _ lockcore.Command) (store.Decision, error) {
	return l(charge)
}
func (link) Ping(context.Context) error { return nil }
func (link) Close() error               { return nil }

func open(t *testing.T, s store.Store) *Store {
	blocks := New(s, time.Second, func() {})
	t.Cleanup(func() { _ = blocks.Close() }) // the fakes don't fail
	return blocks
}

func forwarded(limit int64) ratelimit.Charge {
	return ratelimit.Charge{Counter: ratelimit.Requests, Limit: limit}
}

// send sends requests with a pause after each and returns how many were admitted.
func send(s store.Store, charge ratelimit.Charge, requests int, pause time.Duration) (admitted int64) {
	for range requests {
		if d, err := s.Decide(context.Background(), charge, lockcore.Command{}); err == nil && d.Quota.Admitted {
			admitted++
		}
		time.Sleep(pause)
	}
	return admitted
}

func TestBlocks_SingleGatewayCountsExactlyWithFewStoreCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const limit = 50_000
		s := newRuleStore()
		fromBlocks := 0
		blocks := New(s, time.Second, func() { fromBlocks++ })

		for want := int64(1); want <= limit; want++ {
			d, err := blocks.Decide(t.Context(), forwarded(limit), lockcore.Command{})
			if err != nil || d.Quota != ratelimit.NewResult(true, limit, want, s.now()) || !d.At.Equal(s.now()) {
				t.Fatalf("request %d: got %+v and error %v, want it admitted with an exact count and the store's time", want, d, err)
			}
			if want%100 == 0 {
				time.Sleep(10 * time.Millisecond)
			}
		}

		if _, calls := s.state(); calls > limit/5 || calls+fromBlocks != limit {
			t.Errorf("got %d store calls and %d requests served from blocks, want %d in total and at most a fifth as store calls", calls, fromBlocks, limit)
		}
		if send(blocks, forwarded(limit), 1, 0) > 0 {
			t.Error("a request over the limit was admitted")
		}
	})
}

func TestBlocks_IneligibleRequestsGoToStore(t *testing.T) {
	const limit = 1_000_000
	for name, c := range map[string]struct {
		charge ratelimit.Charge
		op     lockcore.Op
		pause  time.Duration
	}{
		"a quiet project":            {charge: forwarded(limit), pause: 125 * time.Millisecond},
		"a limit of 1,000":           {charge: forwarded(1000)},
		"a fenced request":           {charge: forwarded(limit), op: lockcore.Read},
		"an invalid lock request":    {charge: ratelimit.Charge{Counter: ratelimit.Locks, Limit: limit}},
		"a limit per caller":         {charge: ratelimit.Charge{Counter: ratelimit.Requests, Limit: limit, CallerLimit: limit}},
		"a limit per caller and day": {charge: ratelimit.Charge{Counter: ratelimit.Requests, Limit: limit, CallerDayLimit: limit}},
		"a small quota":              {charge: ratelimit.Charge{Counter: ratelimit.Requests, Limit: limit, Totals: &ratelimit.Totals{}}},
		"another window": {charge: ratelimit.Charge{
			Counter: ratelimit.Requests, Limit: limit, Limits: ratelimit.NewLimits(ratelimit.Limit{Period: time.Hour, Max: limit}),
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newRuleStore()
			blocks := open(t, s)
			for sent := 1; sent <= 100; sent++ {
				_, err := blocks.Decide(t.Context(), c.charge, lockcore.Command{Op: c.op})
				if count, calls := s.state(); err != nil || calls != sent || count != int64(sent) {
					t.Fatalf("%s: %d requests made %d store calls with a count of %d and error %v, want one call and one count per request", name, sent, calls, count, err)
				}
				time.Sleep(c.pause)
			}
		})
	}
}

func TestBlocks_UnusedRequestsAreReturned(t *testing.T) {
	for name, end := range map[string]func(*Store){
		"after a second": func(*Store) { time.Sleep(lifetime + time.Millisecond) },
		"at shutdown":    func(s *Store) { _ = s.Close() },
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newRuleStore()
			blocks := open(t, s)
			send(blocks, forwarded(1_000_000), 100, time.Millisecond)
			before, _ := s.state()

			end(blocks)
			if after, _ := s.state(); before <= 100 || after != 100 {
				t.Errorf("%s: the count went from %d to %d, want it to drop to 100", name, before, after)
			}
		})
	}
}

func TestBlocks_AreReturnedOnlyOnceDuringSlowRefills(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newRuleStore()
		blocks := open(t, link(func(charge ratelimit.Charge) (store.Decision, error) {
			if charge.Ahead > 0 {
				time.Sleep(lifetime * 3 / 2)
			}
			return s.Decide(t.Context(), charge, lockcore.Command{})
		}))

		send(blocks, forwarded(1_000_000), 100, 0)
		time.Sleep(2 * lifetime)
		if count, _ := s.state(); count != 100 {
			t.Errorf("after 100 requests, the store's count is %d, want 100", count)
		}
	})
}

func TestBlocks_NextBurstGetsFullSizeBlock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newRuleStore()
		blocks := open(t, s)
		send(blocks, forwarded(1_000_000), 500, 0)
		time.Sleep(lifetime * 3 / 2)

		_, before := s.state()
		send(blocks, forwarded(1_000_000), 200, 0)
		if _, after := s.state(); after != before+1 {
			t.Errorf("the second burst made %d calls, want 1", after-before)
		}
	})
}

func TestBlocks_StayUsableAfterStoreReachesLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const limit = 20_000
		s := newRuleStore()
		gateway := failfast.NewDenyCache(open(t, s))

		admitted := send(gateway, forwarded(limit), 100, 0)
		admitted += send(s, forwarded(limit), limit, 0) // simulates traffic at other gateways
		rest := send(gateway, forwarded(limit), 100, 0)
		if rest == 0 || admitted+rest != limit {
			t.Errorf("%d requests and then %d from the block were admitted, want %d in total", admitted, rest, limit)
		}
	})
}

func TestBlocks_LoweredLimitAppliesImmediately(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		blocks := open(t, newRuleStore())
		send(blocks, forwarded(1_000_000), 3000, 0)
		if admitted := send(blocks, forwarded(2000), 10, 0); admitted > 0 {
			t.Errorf("%d requests were admitted over the new limit", admitted)
		}
	})
}

func TestBlocks_AdmitRequestsWhileStoreFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newRuleStore()
		fails := false
		blocks := open(t, link(func(charge ratelimit.Charge) (store.Decision, error) {
			d, err := s.Decide(t.Context(), charge, lockcore.Command{})
			if fails {
				return store.Decision{}, store.ErrUnknown
			}
			return d, err
		}))
		send(blocks, forwarded(1_000_000), 500, 0)
		counted, _ := s.state()

		fails = true
		if admitted := send(blocks, forwarded(1_000_000), 1000, 0); admitted != counted-500 {
			t.Errorf("%d requests were admitted, want the %d left in the block", admitted, counted-500)
		}
		if after, _ := s.state(); after-counted > 2000 {
			t.Errorf("1000 requests with lost replies used %d of the quota, want at most 2000", after-counted)
		}
	})
}

func TestBlocks_HandleStoreClockMovingBackward(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newRuleStore()
		blocks := open(t, s)
		send(blocks, forwarded(1_000_000), 100, time.Millisecond)

		s.offset -= time.Hour
		send(blocks, forwarded(1_000_000), 500, time.Millisecond)
		time.Sleep(2 * lifetime)
		if count, _ := s.state(); count < 400 || count > 500 {
			t.Errorf("the count is %d, want 400 to 500 (500 minus the old window's block)", count)
		}
	})
}

func TestBlocks_AreLimitedInNumberAndEvictedWhenIdle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		blocks := open(t, newRuleStore())
		size := func() int {
			blocks.mu.Lock()
			defer blocks.mu.Unlock()
			return len(blocks.blocks)
		}

		charge := forwarded(1_000_000)
		for i := range uint32(maxBlocks + 1) {
			binary.BigEndian.PutUint32(charge.Project[:], i)
			send(blocks, charge, 1, 0)
		}
		if admitted := send(blocks, charge, 100, 0); admitted != 100 || size() != maxBlocks {
			t.Errorf("one project too many: got %d admitted requests and %d blocks, want 100 and %d", admitted, size(), maxBlocks)
		}

		time.Sleep(2 * lifetime)
		send(blocks, charge, 100, 0) // a busy project is remembered for longer
		time.Sleep(3 * lifetime)
		if size() > 0 {
			t.Errorf("after an idle period, %d blocks are left, want none", size())
		}
	})
}
