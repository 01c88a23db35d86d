package lockapi

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/ratelimit"
)

// intercept installs a hook that runs before each store command. If the hook returns an error, the command doesn't reach the store.
func (w *waitingTest) intercept(before func(*ratelimit.Charge, lockcore.Command) error) {
	w.store.before.Store(&before)
}

// disconnecting starts a waiting request, and returns a function that closes its connection.
func (w *waitingTest) disconnecting() (disconnect func()) {
	conn := requesttest.ClosableConn{Conn: requesttest.Pipe(), Socket: &requesttest.ClosableSocket{}}
	w.send(conn, "POST", uuid.New(), "wait=50")
	return func() { conn.Socket.Closed.Store(true) }
}

func TestQueue_ReportsPositionAndKeepsItBetweenRequests(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		owner, first, second := uuid.New(), uuid.New(), uuid.New()
		<-w.acquire(owner, "")
		front, short, behind := w.acquire(first, "wait=50"), w.acquire(second, "wait=1"), w.acquire(uuid.New(), "wait=50")
		if got := <-short; got.position != "2" || got.body["available_at"] == nil {
			t.Errorf("second waiter's timeout: got position %q in %v, want 2 and available_at", got.position, got)
		}
		time.Sleep(30 * time.Second)
		again := w.acquire(second, "wait=10")
		w.release(owner)
		<-front
		w.release(first)
		if got := <-again; got.status != 201 || got.after != 0 {
			t.Errorf("second waiter, returning after a pause: got %v, want 201 immediately", got)
		}
		<-behind
	})
}

func TestQueue_HandoverTakesThreeStoreCalls(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		tokens := []uuid.UUID{uuid.New(), uuid.New(), uuid.New()}
		<-w.acquire(tokens[0], "")
		waiting := []<-chan lockResponse{w.acquire(tokens[1], "wait=5"), w.acquire(tokens[2], "wait=5")}
		var decisions atomic.Int64
		w.intercept(func(*ratelimit.Charge, lockcore.Command) error { decisions.Add(1); return nil })
		for turn := range 30 {
			w.release(tokens[turn%3])
			<-waiting[0]
			waiting = append(waiting[1:], w.acquire(tokens[turn%3], "wait=5"))
		}
		if decisions.Load() != 90 {
			t.Errorf("30 handovers took %d decisions, want 90", decisions.Load())
		}
		time.Sleep(5 * time.Second)
	})
}

func TestQueue_SkipsDisconnectedClients(t *testing.T) {
	for name, c := range map[string]struct {
		storeIsTold bool
		longest     time.Duration
	}{"immediately": {true, 0}, "soon, if the store isn't told": {false, lockcore.Grace}} {
		t.Run(name, func(t *testing.T) {
			testWaiting(t, func(t *testing.T, w *waitingTest) {
				owner := uuid.New()
				<-w.acquire(owner, "")
				var disconnects []func()
				for range 40 {
					disconnects = append(disconnects, w.disconnecting())
				}
				last := w.acquire(uuid.New(), "wait=50")
				w.intercept(func(_ *ratelimit.Charge, command lockcore.Command) error {
					if leaves := command.Op == lockcore.Release && command.Poll.Gateway != 0; leaves && !c.storeIsTold {
						return store.ErrNotApplied
					}
					return nil
				})
				for _, disconnect := range disconnects {
					disconnect()
				}
				w.release(owner)
				if got := <-last; got.status != 201 || got.after > c.longest {
					t.Errorf("waiter behind the disconnected clients: got %v, want 201 within %v", got, c.longest)
				}
			})
		})
	}
}

// A load balancer may keep a connection open after its client has disconnected.
func TestQueue_ReleaseByAWaiterEndsItsWaitImmediately(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		owner, first, quitter := uuid.New(), uuid.New(), uuid.New()
		<-w.acquire(owner, "")
		front, hidden, behind := w.acquire(first, "wait=50"), w.acquire(quitter, "wait=50"), w.acquire(uuid.New(), "wait=50")

		if got := <-w.send(requesttest.Pipe(), "DELETE", quitter, ""); got.body["code"] != protocol.CodeOwnershipLost {
			t.Errorf("release by a waiter: got %v, want code %s", got, protocol.CodeOwnershipLost)
		}
		if got := <-hidden; got.body["code"] != protocol.CodeLockHeld || got.after != 0 || got.retry != "1" {
			t.Errorf("request that was still waiting: got %v with Retry-After %s, want lock_held immediately with Retry-After 1", got, got.retry)
		}

		w.release(owner)
		<-front
		w.release(first)
		if got := <-behind; got.status != 201 || got.after != 0 {
			t.Errorf("waiter behind the canceled request: got %v, want 201 immediately", got)
		}
	})
}

func TestQueue_ClientDisconnectsBeforeItsRequestIsRead(t *testing.T) {
	testBothStores(t, func(t *testing.T, w *waitingTest) {
		conn := requesttest.ClosableConn{Conn: requesttest.Pipe(), Socket: &requesttest.ClosableSocket{}}
		conn.Socket.Closed.Store(true)
		if got := <-w.send(conn, "POST", uuid.New(), "wait=50"); got.status != 409 || !strings.Contains(got.quota, "r=599") {
			t.Errorf("waiting acquire: got %v with RateLimit %s, want 409 with r=599", got, got.quota)
		}
		if got := <-w.send(conn, "POST", uuid.New(), ""); got.status != 201 {
			t.Errorf("acquire that doesn't wait: got %v, want 201", got)
		}
	})
}

func TestQueue_StaleEntriesWithAnotherSlotCountExpireTogether(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		w.body = `{"ttl_seconds": 60, "slots": 3}`
		holders := []uuid.UUID{uuid.New(), uuid.New(), uuid.New()}
		for _, holder := range holders {
			<-w.acquire(holder, "")
		}
		w.body = `{"ttl_seconds": 60, "slots": 2}`
		var failing []<-chan lockResponse
		for range 10 {
			failing = append(failing, w.acquire(uuid.New(), "wait=50"))
		}

		w.intercept(func(_ *ratelimit.Charge, command lockcore.Command) error {
			if command.Slots == 2 {
				return store.ErrNotApplied
			}
			return nil
		})
		for _, responses := range failing {
			<-responses
		}

		w.body = `{"ttl_seconds": 60, "slots": 3}`
		last := w.acquire(uuid.New(), "wait=50")
		w.path = "/locks/a.slot-1/lease"
		w.release(holders[0])
		if got := <-last; got.status != 201 || got.after > 2*time.Second {
			t.Errorf("waiter behind ten stale queue entries: got %v, want 201 within 2s", got)
		}
	})
}

// A request with no reply from the store yet may still be first in the queue, from its lock token's previous poll. Until
// that is known, no other request may claim to be the oldest.
func TestQueue_KeepsEarlierEntriesWhileANewRequestIsPending(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		slow := uuid.New()
		<-w.acquire(uuid.New(), "")
		oldest := w.acquire(uuid.New(), "wait=2")
		var dropsStale []bool
		w.intercept(func(_ *ratelimit.Charge, command lockcore.Command) error {
			if command.Owner == slow {
				time.Sleep(time.Second)
				return errors.New("too slow")
			}
			dropsStale = append(dropsStale, command.Poll.Oldest)
			return nil
		})
		<-w.acquire(slow, "wait=2")
		<-oldest
		if got := fmt.Sprint(dropsStale); got != "[false true true]" {
			t.Errorf("Poll.Oldest in the oldest request's polls: got %s, want [false true true]", got)
		}
	})
}

func TestQueue_IsRebuiltInOrderAfterStoreLosesData(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		<-w.acquire(uuid.New(), "")
		var waiting []<-chan lockResponse
		for i := range 5 {
			waiting = append(waiting, w.acquire(uuid.New(), fmt.Sprint("wait=", 10-i)))
		}
		emptied := uuid.New() // to the requests, another project looks like a store that has lost everything
		w.intercept(func(charge *ratelimit.Charge, _ lockcore.Command) error { charge.Project = emptied; return nil })
		<-w.acquire(uuid.New(), "")
		time.Sleep(heartbeat)
		synctest.Wait()
		if got := <-w.acquire(uuid.New(), "wait=1"); got.position != "6" {
			t.Errorf("new waiter: got position %q, want 6", got.position)
		}
		for i, responses := range waiting {
			if got := <-responses; got.position != fmt.Sprint(i+1) {
				t.Errorf("waiter %d: got position %q, want %d", i, got.position, i+1)
			}
		}
	})
}

func TestQueue_PollAfterALongWaitDoesNotCountAgainstQuota(t *testing.T) {
	for wait, remaining := range map[int]int{20: 598, 19: 597} {
		testWaiting(t, func(t *testing.T, w *waitingTest) {
			token := uuid.New()
			<-w.acquire(uuid.New(), "")
			<-w.acquire(token, fmt.Sprint("wait=", wait))
			if got := <-w.acquire(token, "wait=1"); !strings.Contains(got.quota, fmt.Sprint("r=", remaining)) {
				t.Errorf("after a wait of %d s, RateLimit is %s, want r=%d", wait, got.quota, remaining)
			}
		})
	}
}

// A request without a place in the queue hears of a release only if a poll has flagged the lease with lockcore.First.
func TestQueue_OldestWaiterFlagsTheLeaseOnceItHasATicket(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		<-w.acquire(uuid.New(), "")
		var flags []bool
		w.intercept(func(_ *ratelimit.Charge, command lockcore.Command) error {
			flags = append(flags, command.Waiting == lockcore.First)
			return nil
		})

		<-w.acquire(uuid.New(), "wait=1")
		if got, want := fmt.Sprint(flags), "[false true true]"; got != want {
			t.Errorf("whether each poll flagged the lease: got %s, want %s", got, want)
		}
	})
}

// The store treats a Poll.Left of 0 as the request's last poll, and the Redis script can't parse a negative time.
func TestQueue_PollsReportTheRemainingTime(t *testing.T) {
	for delay, want := range map[time.Duration]string{
		time.Second - heartbeat - time.Microsecond: "[1s 1ms 0s]",
		time.Second + 5*time.Millisecond:           "[1s 0s]",
	} {
		testWaiting(t, func(t *testing.T, w *waitingTest) {
			w.locks.StoreTimeout = time.Minute
			<-w.acquire(uuid.New(), "")

			var left []time.Duration
			w.intercept(func(_ *ratelimit.Charge, command lockcore.Command) error {
				left = append(left, command.Poll.Left)
				if len(left) == 1 {
					time.Sleep(delay)
				}
				return nil
			})

			if got := <-w.acquire(uuid.New(), "wait=1"); got.status != 409 || fmt.Sprint(left) != want {
				t.Errorf("if the first poll takes %v: got %v after polls with %v left, want 409 after %s", delay, got, left, want)
			}
		})
	}
}

func TestSlots_ValidatesRequests(t *testing.T) {
	long := strings.Repeat("k", protocol.MaxKey-len(".slot-9"))
	testBothStores(t, func(t *testing.T, w *waitingTest) {
		for _, c := range []struct{ method, key, slots, location, errorResponse string }{
			{method: "POST", key: "build", slots: "3", location: "/locks/build.slot-1/lease"},
			{method: "POST", key: long, slots: "9", location: "/locks/" + long + ".slot-1/lease"},
			{method: "POST", key: long, slots: "10", errorResponse: "at most 120 characters"},
			{method: "POST", key: "build", slots: "0", errorResponse: "from 1 to 100"},
			{method: "POST", key: "build", slots: "101", errorResponse: "from 1 to 100"},
			{method: "POST", key: "build", slots: "1.5", errorResponse: "plain integer"},
			{method: "PATCH", key: "build", slots: "3", errorResponse: "only when acquiring"},
		} {
			if w.locks.Lines == nil && c.errorResponse == "" {
				c.location, c.errorResponse = "", "doesn't support the 'slots' field"
			}
			w.path, w.body = "/locks/"+c.key+"/lease", `{"ttl_seconds": 30, "slots": `+c.slots+`}`
			got := <-w.send(requesttest.Pipe(), c.method, uuid.New(), "")
			refused := got.status == 400 && strings.Contains(fmt.Sprint(got.body["error"]), c.errorResponse)
			if got.location != c.location || refused != (c.errorResponse != "") {
				t.Errorf("%s with %s slots: got %v with Location %q, want Location %q and error %q", c.method, c.slots, got, got.location, c.location, c.errorResponse)
			}
		}
	})
}
