package store

import (
	"context"
	"errors"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
)

// ProjectLister is a Store that knows its projects.
type ProjectLister interface {
	// Projects returns every project that has ever had a lease in this store, with the number of locks
	// it holds. Projects of probes are left out. It may read the whole store, so callers
	// should keep the result for a few seconds.
	Projects(ctx context.Context) (map[uuid.UUID]int64, error)
}

// LineKeeper is a Store that keeps a line for each lock, so that waiters get it in the order of their arrival at any gateway.
// It serves commands with a Poll, Slots or CountWaiters. The stores of this module are LineKeepers. With any other
// store, waiters are only ordered within each gateway, and slots are refused.
type LineKeeper interface {
	// Notified reports whether the store currently hears of reservations that other gateways make, and calls
	// Options.Reserved for them. If not, waiters have to ask more often. Notified doesn't ask the server.
	Notified() bool
}

// LineReader is a LineKeeper that can list the waiters for a lock.
type LineReader interface {
	// Waiters returns the waiters in the line that could get this lock, in their order. now is a recent time on the
	// store's clock, such as that of a Decision.
	Waiters(ctx context.Context, lock LockID, now time.Time) ([]Waiter, error)
}

// Waiter is a client that waits for a lock.
type Waiter struct {
	Fingerprint string    // fingerprint of the waiter's lock token
	Since       time.Time // start of the wait, on the store's clock
}

// DayKeeper is a Store that says whether it keeps ratelimit.Windows.Day, as the stores of this module do. With any other
// store, a gateway warns if its policy has a limit per caller and day. storetest.RunCounting tests that limit.
type DayKeeper interface {
	// KeepsDays reports whether the store counts each caller's requests per day. It doesn't ask the server.
	KeepsDays() bool
}

// LimitKeeper is a Store that says whether it keeps ratelimit.Windows.Counts, as the stores of this module do. With any
// other store, a gateway warns if its policy has a limit that needs them, like requests_per_hour, and counts a caller and
// a route in two calls. storetest.RunCounting tests a LimitKeeper's counts.
type LimitKeeper interface {
	// KeepsLimits reports whether the store applies a charge's Limits. It doesn't ask the server.
	KeepsLimits() bool
}

// Describer is a Store that can tell an operator how safe its leases are.
type Describer interface {
	// Durability says which failures leases survive with the server's current configuration, and which
	// they don't. It returns lines for a terminal, like "leases survive a restart of the gateway". A line that
	// starts with "warning: " names a mistake in the setup.
	Durability(ctx context.Context) ([]string, error)
}

// Copier is a Store whose leases can move to and from another store, while no gateway uses it.
type Copier interface {
	// Export returns all fencing counters, and the leases of all locks that aren't free. Projects of
	// probes are left out. A damaged record is an ErrCorrupt.
	Export(ctx context.Context) (Snapshot, error)

	// Import raises fencing counters, but never lowers one, and adds leases as MergeLease says. The
	// snapshot has the counter of each lease's project, and at most about 1,000 entries of each kind.
	// After an error, some of it may have been imported; importing it again is safe.
	Import(ctx context.Context, s Snapshot) error
}

// Snapshot is the content of a store, or a part of it. It has lock tokens, so it must never be logged.
type Snapshot struct {
	Fences map[uuid.UUID]int64 // last fencing token of each project
	Leases map[LockID]lockcore.Lease
}

// NewSnapshot returns an empty Snapshot that can be added to.
func NewSnapshot() Snapshot {
	return Snapshot{Fences: map[uuid.UUID]int64{}, Leases: map[LockID]lockcore.Lease{}}
}

// LockID identifies a lock among those of all projects.
type LockID struct {
	Project uuid.UUID
	Key     string
}

// ErrConflict means that an import would overwrite another lease.
var ErrConflict = errors.New("the lock already has another lease")

// MergeLease returns the lease that a lock has after an import, or ErrConflict. Of two versions of the same
// lease, the one that expires later wins.
func MergeLease(current, imported lockcore.Lease, now time.Time) (lockcore.Lease, error) {
	switch {
	case !Observe(current, now).Held():
		return imported, nil
	case current.Owner != imported.Owner || current.FencingToken != imported.FencingToken:
		return current, ErrConflict
	case current.ExpiresAt.After(imported.ExpiresAt):
		return current, nil
	}
	return imported, nil
}
