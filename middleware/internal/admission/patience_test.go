package admission

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http/httptest"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/storage/failfast"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/transport/socket"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/ratelimit"
)

// brokenStore fails with err until a given time. If err is ErrUnknown, each call blocks until that
// time, for at most a second.
type brokenStore struct {
	until time.Time
	err   error

	mu     sync.Mutex
	limits []int64 // the limit of each charge received
}

func (s *brokenStore) Decide(_ context.Context, charge ratelimit.Charge, _ lockcore.Command) (store.Decision, error) {
	s.mu.Lock()
	s.limits = append(s.limits, charge.Limit)
	s.mu.Unlock()
	return store.Decision{Quota: ratelimit.Result{Admitted: true, Limit: charge.Limit}}, s.Ping(context.Background())
}

func (s *brokenStore) Ping(context.Context) error {
	if errors.Is(s.err, store.ErrUnknown) {
		time.Sleep(min(time.Second, time.Until(s.until)))
	}
	if !time.Now().Before(s.until) {
		return nil
	}
	return s.err
}

func (*brokenStore) Close() error { return nil }

const patienceLimit = 600 // the quota's limit in these tests

// decideOn sends a command that has just arrived on conn, which may be nil. Each preference is a Prefer header.
func decideOn(conn net.Conn, a *Admission, command lockcore.Command, preferences ...string) (store.Decision, error) {
	c := &fasthttp.RequestCtx{}
	c.Init2(conn, nil, false)
	for _, preference := range preferences {
		c.Request.Header.Add("Prefer", preference)
	}
	request.SetRecord(c, &request.Record{Event: audit.Event{Time: time.Now()}, Context: context.Background()})
	return a.decide(c, ratelimit.Charge{Limit: patienceLimit}, command)
}

func TestPatience_HoldersWaitForTheStore(t *testing.T) {
	const second, forever = time.Second, time.Hour
	down := fmt.Errorf("%w: refused", store.ErrNotApplied)
	frozen := fmt.Errorf("%w: timed out", store.ErrUnknown)
	renew := func(ttl time.Duration) lockcore.Command { return lockcore.Command{Op: lockcore.Renew, TTL: ttl} }
	release := lockcore.Command{Op: lockcore.Release}
	for name, c := range map[string]struct {
		command lockcore.Command
		err     error
		outage  time.Duration
		want    error
		after   time.Duration // when the response comes, within 100 ms
		last    int64         // limit of the last charge, or 0 if that attempt wasn't counted
	}{
		"renew, store down":                   {renew(30 * second), down, 5 * second, nil, 5 * second, patienceLimit},
		"renew, store frozen":                 {renew(30 * second), frozen, 5 * second, nil, 5 * second, 0},
		"renew, store down for long":          {renew(60 * second), down, forever, store.ErrNotApplied, 10 * second, patienceLimit},
		"renew, short lease":                  {renew(15 * second), down, forever, store.ErrNotApplied, 5 * second, patienceLimit},
		"renew, store frozen for long":        {renew(30 * second), frozen, forever, store.ErrUnknown, 10 * second, patienceLimit},
		"renew, slot migrating":               {renew(30 * second), store.ErrSlotMigrating, 700 * time.Millisecond, nil, 700 * time.Millisecond, patienceLimit},
		"renew, corrupt record":               {renew(30 * second), store.ErrCorrupt, second, store.ErrCorrupt, 0, patienceLimit},
		"release, store down":                 {release, down, 3 * second, nil, 3 * second, patienceLimit},
		"release, store down for long":        {release, down, forever, store.ErrNotApplied, 5 * second, patienceLimit},
		"release that may have been applied":  {release, frozen, 3 * second, store.ErrUnknown, second, patienceLimit},
		"acquire":                             {lockcore.Command{Op: lockcore.Acquire, TTL: 30 * second}, down, second, store.ErrNotApplied, 0, patienceLimit},
		"read":                                {lockcore.Command{Op: lockcore.Read}, down, second, store.ErrNotApplied, 0, patienceLimit},
		"force release":                       {lockcore.Command{Op: lockcore.ForceRelease}, down, second, store.ErrNotApplied, 0, patienceLimit},
		"invalid request, or a forwarded one": {lockcore.Command{Op: lockcore.NoOp}, down, second, store.ErrNotApplied, 0, patienceLimit},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &brokenStore{err: c.err}
				breaker := failfast.NewCircuitBreaker(s, store.Options{Timeout: time.Second, Logger: slog.Default()})
				defer breaker.Close() //nolint:errcheck // the fake's Close returns nil
				synctest.Wait()
				start := time.Now()
				s.until = start.Add(c.outage)
				d, err := decideOn(nil, &Admission{Store: breaker, StoreTimeout: time.Second, Patience: NewPatience(breaker.Wait, 1)}, c.command)
				if !errors.Is(err, c.want) || err == nil && d.Quota.Limit != patienceLimit {
					t.Errorf("got decision %+v and error %v, want error %v", d, err, c.want)
				}
				if took := time.Since(start); took < c.after || took > c.after+100*time.Millisecond {
					t.Errorf("the response took %v, want %v", took, c.after)
				}
				if last := s.limits[len(s.limits)-1]; last != c.last {
					t.Errorf("the last attempt had the limit %d, want %d", last, c.last)
				}
				if len(s.limits) > 6 {
					t.Errorf("the store was called %d times, want at most 6", len(s.limits))
				}
			})
		})
	}
}

// silentStore refuses the first calls, and then doesn't respond.
type silentStore struct {
	store.Store
	refusals int
}

func (s *silentStore) Decide(ctx context.Context, _ ratelimit.Charge, _ lockcore.Command) (store.Decision, error) {
	if s.refusals--; s.refusals >= 0 {
		return store.Decision{}, store.ErrRecovering
	}
	<-ctx.Done()
	return store.Decision{}, store.ErrUnknown
}

func TestPatience_DeadlineCutsOffPausesAndAttempts(t *testing.T) {
	release, renew := lockcore.Command{Op: lockcore.Release}, lockcore.Command{Op: lockcore.Renew, TTL: 6 * time.Second}
	for _, c := range []struct {
		command  lockcore.Command
		refusals int
		want     time.Duration
	}{{release, 100, 5 * time.Second}, {release, 8, 5 * time.Second}, {renew, 100, 2 * time.Second}, {renew, 5, 2 * time.Second}} {
		synctest.Test(t, func(t *testing.T) {
			available := func(context.Context, uuid.UUID) error { return nil }
			a := &Admission{Store: &silentStore{refusals: c.refusals}, StoreTimeout: 2 * time.Second, Patience: NewPatience(available, 1)}
			start := time.Now()
			if _, err := decideOn(nil, a, c.command); err == nil || time.Since(start) != c.want {
				t.Errorf("%v, refused %d times: error %v after %v, want %v", c.command.Op, c.refusals, err, time.Since(start), c.want)
			}
		})
	}
}

func TestPatience_PreferHeaderCanOnlyShortenARenewalsWait(t *testing.T) {
	renew := lockcore.Command{Op: lockcore.Renew, TTL: 15 * time.Second}
	for _, c := range []struct {
		command lockcore.Command
		prefer  string
		want    time.Duration
	}{
		{renew, "wait=0", 0},
		{renew, `respond-async, Wait = "0"`, 0},
		{renew, "wait=2", 2 * time.Second},
		{renew, "wait=25", 5 * time.Second},
		{renew, "wait=99999999999", 5 * time.Second},
		{renew, "wait=-1", 5 * time.Second},
		{renew, "wait=0.5", 5 * time.Second},
		{renew, "wait", 5 * time.Second},
		{renew, "respond-async", 5 * time.Second},
		{lockcore.Command{Op: lockcore.Release}, "wait=0", ReleasePatience},
	} {
		synctest.Test(t, func(t *testing.T) {
			available := func(context.Context, uuid.UUID) error { return nil }
			a := &Admission{Store: &silentStore{refusals: 100}, StoreTimeout: time.Second, Patience: NewPatience(available, 1)}

			start := time.Now()
			_, err := decideOn(nil, a, c.command, c.prefer)
			if took := time.Since(start); !errors.Is(err, store.ErrNotApplied) || took != c.want {
				t.Errorf("%v with Prefer: %s got %v after %v, want the store's refusal after %v", c.command.Op, c.prefer, err, took, c.want)
			}
		})
	}
}

func TestPatience_CapacityIsLimitedAndSharedBetweenProjects(t *testing.T) {
	p, greedy, modest := NewPatience(nil, 8), uuid.New(), uuid.New()
	enter := func(project uuid.UUID) (entered int) {
		for p.enter(project) {
			entered++
		}
		return entered
	}
	if a, b := enter(greedy), enter(modest); a != 6 || b < 1 || a+b > 8 {
		t.Errorf("of 8 places, the first project got %d and the second %d; want 6, and 1 or 2", a, b)
	}
	p.leave(greedy)
	if !p.enter(modest) {
		t.Error("entering after a place was freed: got a refusal, want success")
	}
}

func TestPatience_FailsImmediatelyAtCapacity(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		s := &brokenStore{err: store.ErrNotApplied, until: start.Add(time.Second)}
		full := NewPatience(nil, 0)
		_, err := decideOn(nil, &Admission{Store: s, StoreTimeout: time.Second, Patience: full}, lockcore.Command{Op: lockcore.Release})
		if !errors.Is(err, store.ErrNotApplied) || time.Since(start) > 0 {
			t.Errorf("release with Patience at capacity: got error %v after %v, want ErrNotApplied immediately", err, time.Since(start))
		}
	})
}

// connect returns both ends of a connection.
func connect(t *testing.T) (client, server net.Conn) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close() //nolint:errcheck // nothing to lose
	if client, err = (&net.Dialer{}).DialContext(t.Context(), "tcp", listener.Addr().String()); err != nil {
		t.Fatal(err)
	}
	if server, err = listener.Accept(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = client.Close(), server.Close() })
	return client, server
}

func TestHasDisconnected_ClientThatClosesOnlyTLS(t *testing.T) {
	certificates := httptest.NewTLSServer(nil)
	defer certificates.Close()
	client, server := connect(t)
	encrypted, conn := tls.Client(client, &tls.Config{InsecureSkipVerify: true}), tls.Server(server, certificates.TLS) //nolint:gosec // a test certificate
	connected := make(chan error, 1)
	go func() { connected <- encrypted.HandshakeContext(t.Context()) }()
	if err := errors.Join(conn.HandshakeContext(t.Context()), <-connected); err != nil {
		t.Fatal(err)
	}
	c := &fasthttp.RequestCtx{}
	c.Init2(conn, nil, false)
	if HasDisconnected(c) {
		t.Error("hasDisconnected on an open connection: got true, want false")
	}
	if err := encrypted.CloseWrite(); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the client has disconnected", func() bool { return HasDisconnected(c) })
}

// A release is retried even if its client has disconnected.
func TestPatience_RenewalIsNotRetriedAfterClientDisconnects(t *testing.T) {
	client, conn := connect(t)
	for _, c := range []struct {
		left bool
		op   lockcore.Op
		want error
	}{
		{false, lockcore.Renew, nil},
		{true, lockcore.Renew, store.ErrNotApplied},
		{true, lockcore.Release, nil},
	} {
		if c.left {
			_ = client.Close()
			testkit.Eventually(t, "the client has disconnected", func() bool { return socket.PeerClosed(conn) })
		}
		attempts := 0
		s := &requesttest.Stub{Reply: func() (store.Decision, error) {
			if attempts++; attempts == 1 {
				return store.Decision{}, store.ErrNotApplied
			}
			return store.Decision{}, nil
		}}
		recovered := func(context.Context, uuid.UUID) error { return nil }
		a := &Admission{Store: s, StoreTimeout: time.Minute, Patience: NewPatience(recovered, 1)}
		if _, err := decideOn(conn, a, lockcore.Command{Op: c.op, TTL: time.Minute}); !errors.Is(err, c.want) {
			t.Errorf("%v, client disconnected: %v: got error %v, want %v", c.op, c.left, err, c.want)
		}
	}
}

func TestJob_StoreOutageDoesNotShiftTheReportedEndTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		s := &requesttest.Stub{Reply: func() (store.Decision, error) {
			if time.Since(start) < 3*time.Second {
				return store.Decision{}, store.ErrNotApplied
			}
			return store.Decision{}, nil
		}}
		available := func(context.Context, uuid.UUID) error { return nil }
		a := &Admission{Store: s, StoreTimeout: time.Second, Patience: NewPatience(available, 1)}
		report := lockcore.Command{Op: lockcore.Release, Job: lockcore.Job{Marked: true, Period: time.Hour, Ago: time.Second}}
		if _, err := decideOn(nil, a, report); err != nil {
			t.Fatal(err)
		}
		if got, want := s.Commands[len(s.Commands)-1].Job.Ago, time.Second+time.Since(start); got != want {
			t.Errorf("the store was told that the run ended %v ago, want %v", got, want)
		}
	})
}
