package lockapi

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/protocol/slots"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/ratelimit"
)

const (
	testPollLimit = 2
	crowdSize     = 40
	slowPoll      = 300 * time.Millisecond
	crowdDelay    = crowdSize / testPollLimit * slowPoll // time for each member of a crowd to poll once
)

// limitedLines is a store with a low poll limit.
type limitedLines struct{ backend.Backend }

func (limitedLines) PollLimit() int { return testPollLimit }

// crowdTest has a held lock whose store takes slowPoll for each poll.
type crowdTest struct {
	*waitingTest
	owner uuid.UUID

	mu             sync.Mutex
	inFlight, peak int
	polls          map[uuid.UUID]int // number of polls of each lock token
}

func testCrowd(t *testing.T, test func(t *testing.T, w *crowdTest)) {
	testWaiting(t, func(t *testing.T, waiting *waitingTest) {
		w := &crowdTest{waitingTest: waiting, owner: uuid.New(), polls: map[uuid.UUID]int{}}
		w.locks.Lines = limitedLines{w.locks.Lines}
		w.rebuildApp()
		w.intercept(w.slowDown)

		<-w.acquire(w.owner, "")
		test(t, w)
		w.queues.Close()
		time.Sleep(maxLeaveDelay + 2*slowPoll)
		if left, _ := w.queues.Stats(); left > 0 {
			t.Errorf("%d requests hold up the shutdown, want none", left)
		}
		time.Sleep(crowdDelay)
	})
}

func (w *crowdTest) slowDown(_ *ratelimit.Charge, command lockcore.Command) error {
	if command.Poll.Gateway == 0 {
		return nil
	}
	w.mu.Lock()
	w.polls[command.Owner]++
	w.inFlight++
	w.peak = max(w.peak, w.inFlight)
	w.mu.Unlock()

	time.Sleep(slowPoll)

	w.mu.Lock()
	defer w.mu.Unlock()
	w.inFlight--
	return nil
}

func (w *crowdTest) pollsOf(token uuid.UUID) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.polls[token]
}

// addCrowd starts crowdSize waiting requests, and returns a function that disconnects them.
func (w *crowdTest) addCrowd() (disconnect func()) {
	socket := &requesttest.ClosableSocket{}
	for range crowdSize {
		w.send(requesttest.ClosableConn{Conn: requesttest.Pipe(), Socket: socket}, "POST", uuid.New(), "wait=20")
	}
	return func() { socket.Closed.Store(true) }
}

func TestCrowd_StaysWithinThePollLimit(t *testing.T) {
	for _, ending := range []string{"timeout", "disconnect", "shutdown"} {
		t.Run(ending, func(t *testing.T) {
			testCrowd(t, func(t *testing.T, w *crowdTest) {
				disconnect := w.addCrowd()
				time.Sleep(2 * crowdDelay)
				switch ending {
				case "disconnect":
					disconnect()
				case "shutdown":
					w.queues.Close()
				}
				time.Sleep(20 * time.Second)

				w.mu.Lock()
				defer w.mu.Unlock()
				if want := testPollLimit + 1; w.peak != want {
					t.Errorf("%d concurrent polls, want %d including the oldest request's", w.peak, want)
				}
			})
		})
	}
}

func TestCrowd_DoesNotDelayHandovers(t *testing.T) {
	testCrowd(t, func(t *testing.T, w *crowdTest) {
		// The oldest request is exempt anyway, so hand over two slots.
		w.body = `{"ttl_seconds": 60, "slots": 2}`
		holders := map[string]uuid.UUID{}
		for range 2 {
			token := uuid.New()
			holders[(<-w.acquire(token, "")).location] = token
		}
		front := []<-chan lockResponse{w.acquire(uuid.New(), "wait=50"), w.acquire(uuid.New(), "wait=50")}
		const headStart = slowPoll + time.Millisecond
		time.Sleep(headStart)
		w.addCrowd()

		for path, token := range holders {
			w.path = path
			w.release(token)
		}
		for i, responses := range front {
			if got := <-responses; got.status != 201 || got.after != headStart+slowPoll {
				t.Errorf("waiter %d got %v, want 201 after %v", i, got, headStart+slowPoll)
			}
		}
	})
}

func TestCrowd_DoesNotDelayHeartbeats(t *testing.T) {
	testCrowd(t, func(t *testing.T, w *crowdTest) {
		oldest := uuid.New()
		w.acquire(oldest, "wait=50")
		time.Sleep(time.Millisecond)
		w.addCrowd()

		time.Sleep(3 * (slowPoll + heartbeat))
		if got := w.pollsOf(oldest); got != 4 {
			t.Errorf("the oldest request sent %d polls, want its first one and 3 heartbeats", got)
		}
	})
}

func TestCrowd_ReturningWaiterOvertakesNewcomers(t *testing.T) {
	testCrowd(t, func(t *testing.T, w *crowdTest) {
		token := uuid.New()
		w.acquire(uuid.New(), "wait=50")
		time.Sleep(time.Millisecond)
		first := w.acquire(token, "wait=1")
		w.addCrowd()

		const longest = time.Second + 2*slowPoll
		for i, got := range []lockResponse{<-first, <-w.acquire(token, "wait=1")} {
			if got.position != "2" || got.after > longest {
				t.Errorf("request %d got position %q after %v, want 2 within %v", i, got.position, got.after, longest)
			}
		}
	})
}

func TestCrowd_DelayedAcquireEndsWithoutPolling(t *testing.T) {
	token := uuid.New()
	for name, c := range map[string]struct {
		interrupt func(*crowdTest, *requesttest.ClosableSocket)
		text      string
		longest   time.Duration
	}{
		"release":    {func(w *crowdTest, _ *requesttest.ClosableSocket) { w.release(token) }, textWaitEnded, 0},
		"shutdown":   {func(w *crowdTest, _ *requesttest.ClosableSocket) { w.queues.Close() }, textStopping, 0},
		"disconnect": {func(_ *crowdTest, s *requesttest.ClosableSocket) { s.Closed.Store(true) }, textDisconnected, crowdDelay + slowPoll},
	} {
		t.Run(name, func(t *testing.T) {
			testCrowd(t, func(t *testing.T, w *crowdTest) {
				w.addCrowd()
				socket := &requesttest.ClosableSocket{}
				delayed := w.send(requesttest.ClosableConn{Conn: requesttest.Pipe(), Socket: socket}, "POST", token, "wait=50")
				c.interrupt(w, socket)

				got := <-delayed
				if got.status != 409 || got.body["error"] != c.text || got.after > c.longest {
					t.Errorf("delayed acquire: got %v, want 409 within %v: %s", got, c.longest, c.text)
				}
				if polls := w.pollsOf(token); polls != 0 || got.retry != "1" || got.quota == "" {
					t.Errorf("%d polls, Retry-After %q, RateLimit %q; want no polls, 1 and a quota", polls, got.retry, got.quota)
				}
			})
		})
	}
}

func TestCrowd_StoreFailureReachesAllWaitersPromptly(t *testing.T) {
	for _, prefer := range []string{"", "wait=50"} {
		testCrowd(t, func(t *testing.T, w *crowdTest) {
			w.acquire(uuid.New(), "wait=50")
			w.intercept(func(*ratelimit.Charge, lockcore.Command) error {
				time.Sleep(slowPoll)
				return store.ErrIsolated
			})
			for range crowdSize {
				w.acquire(uuid.New(), prefer)
			}

			if got := <-w.acquire(uuid.New(), prefer); got.status != 503 || got.after > 2*slowPoll {
				t.Errorf("with Prefer %q, the last client got %v, want 503 within %v", prefer, got, 2*slowPoll)
			}
		})
	}
}

func TestCrowd_ReleaseDoesNotCancelUnrelatedAcquires(t *testing.T) {
	testCrowd(t, func(t *testing.T, w *crowdTest) {
		token := uuid.New()
		w.addCrowd()
		w.release(token) // before the acquire
		delayed := w.acquire(token, "wait=1")
		w.release(uuid.New())
		w.queues.cancel(uuid.New(), "a", protocol.Fingerprint(token))
		w.path = "/locks/b/lease"
		w.release(token)

		if got := <-delayed; got.position == "" {
			t.Errorf("acquire after unrelated releases: got %v, want a position in the queue", got)
		}
	})
}

func TestCrowd_KeyIsCheckedAgainAfterADelay(t *testing.T) {
	testCrowd(t, func(t *testing.T, w *crowdTest) {
		w.addCrowd()
		key, err := auth.Mint(requesttest.Secret, auth.Grant{Kind: auth.ServiceRole, Project: w.Project, ExpiresAt: time.Now().Add(time.Second), Permissions: []string{"*"}})
		if err != nil {
			t.Fatal(err)
		}
		w.Key = key

		token := uuid.New()
		if got := <-w.acquire(token, "wait=50"); got.status != 401 || w.pollsOf(token) != 0 {
			t.Errorf("a key that expired during the delay got %v after %d polls, want 401 and no polls", got, w.pollsOf(token))
		}
	})
}

func TestCrowd_DelayCountsAsWaitTimeAndEndsOnHostShutdown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, hostStopping := NewQueues(10), make(chan struct{})
		q.join(uuid.Max, slots.RangeOf("a", 0), "oldest")
		e := q.join(uuid.Max, slots.RangeOf("a", 0), "delayed")
		w := waiter{locks: Locks{Queues: q}, record: &request.Record{HostStopping: hostStopping}, entry: e}

		time.AfterFunc(time.Second, func() { close(hostStopping) })
		end, ok := w.delay(e.line.polls.request(pollNew, 0), w.isStopping)
		end()
		if ok || w.record.Waited != time.Second {
			t.Errorf("delay returned %t after waiting %v, want false after 1s", ok, w.record.Waited)
		}
	})
}

func TestPollGate_RotatesBetweenPollKinds(t *testing.T) {
	var gate pollGate
	running := gate.request(pollNew, 1)
	var permits []*pollPermit
	for _, kind := range []pollKind{pollNew, pollNew, pollNew, pollRepeated, pollRepeated, pollReturning} {
		permits = append(permits, gate.request(kind, 1))
	}
	permits[1].release()

	for turn, want := range []int{5, 3, 0, 4, 2} {
		running.release()
		running = permits[want]
		if !running.isGranted() || gate.inFlight != 1 {
			t.Fatalf("turn %d: permit %d granted: %t, with %d in flight; want true and 1", turn, want, running.isGranted(), gate.inFlight)
		}
	}
}
