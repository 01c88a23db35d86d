package lockapi

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/protocol/slots"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/middleware/internal/server"
	"github.com/project-locks/gateway/ratelimit"
)

// waitingTest runs the lock endpoints on a local store in a synctest bubble, where time passes only while all
// goroutines are blocked.
type waitingTest struct {
	*fixture
	queues     *Queues
	ttl        int    // TTL of new leases, in seconds
	path, body string // if set, these replace the default path (for lock "a") and body
	job        string // value of the job header, if any
	muted      bool   // true if the gateway isn't notified of releases
	store      recoveringStore
}

// recoveringStore refuses acquires until a given time.
type recoveringStore struct {
	store.Store
	until  time.Time
	before atomic.Pointer[func(*ratelimit.Charge, lockcore.Command) error] // see intercept
}

func (s *recoveringStore) Unwrap() store.Store { return s.Store }

func (s *recoveringStore) Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	if command.Op == lockcore.Acquire && time.Now().Before(s.until) {
		return store.Decision{}, store.ErrRecovering
	}
	if before := s.before.Load(); before != nil {
		if err := (*before)(&charge, command); err != nil {
			return store.Decision{}, err
		}
	}
	return s.Store.Decide(ctx, charge, command)
}

// lockResponse is the response to a lock request, with the time it took.
type lockResponse struct {
	after   time.Duration
	status  int
	body    map[string]any
	applied string // Preference-Applied
	retry   string // Retry-After
	quota   string // RateLimit

	position, location string
}

func testWaiting(t *testing.T, test func(t *testing.T, w *waitingTest)) { testWaitingOn(t, true, test) }

// testBothStores runs a test on a store with wait queues and on one without, such as a custom store.
func testBothStores(t *testing.T, test func(t *testing.T, w *waitingTest)) {
	t.Run("store with queues", func(t *testing.T) { testWaitingOn(t, true, test) })
	t.Run("store without queues", func(t *testing.T) { testWaitingOn(t, false, test) })
}

func testWaitingOn(t *testing.T, lines bool, test func(t *testing.T, w *waitingTest)) {
	newFixture(t, requesttest.Released).Acquire() // makes fasthttp start its permanent goroutine outside the bubble
	synctest.Test(t, func(t *testing.T) {
		w := &waitingTest{queues: NewQueues(100), ttl: 60}
		s, err := boltstore.At(filepath.Join(t.TempDir(), "locks.db"))(store.Options{
			Logger: slog.Default(),
			Released: func(project uuid.UUID, key string) {
				if !w.muted {
					w.queues.Released(project, key)
				}
			},
			Reserved: func(project uuid.UUID, key, waiter string) {
				if !w.muted {
					w.queues.Reserved(project, key, waiter)
				}
			},
		})
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close() //nolint:errcheck // only read from here on
		w.store.Store = s
		if !lines {
			w.store.Store = struct{ store.Store }{s}
		}
		w.fixture = newFixtureOn(t, &w.store, w.queues)
		w.App.Handler() // prepares the routes
		test(t, w)
	})
}

// rebuildApp applies changes to w.locks, which the routes hold by value.
func (w *waitingTest) rebuildApp() {
	w.App = server.NewApp(server.Observer{Requests: w.Requests}, nil)
	w.locks.AddRoutes(w.App)
	w.App.Handler()
}

// send starts a request, which waits if prefer is like "wait=10".
func (w *waitingTest) send(conn net.Conn, method string, token uuid.UUID, prefer string) <-chan lockResponse {
	c := &fasthttp.RequestCtx{}
	c.Init2(conn, nil, false)
	header := &c.Request.Header
	header.SetMethod(method)
	header.SetRequestURI(cmp.Or(w.path, "/locks/a/lease"))
	header.Set("Authorization", "Bearer "+w.Key)
	header.Set(protocol.HeaderLockToken, token.String())
	if prefer != "" {
		header.Set("Prefer", prefer)
	}
	if w.job != "" {
		header.Set(protocol.HeaderJob, w.job)
	}
	if method != "DELETE" {
		body := cmp.Or(w.body, fmt.Sprintf(`{"ttl_seconds": %d}`, w.ttl))
		header.SetContentLength(len(body))
		c.Request.SetBodyStream(strings.NewReader(body), len(body))
	}
	responses, start := make(chan lockResponse, 1), time.Now()
	go func() {
		w.App.Server().Handler(c)
		response := &c.Response
		a := lockResponse{
			after: time.Since(start), status: response.StatusCode(),
			applied: string(response.Header.Peek("Preference-Applied")), retry: string(response.Header.Peek("Retry-After")),
			quota:    string(response.Header.Peek("RateLimit")),
			position: string(response.Header.Peek(headerPosition)), location: string(response.Header.Peek("Location")),
		}
		_ = json.Unmarshal(response.Body(), &a.body) // some responses have no body
		responses <- a
	}()
	synctest.Wait()
	return responses
}

func (w *waitingTest) acquire(token uuid.UUID, prefer string) <-chan lockResponse {
	return w.send(requesttest.Pipe(), "POST", token, prefer)
}

func (w *waitingTest) release(token uuid.UUID) { <-w.send(requesttest.Pipe(), "DELETE", token, "") }

func (a lockResponse) String() string {
	return fmt.Sprintf("%d after %v, %v, %q", a.status, a.after, a.body, a.applied)
}

func TestWaiting_FirstComeFirstServed(t *testing.T) {
	testBothStores(t, func(t *testing.T, w *waitingTest) {
		owner := uuid.New()
		<-w.acquire(owner, "")
		var tokens []uuid.UUID
		var waiting []<-chan lockResponse
		for range 10 {
			tokens = append(tokens, uuid.New())
			waiting = append(waiting, w.acquire(tokens[len(tokens)-1], "wait=50"))
			time.Sleep(time.Second)
		}
		for i, responses := range waiting {
			w.release(owner)
			got := <-responses
			if got.status != 201 || got.after != time.Duration(10-i)*time.Second || got.applied != "wait=50" {
				t.Errorf("waiter %d: got %v, want 201 after %ds with wait=50", i, got, 10-i)
			}
			owner = tokens[i]
		}
	})
}

func TestWaiting_LockTokenKeepsItsPlaceWithoutStoreQueues(t *testing.T) {
	for pause, want := range map[time.Duration]int{0: 201, keepLocalTicket: 409} {
		testWaitingOn(t, false, func(t *testing.T, w *waitingTest) {
			owner, early := uuid.New(), uuid.New()
			<-w.acquire(owner, "")
			first := w.acquire(early, "wait=25")
			late := w.acquire(uuid.New(), "wait=50")
			<-first
			time.Sleep(pause)
			again := w.acquire(early, "wait=25")
			w.release(owner)
			if got, other := <-again, <-late; got.status != want {
				t.Errorf("waiter returning after %v: got %v, want %d (the later waiter got %v)", pause, got, want, other)
			}
		})
	}
}

func TestWaiting_ReleaseGivesUpThePlace(t *testing.T) {
	testBothStores(t, func(t *testing.T, w *waitingTest) {
		owner, early := uuid.New(), uuid.New()
		<-w.acquire(owner, "")
		first := w.acquire(early, "wait=25")
		late := w.acquire(uuid.New(), "wait=50")
		w.release(early)
		<-first

		again := w.acquire(early, "wait=25")
		w.release(owner)
		if again, late := <-again, <-late; again.status != 409 || late.status != 201 {
			t.Errorf("waiting again after a release: got %v, and the later client got %v; want 409 and 201", again, late)
		}
	})
}

func TestWaiting_RepeatedRequestGetsTheSameLeaseImmediately(t *testing.T) {
	testBothStores(t, func(t *testing.T, w *waitingTest) {
		owner, token := uuid.New(), uuid.New()
		<-w.acquire(owner, "")
		first, other, repeated := w.acquire(token, "wait=25"), w.acquire(uuid.New(), "wait=25"), w.acquire(token, "wait=25")
		w.release(owner)
		if won, got := <-first, <-repeated; got.status != 201 || got.after != 0 || got.body["fencing_token"] != won.body["fencing_token"] {
			t.Errorf("the first request got %v and the repeated one %v; want an immediate 201 with the same fencing token", won, got)
		}
		<-other
	})
}

func TestWaiting_RepeatedRequestTakesOverThePlace(t *testing.T) {
	testBothStores(t, func(t *testing.T, w *waitingTest) {
		owner, token := uuid.New(), uuid.New()
		<-w.acquire(owner, "")
		conn := requesttest.ClosableConn{Conn: requesttest.Pipe(), Socket: &requesttest.ClosableSocket{}}
		first := w.send(conn, "POST", token, "wait=5")
		other := w.acquire(uuid.New(), "wait=5")
		repeated := w.acquire(token, "wait=5")

		conn.Socket.Closed.Store(true)
		left := <-first
		synctest.Wait()
		w.release(owner)
		if got := <-repeated; got.status != 201 || got.after != left.after {
			t.Errorf("the repeated request got %v, want 201 at the release after %v", got, left.after)
		}
		<-other
	})
}

func TestWaiting_NewcomerDoesNotOvertakeTheOldestWaiter(t *testing.T) {
	testBothStores(t, func(t *testing.T, w *waitingTest) {
		owner := uuid.New()
		<-w.acquire(owner, "")
		oldest := w.acquire(uuid.New(), "wait=5")
		w.muted = true
		w.release(owner)

		newcomer := <-w.acquire(uuid.New(), "wait=5")
		if got := <-oldest; got.status != 201 || newcomer.status != 409 {
			t.Errorf("the oldest request got %v and the newcomer %v, want 201 and 409", got, newcomer)
		}
	})
}

func TestWaiting_ContinuesDuringStoreRecovery(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		w.store.until = time.Now().Add(3 * time.Second)
		short, long := w.acquire(uuid.New(), "wait=1"), w.acquire(uuid.New(), "wait=25")
		if got := <-short; got.status != 503 || got.after != time.Second {
			t.Errorf("wait shorter than the recovery: got %v, want 503 after 1s", got)
		}
		if got := <-long; got.status != 201 || got.after != 3*time.Second || !strings.Contains(got.quota, "r=599") {
			t.Errorf("wait longer than the recovery: got %v with RateLimit %s, want 201 after 3s with r=599", got, got.quota)
		}
	})
}

func TestWaiting_DisconnectOrShutdownEndsWaitDuringRecovery(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		w.store.until = time.Now().Add(3 * time.Second)
		conn := requesttest.ClosableConn{Conn: requesttest.Pipe(), Socket: &requesttest.ClosableSocket{}}
		leaving := w.send(conn, "POST", uuid.New(), "wait=5")
		staying := w.acquire(uuid.New(), "wait=5")

		conn.Socket.Closed.Store(true)
		if got := <-leaving; got.status != 503 || got.after != recoveryPause {
			t.Errorf("a client that has disconnected got %v, want 503 after %v", got, recoveryPause)
		}

		w.queues.Close()
		if got := <-staying; got.status != 503 || got.after != recoveryPause {
			t.Errorf("at the shutdown, another client got %v, want 503 after %v", got, recoveryPause)
		}
	})
}

// silentLines is a store that sends no notifications, like PostgreSQL behind PgBouncer.
type silentLines struct{ backend.Backend }

func (silentLines) Notified() bool { return false }

func TestWaiting_PollsMoreOftenWithoutNotifications(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := waiter{locks: Locks{Lines: silentLines{}}}
		lease := lockcore.Result{Verdict: lockcore.LockHeld, ExpiresAt: time.Now().Add(time.Hour)}

		for _, step := range []struct {
			name  string
			token int64
			want  time.Duration
		}{
			{"a new lease", 1, minFallbackInterval},
			{"the same lease, a minute later", 1, maxFallbackInterval},
			{"the next lease", 2, minFallbackInterval},
		} {
			lease.FencingToken = step.token
			w.recordDecision(store.Decision{At: time.Now(), Lease: lease}, queuePosition{oldest: true})
			if got := time.Until(w.due); got != step.want {
				t.Errorf("%s: the next poll is in %v, want %v", step.name, got, step.want)
			}
			time.Sleep(time.Minute)
		}

		w.recordDecision(store.Decision{At: time.Now(), Lease: lockcore.Result{Verdict: lockcore.LockHeld}}, queuePosition{oldest: true})
		if got := time.Until(w.due); got <= 0 {
			t.Errorf("a free lock that was refused: the next poll is in %v, want a pause", got)
		}
	})
}

func TestWaiting_AppliesOnlyToQueuedAcquires(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		owner := uuid.New()
		if got := <-w.acquire(owner, "wait=5"); got.status != 201 || got.position != "" {
			t.Errorf("a free lock: got %v and the position %q, want 201 without one", got, got.position)
		}
		if got := <-w.send(requesttest.Pipe(), "PATCH", owner, "wait=5"); got.status != 200 || got.applied != "" {
			t.Errorf("a renewal got %v, want 200 without Preference-Applied", got)
		}

		_, limit := w.queues.Stats()
		for range limit {
			w.queues.join(w.Project, slots.RangeOf("b", 0), "")
		}
		if got := <-w.acquire(uuid.New(), "wait=5"); got.status != 409 || got.after != 0 {
			t.Errorf("with full queues, an acquire got %v, want 409 immediately", got)
		}
	})
}

func TestWaiting_StatusTimingAndHeaders(t *testing.T) {
	for name, c := range map[string]struct {
		prefer  string
		during  func(w *waitingTest, owner uuid.UUID) // runs one second into the wait
		status  int
		after   time.Duration
		applied string
		retry   string
	}{
		"maximum wait":          {"wait=500", nil, 409, 55 * time.Second, "wait=55", "6"},
		"wait times out":        {`respond-async, Wait="10"; x=y`, nil, 409, 10 * time.Second, "wait=10", "51"},
		"zero wait":             {"wait=0", nil, 409, 0, "", "61"},
		"invalid wait":          {"wait=soon", nil, 409, 0, "", "61"},
		"shutdown":              {"wait=50", func(w *waitingTest, _ uuid.UUID) { w.queues.Close() }, 409, time.Second, "wait=50", "1"},
		"lease expires":         {"wait=50", func(w *waitingTest, owner uuid.UUID) { w.ttl = 5; <-w.acquire(owner, "") }, 201, 7 * time.Second, "wait=50", ""},
		"lock is released":      {"wait=50", func(w *waitingTest, owner uuid.UUID) { w.release(owner) }, 201, time.Second, "wait=50", ""},
		"the release is missed": {"wait=50", func(w *waitingTest, owner uuid.UUID) { w.muted = true; w.release(owner) }, 201, 2 * heartbeat, "wait=50", ""},
	} {
		t.Run(name, func(t *testing.T) {
			testWaiting(t, func(t *testing.T, w *waitingTest) {
				owner := uuid.New()
				<-w.acquire(owner, "")
				responses := w.acquire(uuid.New(), c.prefer)
				if c.during != nil {
					time.Sleep(time.Second)
					c.during(w, owner)
				}
				if got := <-responses; got.status != c.status || got.after != c.after || got.applied != c.applied || got.retry != c.retry {
					t.Errorf("waiting acquire: got %v, Retry-After %q; want %d after %v, %q, Retry-After %q",
						got, got.retry, c.status, c.after, c.applied, c.retry)
				}
			})
		})
	}
}

func TestWaiting_IsSkippedDuringShutdown(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		<-w.acquire(uuid.New(), "")
		w.queues.Close()
		if got := <-w.acquire(uuid.New(), "wait=50"); got.status != 409 || got.after != 0 || got.retry != "1" {
			t.Errorf("acquire during a shutdown: got %v with Retry-After %s, want 409 immediately with Retry-After 1", got, got.retry)
		}
	})
}

func TestWaiting_IsSkippedWhenTheListenerIsFull(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		for _, want := range []int{201, 409} {
			if got := <-w.send(requesttest.ConnAtCapacity(), "POST", uuid.New(), "wait=10"); got.status != want || got.after != 0 || got.applied != "" {
				t.Errorf("an acquire that fills the listener got %v, want %d immediately", got, want)
			}
		}
	})
}

func TestWaiting_QuotaIsUpToDate(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		<-w.acquire(uuid.New(), "")
		if got := <-w.acquire(uuid.New(), "wait=10"); !strings.HasSuffix(got.quota, ";t=50") {
			t.Errorf("10 seconds after the start of a minute, RateLimit is %s, want t=50", got.quota)
		}
		if got := <-w.acquire(uuid.New(), "wait=55"); got.quota != `"locks";r=600;t=59` {
			t.Errorf("1 second after the start of the next minute, RateLimit is %s, want r=600 and t=59", got.quota)
		}
	})
}

func TestWaiting_CurrentOwnerSkipsTheQueue(t *testing.T) {
	testBothStores(t, func(t *testing.T, w *waitingTest) {
		owner := uuid.New()
		<-w.acquire(owner, "wait=50")
		others := w.acquire(uuid.New(), "wait=50")
		if again := <-w.acquire(owner, "wait=50"); again.status != 201 || again.after != 0 {
			t.Errorf("owner's repeated acquire: got %v, want 201 immediately", again)
		}
		w.release(owner)
		if got := <-others; got.status != 201 {
			t.Errorf("next waiter after the release: got %v, want 201", got)
		}
	})
}

func TestWaiting_DisconnectedClientLosesItsPlace(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		<-w.acquire(uuid.New(), "")
		first := w.acquire(uuid.New(), "wait=50")
		conn := requesttest.ClosableConn{Conn: requesttest.Pipe(), Socket: &requesttest.ClosableSocket{}}
		second := w.send(conn, "POST", uuid.New(), "wait=50")
		time.Sleep(5 * time.Second)
		conn.Socket.Closed.Store(true)
		if got := <-second; got.status != 409 || got.after != 6*time.Second {
			t.Errorf("client that disconnected after 5s: got %v, want 409 after 6s", got)
		}
		if got := <-first; got.after != 50*time.Second {
			t.Errorf("client ahead of it in the queue: got %v, want a response after 50s", got)
		}
	})
}

func TestWaiting_ReleaseEndsAWaitThatOverflowedTheQueue(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		const places = 256
		w.queues.shares.Limit = 2 * places
		<-w.acquire(uuid.New(), "")
		for range places {
			w.acquire(uuid.New(), "wait=50")
		}

		token := uuid.New()
		last := w.acquire(token, "wait=50")
		w.release(token)
		if got := <-last; got.status != 409 || got.body["error"] != textWaitEnded || got.after > 0 {
			t.Errorf("wait after its release: got %v, want an immediate 409 with %q", got, textWaitEnded)
		}
		w.queues.Close()
	})
}

func TestWaiting_EndsWhenTheKeyExpires(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		<-w.acquire(uuid.New(), "")
		var err error
		w.Key, err = auth.Mint(requesttest.Secret, auth.Grant{Kind: auth.ServiceRole, Project: w.Project, ExpiresAt: time.Now().Add(5 * time.Second), Permissions: []string{"*"}})
		if err != nil {
			t.Fatal(err)
		}
		if got := <-w.acquire(uuid.New(), "wait=50"); got.status != 401 || got.after != 7*heartbeat {
			t.Errorf("wait with a key that expires after 5s: got %v, want 401 after %v", got, 7*heartbeat)
		}
	})
}

func TestQueues_LimitEachProjectsShare(t *testing.T) {
	q, project := NewQueues(4), uuid.New()
	for range 3 {
		if q.join(project, slots.RangeOf("a", 0), "") == nil {
			t.Fatal("one of the project's first three requests was refused, want all three queued")
		}
	}
	if q.join(project, slots.RangeOf("b", 0), "") != nil {
		t.Error("the project's fourth request was queued, want the last place kept for other projects")
	}
	if q.join(uuid.New(), slots.RangeOf("a", 0), "") == nil {
		t.Error("another project's request was refused, want it queued")
	}
}

func TestQueues_TrackOnlyRequestsThatAreStillWaiting(t *testing.T) {
	q := NewQueues(100)
	two := q.join(uuid.Max, slots.RangeOf("a", 2), "first")
	three := q.join(uuid.Max, slots.RangeOf("a", 3), "second")
	for key, want := range map[string]int{"a.slot-2": 2, "a.slot-3": 1, "b": 0} {
		if got := q.Waiting(uuid.Max, key); got != want {
			t.Errorf("%d requests wait for %s, want %d", got, key, want)
		}
	}

	two.leave()
	if got := len(three.line.byWaiter); got != 1 {
		t.Errorf("after one of two has left, the queue has %d waiters, want 1", got)
	}

	three.leave()
	if len(q.lines) > 0 {
		t.Errorf("after both have left, there are %d queues, want none", len(q.lines))
	}
}

func TestQueues_WakeOnlyARequestThatBecomesTheOldest(t *testing.T) {
	for name, c := range map[string]struct {
		change func(entries []*queueEntry) // their tickets are 10, 20 and 30
		woken  []int
	}{
		"the oldest leaves":         {func(s []*queueEntry) { s[0].leave() }, []int{1}},
		"another leaves":            {func(s []*queueEntry) { s[1].leave() }, nil},
		"the oldest moves back":     {func(s []*queueEntry) { s[0].setTicket(25) }, []int{1}},
		"the oldest stays in front": {func(s []*queueEntry) { s[0].setTicket(15) }, nil},
		"another moves back":        {func(s []*queueEntry) { s[1].setTicket(35) }, nil},
	} {
		q := NewQueues(100)
		entries := make([]*queueEntry, 3)
		for i := range entries {
			entries[i] = q.join(uuid.Max, slots.RangeOf("a", 0), uuid.NewString())
			entries[i].setTicket(int64(10 * (i + 1)))
		}

		c.change(entries)
		for i, e := range entries {
			if got, want := len(e.wake) > 0, slices.Contains(c.woken, i); got != want {
				t.Errorf("%s: request %d is woken: %t, want %t", name, i, got, want)
			}
		}
	}
}
