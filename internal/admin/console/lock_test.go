package console

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/storage/backend"
)

func TestLock_ShowsThatTheHolderRenews(t *testing.T) {
	f := newFixture(t)
	lease := f.acquire("report", "cron-1")
	f.store.later = 11 * time.Minute
	f.log(audit.Event{
		Time: time.Now(), Operation: "renew", LockKey: "report", Status: 200, TTLSeconds: 3000,
		FencingToken: lease.FencingToken, AcquiredAt: stamp(lease.AcquiredAt), ExpiresAt: stamp(lease.ExpiresAt),
	})

	f.want(lockPath(f.project, "report"), http.StatusOK, "The holder is alive: it renewed the lease")
}

// The lock is free before the lease's expiry, but the history has no release.
func TestLock_ShowsAnUnknownEndAsALowerBound(t *testing.T) {
	f := newFixture(t)
	acquired := time.Now().Add(-time.Minute)
	f.log(audit.Event{
		Time: acquired, Operation: "acquire", LockKey: "report", Status: 201, TTLSeconds: 3600,
		FencingToken: 1, AcquiredAt: stamp(acquired), ExpiresAt: stamp(acquired.Add(time.Hour)),
	})

	f.want(lockPath(f.project, "report"), http.StatusOK, " or later, ")
}

type unreadableQueue struct{ backend.Backend }

func (unreadableQueue) Waiters(context.Context, backend.LockID, time.Time) ([]backend.Waiter, error) {
	return nil, errors.New("connection reset")
}

func TestLock_ShowsWhyTheQueueIsMissing(t *testing.T) {
	f := newFixture(t)
	f.acquire("report", "cron-1")
	f.console.Backend = unreadableQueue{}

	f.want(lockPath(f.project, "report"), http.StatusOK, "cron-1", "Couldn't load the queue:</b> connection reset")
}

func TestLock_IsNotFreeWhileItsSlotsAreHeld(t *testing.T) {
	f := newFixture(t)
	f.acquire("build.slot-1.cache", "other") // has the slots' prefix, but isn't one
	f.want(lockPath(f.project, "build"), http.StatusOK, "<b>free</b>")

	f.acquire("build.slot-1", "builder-1")
	f.acquire("build.slot-2", "builder-2")
	f.wantOrder(lockPath(f.project, "build"), "2 held slots", lockPath(f.project, "build.slot-1"), "builder-1", "builder-2", "!<b>free</b>")
	f.want(lockPath(f.project, "build.slot-3"), http.StatusOK, "<b>free</b>", "Held slots")
}
