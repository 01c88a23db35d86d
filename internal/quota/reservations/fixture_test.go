package reservations

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/quota/ratestore"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

const timeout = 1600 * time.Millisecond // gives a 100 ms margin before a call counts as slow

// sentCall is a call that has reached the store.
type sentCall struct {
	ratelimit.Charge
	at time.Time
}

// fakeStore records its calls and enforces no limits. The redisstore tests cover the real logic.
type fakeStore struct {
	store.Store

	mu            sync.Mutex
	calls         []sentCall
	takes         time.Duration
	err           error
	running, most int // current and peak number of in-flight calls
}

func (s *fakeStore) Decide(_ context.Context, charge ratelimit.Charge, _ lockcore.Command) (store.Decision, error) {
	s.mu.Lock()
	call := sentCall{charge, time.Now()}
	s.calls = append(s.calls, call)
	s.running++
	s.most = max(s.most, s.running)
	takes, err := s.takes, s.err
	s.mu.Unlock()

	time.Sleep(takes)

	s.mu.Lock()
	defer s.mu.Unlock()
	s.running--
	return store.Decision{At: call.at, Quota: ratelimit.Result{Admitted: true}}, err
}

func (*fakeStore) Close() error { return nil }

// respond sets the latency and error of subsequent calls.
func (s *fakeStore) respond(takes time.Duration, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.takes = takes
	s.err = err
}

// take returns the recorded calls and clears them.
func (s *fakeStore) take() []sentCall {
	synctest.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	calls := s.calls
	s.calls = nil
	return calls
}

// fixture is a Tracker on a fake clock that starts on a whole second. The project's renewals run 3, 6 and 9 seconds later.
type fixture struct {
	*testing.T
	tracker *Tracker
	store   *fakeStore
	project uuid.UUID
	start   time.Time
}

func inBubble(t *testing.T, hasLocks bool, test func(*fixture)) {
	synctest.Test(t, func(t *testing.T) {
		f := &fixture{T: t, store: &fakeStore{}, start: time.Now()}
		f.tracker = NewTracker(f.store, timeout)
		if hasLocks {
			f.tracker = NewTrackerBesideLocks(f.store, f.store, store.Options{Timeout: timeout, Logger: slog.New(slog.DiscardHandler)})
		}
		defer func() { _ = f.tracker.Close() }()

		for i := 0; nextRenewal(f.project, f.start).Sub(f.start) <= renewalInterval-sweepInterval; i++ {
			f.project = uuid.UUID{byte(i), byte(i >> 8)}
		}
		test(f)
	})
}

// floor is a Usage with a fixed floor.
type floor int64

func (f floor) Floor(ratelimit.Total) int64 { return int64(f) }

func credits(amount int64) Share {
	return Share{Total: ratelimit.Total{Name: "credits", Amount: amount}, Unit: limitdef.Credits, PeriodEnd: time.Now().Add(time.Hour)}
}

func requests() Share {
	return Share{Total: ratelimit.Total{Name: "requests", Amount: 1}, Unit: limitdef.Requests}
}

// deferrable marks a share as far from its limit, so that a settlement that only confirms it can wait.
func deferrable(share Share) Share {
	share.CanWait = true
	return share
}

// keep passes shares to the Tracker as if the store had just reserved them. Each total has a floor of 70.
func (f *fixture) keep(shares ...Share) *Reservation {
	for i := range shares {
		shares[i].Until = ratestore.ReservedUntil(time.Now())
	}
	return f.tracker.Keep(f.project, shares, floor(70), time.Now())
}

// admit makes the call that admits a request.
func (f *fixture) admit(limit int64, share Share) error {
	charge := ratelimit.Charge{Project: f.project, Limit: limit, Totals: &ratelimit.Totals{Quotas: []ratelimit.Total{share.Total}}}
	_, err := f.tracker.Decide(f.Context(), charge, lockcore.Command{})
	return err
}

// sleepUntil sleeps until the given number of seconds after the start.
func (f *fixture) sleepUntil(seconds float64) {
	time.Sleep(time.Until(f.start.Add(time.Duration(seconds * float64(time.Second)))))
}

// want checks the store calls made since the last check. See describe for the format.
func (f *fixture) want(step string, want ...string) {
	f.Helper()
	var got []string
	for _, call := range f.store.take() {
		got = append(got, f.describe(call))
	}
	if !slices.Equal(got, want) {
		f.Errorf("%s: the store got\n%q, want\n%q", step, got, want)
	}
}

// describe formats a call like "3s credits: end 5@10 used 0, floor 70, renew 5", where "end 5@10" ends a reservation of
// 5 that expires at second 10. Times are in seconds since the start.
func (f *fixture) describe(call sentCall) string {
	text := fmt.Sprintf("%.0fs", call.at.Sub(f.start).Seconds())
	if call.Totals == nil {
		return text + " without totals"
	}

	for position, total := range call.Totals.Quotas {
		var steps []string
		for _, end := range call.Totals.Ends {
			if end.Position == position {
				steps = append(steps, fmt.Sprintf("end %d@%d used %d", end.Amount, end.Until-f.start.Unix(), end.Used))
			}
		}

		slices.Sort(steps)

		add := func(name string, amount int64) {
			if amount != 0 {
				steps = append(steps, fmt.Sprint(name, " ", amount))
			}
		}
		add("floor", total.Floor)
		add("add", total.Used)
		add("renew", total.Renewed)
		add("reserve", total.Amount)
		text += " " + total.Name + ": " + strings.Join(steps, ", ")
	}
	return text
}
