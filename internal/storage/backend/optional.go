package backend

import (
	"context"
	"errors"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

// ProjectLister is a Store that can list its projects.
type ProjectLister interface {
	// Projects returns every project that has ever had a lease in this store, with the number of locks it holds. Probe
	// projects are excluded. It may scan the whole store, so callers should cache the result for a few seconds.
	Projects(ctx context.Context) (map[uuid.UUID]int64, error)
}

// LineKeeper is a Store that keeps a wait queue for each lock, so that waiters are served in arrival order across all
// gateways. It supports commands that set Poll, Slots or CountWaiters. All stores in this module are LineKeepers.
// Without one, waiters are ordered only within each gateway, and requests for slots are refused.
type LineKeeper interface {
	// Notified reports whether the store is currently receiving other gateways' reservations and passing them to
	// Options.Reserved. If it isn't, waiters have to poll more often. This method doesn't contact the database.
	Notified() bool
}

// LineReader is a LineKeeper that can list the waiters for a lock.
type LineReader interface {
	// Waiters returns the waiters that could get this lock, in queue order. now is a recent time on the store's clock,
	// such as Decision.At.
	Waiters(ctx context.Context, lock LockID, now time.Time) ([]Waiter, error)
}

// Waiter is a client that is waiting for a lock.
type Waiter struct {
	Fingerprint string    // fingerprint of the waiter's lock token
	Since       time.Time // start of the wait, on the store's clock
}

// Describer is a Store that can tell an operator how safe its leases are.
type Describer interface {
	// Durability describes which failures the leases would survive, given the database's current configuration. It
	// returns lines to print in a terminal, like "leases survive a restart of the gateway". A line that starts with
	// "warning: " reports a configuration mistake.
	Durability(ctx context.Context) ([]string, error)
}

// Copier is a Store whose leases can be copied to and from another store while no gateway is using it.
type Copier interface {
	// Export returns all fencing counters and the lease of every lock that isn't free, excluding probe projects. It
	// fails with ErrCorrupt if a record is corrupt.
	Export(ctx context.Context) (Snapshot, error)

	// Import raises fencing counters (it never lowers them) and adds leases according to MergeLease. The snapshot
	// includes the counter for each lease's project. It holds at most about 1,000 counters and 1,000 leases. A failed
	// import may be partially applied and is safe to retry.
	Import(ctx context.Context, s Snapshot) error
}

// Snapshot holds some or all of a store's contents. It contains lock tokens, so it must never be logged.
type Snapshot struct {
	Fences map[uuid.UUID]int64 // last fencing token of each project
	Leases map[LockID]lockcore.Lease
}

// NewSnapshot returns an empty Snapshot with its maps initialized.
func NewSnapshot() Snapshot {
	return Snapshot{Fences: map[uuid.UUID]int64{}, Leases: map[LockID]lockcore.Lease{}}
}

// LockID uniquely identifies a lock across projects.
type LockID struct {
	Project uuid.UUID
	Key     string
}

// ErrConflict means that an import would overwrite another lease.
var ErrConflict = errors.New("the lock already has another lease")

// MergeLease returns the lease that a lock should have after an import, or ErrConflict. If the current and imported
// leases are versions of the same lease, the one that expires later wins.
func MergeLease(current, imported lockcore.Lease, now time.Time) (lockcore.Lease, error) {
	switch {
	case !store.Observe(current, now).Held():
		return imported, nil
	case current.Owner != imported.Owner || current.FencingToken != imported.FencingToken:
		return current, ErrConflict
	case current.ExpiresAt.After(imported.ExpiresAt):
		return current, nil
	}
	return imported, nil
}
