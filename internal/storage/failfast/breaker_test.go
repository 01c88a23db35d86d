package failfast_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/failfast"
	"github.com/project-locks/gateway/internal/storage/storeerr"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

var breakerOptions = store.Options{Timeout: time.Second, Logger: slog.Default()}

// fakeStore returns a preset decision and error, and counts calls.
type fakeStore struct {
	mu               sync.Mutex
	decision         func() store.Decision // may be nil
	err              error
	decisions, pings int
}

func (f *fakeStore) fail(err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.err = err
}

func (f *fakeStore) counts() (decisions, pings int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.decisions, f.pings
}

func (f *fakeStore) Decide(context.Context, ratelimit.Charge, lockcore.Command) (store.Decision, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.decisions++
	if f.decision == nil {
		return store.Decision{}, f.err
	}
	return f.decision(), f.err
}

func (f *fakeStore) Ping(context.Context) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.pings++
	return f.err
}

func (*fakeStore) Close() error { return nil }

var errOutage = fmt.Errorf("%w: test", store.ErrUnknown)

// testBreaker runs a test in a synctest bubble, with a circuit breaker in front of a fakeStore.
func testBreaker(t *testing.T, test func(t *testing.T, f *fakeStore, decide func() error)) {
	synctest.Test(t, func(t *testing.T) {
		f := &fakeStore{}
		b := failfast.NewCircuitBreaker(f, breakerOptions)
		defer b.Close() //nolint:errcheck // the fake's Close returns nil
		test(t, f, func() error {
			_, err := b.Decide(t.Context(), ratelimit.Charge{}, lockcore.Command{})
			return err
		})
	})
}

func TestCircuitBreaker_FailsFastDuringOutage(t *testing.T) {
	testBreaker(t, func(t *testing.T, f *fakeStore, decide func() error) {
		if err := decide(); err != nil {
			t.Fatal(err)
		}
		f.fail(errOutage)
		if err := decide(); !errors.Is(err, errOutage) {
			t.Fatalf("first request of the outage: %v, want %v", err, errOutage)
		}
		before, _ := f.counts()
		if err := decide(); !errors.Is(err, store.ErrDown) || errors.Is(err, store.ErrUnknown) {
			t.Fatalf("during the outage: %v, want only %v", err, store.ErrDown)
		}
		if after, _ := f.counts(); after != before {
			t.Error("a request reached the store during the outage")
		}
		f.fail(nil)
		time.Sleep(2 * time.Second)
		if err := decide(); err != nil {
			t.Errorf("request 2 s after the outage: got %v, want success", err)
		}
	})
}

func TestCircuitBreaker_NoticesOutageWithoutRequests(t *testing.T) {
	testBreaker(t, func(t *testing.T, f *fakeStore, decide func() error) {
		f.fail(errOutage)
		time.Sleep(time.Minute)
		if err := decide(); !errors.Is(err, store.ErrDown) {
			t.Errorf("a minute into the outage: %v, want %v", err, store.ErrDown)
		}
	})
}

func TestCircuitBreaker_ProbesRarelyWhileMisconfigured(t *testing.T) {
	testBreaker(t, func(t *testing.T, f *fakeStore, decide func() error) {
		f.fail(storeerr.Permanent(errOutage))
		for range 600 {
			_ = decide() // requests must not cause probes
			time.Sleep(100 * time.Millisecond)
		}
		if _, pings := f.counts(); pings > 35 {
			t.Errorf("the breaker sent %d probes in a minute, want at most 35", pings)
		}

		f.fail(nil)
		time.Sleep(3 * time.Second)
		if err := decide(); err != nil {
			t.Errorf("request 3 s after the setting was fixed: got %v, want success", err)
		}
	})
}

func TestCircuitBreaker_IgnoresProjectSpecificErrors(t *testing.T) {
	for _, want := range []error{store.ErrCorrupt, store.ErrSlotMigrating, store.ErrFull, store.ErrIsolated} {
		testBreaker(t, func(t *testing.T, f *fakeStore, decide func() error) {
			_, before := f.counts()
			f.fail(want)
			for range 3 {
				if err := decide(); !errors.Is(err, want) {
					t.Fatalf("Decide: got error %v, want %v", err, want)
				}
			}
			synctest.Wait()
			if _, after := f.counts(); after != before {
				t.Error("the breaker probed the store after a project-specific error")
			}
		})
	}
}

func TestCircuitBreaker_ThrottlesFailureLogs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, log := &fakeStore{}, &testkit.Log{}
		b := failfast.NewCircuitBreaker(f, store.Options{Timeout: time.Second, Logger: slog.New(slog.NewTextHandler(log, nil))})
		defer b.Close() //nolint:errcheck // the fake's Close returns nil
		f.fail(store.ErrFull)
		for range 15 {
			_, _ = b.Decide(t.Context(), ratelimit.Charge{}, lockcore.Command{})
			time.Sleep(time.Second)
		}
		if log.Count("ERROR", "store is full") != 2 {
			t.Errorf("want 2 lines in 15 s:\n%s", log)
		}
	})
}

// splitStore is a partitioned store. Each project in parts has its own part, and all others share the embedded store.
type splitStore struct {
	fakeStore
	parts map[uuid.UUID]*fakeStore
}

func (s *splitStore) Part(project uuid.UUID) store.Store {
	return cmp.Or(s.parts[project], &s.fakeStore)
}

func TestCircuitBreaker_IsReadyIfItStartsWithOnePartDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		down := &fakeStore{}
		down.fail(errOutage)
		b := failfast.NewCircuitBreaker(&splitStore{parts: map[uuid.UUID]*fakeStore{uuid.Nil: down}}, breakerOptions)
		defer b.Close() //nolint:errcheck // the fake's Close returns nil
		synctest.Wait()
		if err := b.Ping(t.Context()); err != nil {
			t.Error(err)
		}
	})
}

func TestCircuitBreaker_PartsFailIndependently(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		other := uuid.New()
		s := &splitStore{parts: map[uuid.UUID]*fakeStore{uuid.Nil: {}, other: {}}}
		b := failfast.NewCircuitBreaker(s, breakerOptions)
		defer b.Close() //nolint:errcheck // the fake's Close returns nil
		decide := func(project uuid.UUID) error {
			_, err := b.Decide(t.Context(), ratelimit.Charge{Project: project}, lockcore.Command{})
			return err
		}
		s.parts[other].fail(errOutage)
		for range 3 {
			if err := decide(other); !errors.Is(err, store.ErrDown) {
				t.Errorf("request to the failed part: got %v, want %v", err, store.ErrDown)
			}
			if err := decide(uuid.Nil); err != nil {
				t.Errorf("request to the healthy part: got %v, want success", err)
			}
		}
		if !b.Down() || b.Ping(t.Context()) != nil {
			t.Error("with one part down, want Down to be true and Ping to succeed")
		}
		s.parts[uuid.Nil].fail(errOutage)
		s.fail(errOutage)
		if b.Ping(t.Context()) == nil {
			t.Error("Ping succeeded with all parts down, want an error")
		}
	})
}

func TestCircuitBreaker_ForgetsPartWithoutProjects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		old, current := &fakeStore{}, &fakeStore{}
		s := &splitStore{parts: map[uuid.UUID]*fakeStore{uuid.Nil: old}}
		b := failfast.NewCircuitBreaker(s, breakerOptions)
		defer b.Close() //nolint:errcheck // the fake's Close returns nil
		s.parts[uuid.Nil] = current
		old.fail(store.ErrGone)
		time.Sleep(time.Minute)
		_, before := old.counts()
		time.Sleep(time.Minute)
		_, after := old.counts()
		if _, pings := current.counts(); after != before || pings == 0 || b.Down() {
			t.Errorf("got %d new pings to the old part, %d to the current one, down=%v; want 0, at least 1, false", after-before, pings, b.Down())
		}
	})
}

func TestCircuitBreaker_WaitReturnsWhenOutageEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &fakeStore{}
		b := failfast.NewCircuitBreaker(f, breakerOptions)
		defer b.Close() //nolint:errcheck // the fake's Close returns nil
		if err := b.Wait(t.Context(), uuid.New()); err != nil {
			t.Fatalf("Wait while the store is up: got %v, want nil", err)
		}
		f.fail(errOutage)
		_, _ = b.Decide(t.Context(), ratelimit.Charge{}, lockcore.Command{})
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := b.Wait(ctx, uuid.Nil); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("Wait during the outage: got %v, want DeadlineExceeded", err)
		}
		time.AfterFunc(time.Minute, func() { f.fail(nil) })
		start := time.Now()
		if err := b.Wait(t.Context(), uuid.Nil); err != nil {
			t.Fatal(err)
		}
		if waited := time.Since(start); waited < time.Minute || waited > time.Minute+time.Second {
			t.Errorf("Wait took %v during a one-minute outage, want 60 to 61 s", waited)
		}
	})
}

// stuckStore responds to probes, but its Decide blocks until the caller gives up.
type stuckStore struct{ fakeStore }

func (*stuckStore) Decide(ctx context.Context, _ ratelimit.Charge, _ lockcore.Command) (store.Decision, error) {
	<-ctx.Done()
	return store.Decision{}, errOutage
}

func (s *stuckStore) Ping(ctx context.Context) error {
	time.Sleep(100 * time.Millisecond)
	return s.fakeStore.Ping(ctx)
}

func TestCircuitBreaker_StaysClosedWhenCallerGivesUpEarly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &stuckStore{}
		b := failfast.NewCircuitBreaker(s, breakerOptions)
		defer b.Close() //nolint:errcheck // the fake's Close returns nil
		canceled, cancel := context.WithCancel(t.Context())
		cancel()
		hurried, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		for _, ctx := range []context.Context{canceled, hurried} {
			if _, _ = b.Decide(ctx, ratelimit.Charge{}, lockcore.Command{}); b.Down() {
				t.Fatalf("the breaker opened after %q", ctx.Err())
			}
		}
		patient, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, _ = b.Decide(patient, ratelimit.Charge{}, lockcore.Command{}); !b.Down() {
			t.Error("the breaker stayed closed after the store's full timeout")
		}
	})
}

func TestCircuitBreaker_IsReadyRightAfterPartsChange(t *testing.T) {
	first := &fakeStore{}
	s := &splitStore{parts: map[uuid.UUID]*fakeStore{uuid.Nil: first}}
	b := failfast.NewCircuitBreaker(s, breakerOptions)
	defer b.Close() //nolint:errcheck // the fake's Close returns nil
	s.parts[uuid.Nil] = &fakeStore{}
	first.fail(store.ErrGone)
	if err := b.Ping(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestCircuitBreaker_ReportsFullStoreFor30SecondsAfterRefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &fakeStore{}
		b := failfast.NewCircuitBreaker(f, breakerOptions)
		defer b.Close() //nolint:errcheck // the fake's Close returns nil

		// Only the request is refused. All probes succeed.
		f.fail(store.ErrFull)
		_, _ = b.Decide(t.Context(), ratelimit.Charge{}, lockcore.Command{})
		f.fail(nil)

		time.Sleep(29 * time.Second)
		if err := b.Err(); !errors.Is(err, store.ErrFull) || b.Down() {
			t.Errorf("29 s after the refusal, Err is %v and Down is %v; want ErrFull and false", err, b.Down())
		}
		time.Sleep(time.Second)
		if err := b.Err(); err != nil {
			t.Errorf("30 s after the refusal, Err is %v, want nil", err)
		}
	})
}

// A gateway often starts before its store, so a wrong setting shows up only after "connection refused".
func TestCircuitBreaker_ReportsNewCauseOfOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, log := &fakeStore{err: errOutage}, &testkit.Log{}
		b := failfast.NewCircuitBreaker(f, store.Options{Timeout: time.Second, Logger: slog.New(slog.NewTextHandler(log, nil))})
		defer b.Close() //nolint:errcheck // the fake's Close returns nil
		waited := make(chan error, 1)
		go func() { waited <- b.Wait(t.Context(), uuid.Nil) }()

		wrongPassword := errors.New("wrong password")
		f.fail(wrongPassword)
		time.Sleep(time.Minute)
		if err := b.Err(); !errors.Is(err, wrongPassword) || log.Count("ERROR", "wrong password") != 1 {
			t.Errorf("the cause is %q, want %q and one line about it:\n%s", err, wrongPassword, log)
		}

		for _, timeout := range []error{
			context.DeadlineExceeded,
			&net.OpError{Op: "read", Err: os.ErrDeadlineExceeded},
			fmt.Errorf("%w: timed out", store.ErrUnknown),
			fmt.Errorf("%w: timed out in the queue", store.ErrNotApplied),
		} {
			f.fail(timeout)
			time.Sleep(time.Minute)
			if err := b.Err(); !errors.Is(err, wrongPassword) {
				t.Errorf("after %q: the cause is %q, want %q", timeout, err, wrongPassword)
			}
		}

		for port := range 60 {
			f.fail(&net.DNSError{Name: "redis", Err: fmt.Sprintf("read udp :%d: i/o timeout", port)})
			time.Sleep(time.Second)
		}
		if log.Count("lookup redis") != 1 {
			t.Errorf("want one line about an error whose port keeps changing:\n%s", log)
		}

		for _, timeout := range []string{"timed out", "timed out in the queue"} {
			f.fail(fmt.Errorf("%w: %s; check the standby", store.ErrNotApplied, timeout))
			time.Sleep(time.Minute)
		}
		if log.Count("check the standby") != 1 {
			t.Errorf("want one line about timeouts with the same advice:\n%s", log)
		}

		f.fail(nil)
		if err := <-waited; err != nil {
			t.Errorf("waiting for the end of the outage: %v", err)
		}
	})
}
