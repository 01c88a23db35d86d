package gateway_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
	"github.com/project-locks/gateway/ratelimit"
)

func doNothing(context.Context, *locks.Lease) error { return nil }

func inBackground(f func() error) <-chan error {
	result := make(chan error, 1)
	go func() { result <- f() }()
	return result
}

// heldWork is work that runs until the test finishes it, even if it's canceled.
type heldWork struct {
	started  chan context.Context
	finished chan struct{}
}

func newHeldWork() heldWork { return heldWork{make(chan context.Context, 1), make(chan struct{})} }

func (w heldWork) run(ctx context.Context, _ *locks.Lease) error {
	w.started <- ctx
	<-w.finished
	return nil
}

func lockOf(t *testing.T, client *locks.Client, key string) locks.Lock {
	t.Helper()
	lock, err := client.Get(t.Context(), key)
	must(t, err)
	return lock
}

// startWaiter returns once a call has joined the queue of a lock that is already held.
func startWaiter(ctx context.Context, t *testing.T, client *locks.Client, key string) <-chan error {
	t.Helper()
	result := inBackground(func() error { return client.WithLock(ctx, key, doNothing) })
	testkit.Eventually(t, "a call waits for "+key, func() bool { return lockOf(t, client, key).Waiting == 1 })
	return result
}

func holdForAnHour(t *testing.T, client *locks.Client, key string) locks.Detached {
	t.Helper()
	lease, err := client.AcquireDetached(t.Context(), key, locks.TTL(time.Hour))
	must(t, err)
	return lease
}

func TestLocks_AreTheLocksOfTheEndpoints(t *testing.T) {
	t.Parallel()
	s, app := newSite(t, "unlisted_projects: allow"), newApp(fiber.Config{})
	lease, err := s.Locks(s.Project).Acquire(t.Context(), "cart:7") // before the app listens
	must(t, err)

	s.Protect(app)
	s.url = serveApp(t, app)
	remote := locks.New(s.url, s.Key(auth.Grant{}))
	if got := lockOf(t, remote, "cart:7"); !got.Held || got.FencingToken != lease.FencingToken {
		t.Errorf("over HTTP: got %+v, want the lease with the fencing token %d", got, lease.FencingToken)
	}
	if got := lockOf(t, s.Locks(uuid.New()), "cart:7"); got.Held {
		t.Errorf("in another project: got %+v, want a free lock", got)
	}

	waiter := startWaiter(t.Context(), t, remote, "cart:7")
	must(t, lease.Release(t.Context()))
	must(t, testkit.Receive(t, waiter, "the waiter to get the lock"))

	var first audit.Event
	testkit.Eventually(t, "the acquire is audited", func() bool { return s.audit.Count("\n") > 0 })
	must(t, json.NewDecoder(strings.NewReader(s.audit.String())).Decode(&first))
	if first.KeyID != "in-process" || first.Client != "0.0.0.0" || first.Status != http.StatusCreated {
		t.Errorf("got the audit event %+v, want a 201 for the key in-process at 0.0.0.0", first)
	}
}

func TestLocks_FollowThePolicy(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		policy string
		want   int // 0 if the lock is granted
	}{
		"suspended":   {"projects: {PROJECT: {suspended: true}}\nunlisted_projects: allow", http.StatusForbidden},
		"unlisted":    {"unlisted_projects: deny", http.StatusForbidden},
		"blocked_ips": {"blocked_ips: [0.0.0.0/1]\nunlisted_projects: allow", 0},
		"allowed_ips": {"projects: {PROJECT: {allowed_ips: [192.0.2.1]}}\nunlisted_projects: allow", 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, test.policy)
			err := s.Locks(s.Project).WithLock(t.Context(), "job", doNothing)
			refusal, isRefused := errors.AsType[*locks.Error](err)
			if (test.want == 0 && err != nil) || (test.want != 0 && (!isRefused || refusal.Status != test.want)) {
				t.Errorf("got %v, want the refusal %d (0 for none)", err, test.want)
			}
		})
	}
}

func TestLocks_RefuseTheNilProjectAndOtherEndpoints(t *testing.T) {
	t.Parallel()
	s := newSite(t, "unlisted_projects: allow")
	if err := s.Locks(uuid.Nil).WithLock(t.Context(), "job", doNothing); err == nil || !strings.Contains(err.Error(), "nil UUID") {
		t.Errorf("the nil project: got %v, want an error that names it", err)
	}

	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://in-process/registry/projects", nil)
	must(t, err)
	if _, err := s.Locks(s.Project).HTTPClient.Do(request); err == nil || !strings.Contains(err.Error(), "only its own endpoints") {
		t.Errorf("GET /registry/projects: got %v, want it refused", err)
	}
}

func TestLocks_UsedUpQuotaRefusesAcquiresButNoRelease(t *testing.T) {
	t.Parallel()
	s := newSite(t, "projects: {PROJECT: {locks_per_minute: 1}}\nunlisted_projects: allow")
	client := s.Locks(s.Project)
	lease, err := client.Acquire(t.Context(), "job")
	must(t, err)

	testkit.Eventually(t, "the quota refuses an acquire", func() bool {
		refusal, ok := errors.AsType[*locks.Error](client.WithLock(t.Context(), "other", doNothing, locks.Wait(0)))
		return ok && refusal.Code == "lock_rate_limited"
	})
	must(t, lease.Release(t.Context()))

	must(t, s.Close())
	if got := s.audit.Count(`"operation":"release","`); got == 0 {
		t.Fatalf("got no release in the audit log: %s", s.audit)
	}
	for line := range strings.Lines(s.audit.String()) {
		if strings.Contains(line, `"operation":"release"`) && !strings.Contains(line, `"status":204`) {
			t.Errorf("got %s, want every release to succeed", line)
		}
	}
}

func TestLocks_CanceledWaiterLeavesTheQueue(t *testing.T) {
	t.Parallel()
	s := newSite(t, "unlisted_projects: allow")
	client := s.Locks(s.Project)
	holder := holdForAnHour(t, client, "job")

	ctx, cancel := context.WithCancel(t.Context())
	waiter := startWaiter(ctx, t, client, "job")
	cancel()
	if err := testkit.Receive(t, waiter, "the wait to end"); !errors.Is(err, context.Canceled) {
		t.Errorf("the waiter: got %v, want context.Canceled", err)
	}

	must(t, client.ReleaseDetached(t.Context(), holder))
	must(t, client.WithLock(t.Context(), "job", doNothing, locks.Wait(0)))
}

// frozenStore doesn't respond until it's thawed.
type frozenStore struct {
	store.Store
	thawed chan struct{}
}

func (s frozenStore) Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	<-s.thawed
	return s.Store.Decide(ctx, charge, command)
}

func TestLocks_WaitEndsWhileTheStoreIsFrozen(t *testing.T) {
	t.Parallel()
	thawed := make(chan struct{})
	defer close(thawed)
	s := newSiteWith(t, "unlisted_projects: allow", gateway.Config{Store: func(options store.Options) (store.Store, error) {
		opened, err := boltstore.At(filepath.Join(t.TempDir(), "locks.db"))(options)
		return frozenStore{opened, thawed}, err
	}})

	result := inBackground(func() error { return s.Locks(s.Project).WithLock(t.Context(), "job", doNothing, locks.Wait(0)) })
	if err := testkit.Receive(t, result, "WithLock with Wait(0) to return"); err == nil || !strings.Contains(err.Error(), "timed out") {
		t.Errorf("WithLock with Wait(0): got %v, want a timeout", err)
	}
}

// callerStore records whether each acquire and release reaches it on the goroutine of the client's caller.
type callerStore struct {
	store.Store
	onCaller *sync.Map // maps each lockcore.Op to a bool
}

func (s callerStore) Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	if command.Key == "job" {
		s.onCaller.Store(command.Op, bytes.Contains(debug.Stack(), []byte("testing.tRunner")))
	}
	return s.Store.Decide(ctx, charge, command)
}

// A goroutine per request would keep every time limit too, but it takes about 15% more CPU time.
func TestLocks_UsesTheCallersGoroutineIfTheStoreTimesOutFirst(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		setting                  string
		option                   locks.Option
		cancels                  bool // whether the context is done before the release
		wantAcquire, wantRelease bool
	}{
		"defaults":           {option: locks.TTL(30 * time.Second), wantAcquire: true, wantRelease: true},
		"short TTL":          {option: locks.TTL(9 * time.Second), wantAcquire: true},
		"canceled context":   {option: locks.Wait(time.Minute), cancels: true, wantAcquire: true},
		"long store timeout": {option: locks.Wait(0), setting: "GATEWAY_STORE_TIMEOUT=8s", wantRelease: true},
		"strict audit log":   {option: locks.Wait(time.Minute), setting: "GATEWAY_AUDIT_STRICT=true"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var onCaller sync.Map
			s := newSiteWith(t, "unlisted_projects: allow", gateway.Config{
				Env: []string{cmp.Or(c.setting, "GATEWAY_STORE_TIMEOUT=2s")},
				Store: func(options store.Options) (store.Store, error) {
					opened, err := boltstore.At(filepath.Join(t.TempDir(), "locks.db"))(options)
					return callerStore{opened, &onCaller}, err
				},
			})

			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			lease, err := s.Locks(s.Project).Acquire(ctx, "job", c.option)
			must(t, err)
			if c.cancels {
				cancel()
			}
			must(t, lease.Release(ctx))

			for op, want := range map[lockcore.Op]bool{lockcore.Acquire: c.wantAcquire, lockcore.Release: c.wantRelease} {
				if got, _ := onCaller.Load(op); got != want {
					t.Errorf("%v on the caller's goroutine: got %v, want %t", op, got, want)
				}
			}
		})
	}
}

func TestLocks_WaitOutlastsServe(t *testing.T) {
	t.Parallel()
	s := newSite(t, "unlisted_projects: allow")
	client := s.Locks(s.Project)
	holder := holdForAnHour(t, client, "job")

	ctx, stop := context.WithCancel(t.Context())
	stop()
	must(t, s.Serve(ctx, listen(t), listen(t)))

	waiter := startWaiter(t.Context(), t, client, "job")
	must(t, client.ReleaseDetached(t.Context(), holder))
	must(t, testkit.Receive(t, waiter, "the waiter to get the lock"))

	must(t, s.Close())
	if got := s.audit.Count(`"lock_held"`); got != 1 {
		t.Errorf("got %d refusals, want only the first attempt's, followed by one wait: %s", got, s.audit)
	}
}

func TestClose_EndsWaitsButServesTheHandlersThatAreRunning(t *testing.T) {
	t.Parallel()
	s, app := restartable(t, "GATEWAY_SHUTDOWN_TIMEOUT=2m")(), newApp(fiber.Config{})
	s.Protect(app)
	client := s.Locks(s.Project)
	holdForAnHour(t, client, "busy")
	waiter := startWaiter(t.Context(), t, client, "busy")
	finish := startSlowRequest(t, s, app)

	closed := inBackground(s.Close)
	if err := testkit.Receive(t, waiter, "the wait to end"); !errors.Is(err, locks.ErrClosed) {
		t.Errorf("the waiter: got %v, want ErrClosed", err)
	}
	if err := client.WithLock(t.Context(), "free", doNothing); err != nil {
		t.Errorf("a free lock while a handler is running: got %v, want nil", err)
	}

	finish()
	must(t, testkit.Receive(t, closed, "Close to return"))
	if err := client.WithLock(t.Context(), "free", doNothing); !errors.Is(err, locks.ErrClosed) {
		t.Errorf("a free lock after Close: got %v, want ErrClosed", err)
	}
	if _, err := client.Get(t.Context(), "free"); !errors.Is(err, locks.ErrClosed) {
		t.Errorf("Get after Close: got %v, want ErrClosed", err)
	}
}

func TestClose_LetsAJobFinishAndWaitForAnotherLock(t *testing.T) {
	t.Parallel()
	start := restartable(t, "GATEWAY_SHUTDOWN_TIMEOUT=2m")
	s, app := start(), newApp(fiber.Config{})
	s.Protect(app)
	app.Get("/", func(c *fiber.Ctx) error { return c.Send(make([]byte, 32<<20)) })
	s.url = serveApp(t, app)
	s.open("GET /", s.Key(auth.Grant{}), nil) // a stalled download, which must not cut the job short

	client := s.Locks(s.Project)
	holder := holdForAnHour(t, client, "cart")
	job := inBackground(func() error {
		_, err := client.Once(context.Background(), "job", time.Hour, func(ctx context.Context, _ *locks.Lease) error {
			return client.WithLock(ctx, "cart", doNothing)
		})
		return err
	})
	testkit.Eventually(t, "the job waits for its second lock", func() bool { return lockOf(t, client, "cart").Waiting == 1 })

	stopped := inBackground(func() error { return app.ShutdownWithTimeout(time.Millisecond) })
	testkit.Eventually(t, "new calls are refused", func() bool {
		return errors.Is(client.WithLock(t.Context(), "free", doNothing), locks.ErrClosed)
	})
	must(t, client.ReleaseDetached(t.Context(), holder))
	must(t, testkit.Receive(t, job, "the job to finish"))
	if err := testkit.Receive(t, stopped, "the app to stop"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("ShutdownWithTimeout: got %v, want a timeout because of the download", err)
	}

	run, err := start().Locks(s.Project).Once(t.Context(), "job", time.Hour, doNothing, locks.Wait(0))
	if err != nil || run.Ran {
		t.Errorf("the job after a restart: got %+v and %v, want it skipped", run, err)
	}
}

func TestClose_CancelsOverdueWorkAndReleasesOnlyWhatReturned(t *testing.T) {
	t.Parallel()
	start := restartable(t, "GATEWAY_SHUTDOWN_TIMEOUT=100ms")
	s := start()
	client := s.Locks(s.Project)

	stuck := newHeldWork()
	stuckResult := inBackground(func() error { return client.WithLock(t.Context(), "stuck", stuck.run, locks.TTL(time.Hour)) })
	stuckCtx := testkit.Receive(t, stuck.started, "the work to start")
	obedient, err := client.Acquire(t.Context(), "obedient", locks.TTL(time.Hour))
	must(t, err)
	context.AfterFunc(obedient.Context(), func() { _ = obedient.Release(context.Background()) })

	must(t, s.Close())
	if cause := context.Cause(stuckCtx); !errors.Is(cause, locks.ErrClosed) {
		t.Errorf("the work's context: got the cause %v, want ErrClosed", cause)
	}
	if got := s.log.Count("still running: stuck"); got != 1 {
		t.Errorf("got %d warnings about the lock that stays held, want 1: %s", got, s.log)
	}
	if got := s.audit.Count(`"operation":"release"`); got != 1 {
		t.Errorf("got %d releases in the audit log, want 1: %s", got, s.audit)
	}

	next := start().Locks(s.Project)
	if !lockOf(t, next, "stuck").Held || lockOf(t, next, "obedient").Held {
		t.Error("after a restart, want only the lock of the running work to be held")
	}
	close(stuck.finished)
	must(t, testkit.Receive(t, stuckResult, "the work to return"))
}

func TestClose_CancelsAHandlersWorkOnceTheAppsTimeoutIsOver(t *testing.T) {
	t.Parallel()
	start := restartable(t, "GATEWAY_SHUTDOWN_TIMEOUT=10m")
	s, app := start(), newApp(fiber.Config{})
	s.Protect(app)
	app.Get("/", func(c *fiber.Ctx) error {
		return s.Locks(s.Project).WithLock(c.UserContext(), "cart", func(ctx context.Context, _ *locks.Lease) error {
			<-ctx.Done()
			return c.SendString(context.Cause(ctx).Error())
		}, locks.TTL(time.Hour))
	})
	s.url = serveApp(t, app)

	response := make(chan string, 1)
	go func() { response <- s.want(http.StatusOK, "GET /", s.Key(auth.Grant{})) }()
	testkit.Eventually(t, "the handler holds its lock", func() bool { return lockOf(t, s.Locks(s.Project), "cart").Held })

	stopped := inBackground(func() error { return app.ShutdownWithTimeout(time.Millisecond) })
	if got := testkit.Receive(t, response, "the handler to be canceled"); got != locks.ErrClosed.Error() {
		t.Errorf("the work's context: got the cause %q, want ErrClosed", got)
	}
	if err := testkit.Receive(t, stopped, "the app to stop"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("ShutdownWithTimeout: got %v, want a timeout", err)
	}
	if lockOf(t, start().Locks(s.Project), "cart").Held {
		t.Error("the handler's lock is still held after a restart, want it released")
	}
}
