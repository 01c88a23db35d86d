package lockapi

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/ratelimit"
)

// addTries starts crowdSize slow tries (acquires that don't wait) and counts those that reach the store.
func (w *crowdTest) addTries() (sent *atomic.Int64) {
	sent = new(atomic.Int64)
	w.intercept(func(_ *ratelimit.Charge, command lockcore.Command) error {
		if command.Op == lockcore.Acquire && command.Poll.Gateway == 0 {
			sent.Add(1)
			time.Sleep(slowPoll)
		}
		return nil
	})
	for range crowdSize {
		w.acquire(uuid.New(), "")
	}
	return sent
}

func TestTries_ArePacedOnlyWhileTheLockHasWaiters(t *testing.T) {
	for prefer, want := range map[string]int64{"": crowdSize, "wait=50": triesPerPoll * testPollLimit} {
		testCrowd(t, func(t *testing.T, w *crowdTest) {
			w.acquire(uuid.New(), prefer)
			sent := w.addTries()
			if got := sent.Load(); got != want {
				t.Errorf("after an acquire with Prefer %q, %d tries are in flight, want %d", prefer, got, want)
			}

			time.Sleep(crowdDelay)
			w.queues.mu.Lock()
			defer w.queues.mu.Unlock()
			if got, left := sent.Load(), len(w.queues.tries); got != crowdSize || left > 0 {
				t.Errorf("in the end, %d tries were sent and %d are still tracked, want %d and none", got, left, crowdSize)
			}
		})
	}
}

func TestTries_AreCheckedAgainAfterADelay(t *testing.T) {
	token := uuid.New()
	for name, c := range map[string]struct {
		interrupt   func(*crowdTest, *requesttest.ClosableSocket)
		keyLifetime time.Duration
		status      int
	}{
		"release":     {func(w *crowdTest, _ *requesttest.ClosableSocket) { w.release(token) }, time.Hour, 409},
		"disconnect":  {func(_ *crowdTest, s *requesttest.ClosableSocket) { s.Closed.Store(true) }, time.Hour, 409},
		"expired key": {func(*crowdTest, *requesttest.ClosableSocket) {}, time.Second, 401},
	} {
		testCrowd(t, func(t *testing.T, w *crowdTest) {
			w.acquire(uuid.New(), "wait=50")
			sent := w.addTries()
			key, err := auth.Mint(requesttest.Secret, auth.Grant{Kind: auth.ServiceRole, Project: w.Project, ExpiresAt: time.Now().Add(c.keyLifetime), Permissions: []string{"*"}})
			if err != nil {
				t.Fatal(err)
			}
			w.Key = key

			socket := &requesttest.ClosableSocket{}
			delayed := w.send(requesttest.ClosableConn{Conn: requesttest.Pipe(), Socket: socket}, "POST", token, "")
			c.interrupt(w, socket)
			if got := <-delayed; got.status != c.status || sent.Load() != crowdSize {
				t.Errorf("%s: got %v after %d tries, want %d after only the crowd's %d", name, got, sent.Load(), c.status, crowdSize)
			}
		})
	}
}

func TestLocks_WorkWithoutQueues(t *testing.T) {
	testWaiting(t, func(t *testing.T, w *waitingTest) {
		w.locks.Queues = nil
		w.rebuildApp()

		for i := range 2 {
			owner := uuid.New()
			if got := <-w.acquire(owner, ""); got.status != 201 {
				t.Errorf("acquire %d got %v, want 201", i+1, got)
			}
			w.release(owner)
		}
	})
}
