package console

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/ratelimit"
)

// fixedClock reads the queue at a fixed time so that waiters don't expire, however long the test takes.
type fixedClock struct {
	backend.Backend
	now time.Time
}

func (c fixedClock) Waiters(ctx context.Context, lock backend.LockID, _ time.Time) ([]backend.Waiter, error) {
	return c.Backend.Waiters(ctx, lock, c.now)
}

// joinQueue adds a waiter to the lock's queue. The waiter's fingerprint is digit repeated 16 times.
func (f *fixture) joinQueue(key string, slots int, digit string) {
	f.t.Helper()
	d, err := f.store.Store.Decide(f.t.Context(), ratelimit.Charge{Project: f.project, Limit: 1e6}, lockcore.Command{
		Op: lockcore.Acquire, Key: key, Slots: slots, Owner: uuid.New(), TTL: time.Hour, Waiter: strings.Repeat(digit, 16),
		Poll: lockcore.Poll{Gateway: 1, Left: time.Minute},
	})
	if err != nil {
		f.t.Fatal(err)
	}
	f.console.Backend = fixedClock{backend.Of(f.store.Store), d.At}
}

func (f *fixture) logAcquire(key, digit, name, code string) {
	f.t.Helper()
	status := 201
	if code != "" {
		status = 409
	}
	f.log(audit.Event{
		RequestID: uuid.NewString(), Time: time.Now(), CredentialKind: "service_role", Operation: "acquire", LockKey: key,
		Owner: strings.Repeat(digit, 16), Requester: name, FencingToken: 1, Status: status, Code: code,
	})
}

func TestLock_ListsWaitersInTheirOrder(t *testing.T) {
	f := newFixture(t)
	f.acquire("report", "holder")
	for _, digit := range []string{"3", "1", "2"} {
		f.joinQueue("report", 0, digit)
	}
	for digit, name := range map[string]string{"2": "last-worker", "3": "first-worker", "4": "impatient", "5": "served"} {
		f.logAcquire("report", digit, name, protocol.CodeLockHeld)
	}
	f.logAcquire("report", "5", "served", "")

	page := lockPath(f.project, "report")
	f.wantOrder(page, "Waiting clients", "first-worker", "1111111111111111", "last-worker", "Refused clients", "impatient", "!served")
	if body := f.do("GET", page, "").Body.String(); strings.Count(body, "first-worker") != 1 {
		t.Errorf("a waiter is also listed as refused:\n%s", body)
	}
}

func TestLock_ListsWaitersForSlots(t *testing.T) {
	f := newFixture(t)
	f.acquire("build.slot-1", "holder")
	f.joinQueue("build", 1, "1")
	f.logAcquire("build", "1", "builder", protocol.CodeLockHeld)

	f.wantOrder(lockPath(f.project, "build.slot-1"), "Waiting clients", "builder")
	f.wantOrder(lockPath(f.project, "build"), "Waiting for a slot", "builder", "!Refused clients")
}
