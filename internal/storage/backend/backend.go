// Package backend defines what the built-in stores provide beyond the public contract in package store.
package backend

import (
	"context"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/lockcore/store"
)

// Backend is what every built-in store provides. Features that only some of them have are separate interfaces, such as
// store.Split and [Recoverer].
//
// A Backend keeps a wait queue for each lock, so that waiters are served in arrival order across all gateways. It
// supports commands that set Poll, Slots or CountWaiters. With any other store, waiters are ordered only within each
// gateway, and requests for slots are refused.
type Backend interface {
	store.Store
	store.Freer
	audit.Keeper

	// Notified reports whether the store is currently receiving other gateways' reservations and passing them to
	// Options.Reserved. If it isn't, waiters have to poll more often. This method doesn't contact the database.
	Notified() bool

	// Waiters returns the waiters that could get this lock, in queue order. now is a recent time on the store's clock,
	// such as Decision.At.
	Waiters(ctx context.Context, lock LockID, now time.Time) ([]Waiter, error)

	// Projects returns every project that has ever had a lease in this store, with the number of locks it holds. Probe
	// projects are excluded. It may scan the whole store, so callers should cache the result for a few seconds.
	Projects(ctx context.Context) (map[uuid.UUID]int64, error)

	// Durability describes which failures the leases would survive, given the database's current configuration. It
	// returns lines to print in a terminal, like "leases survive a restart of the gateway". A line that starts with
	// "warning: " reports a configuration mistake.
	Durability(ctx context.Context) ([]string, error)

	// Export returns all fencing counters and the lease of every lock that isn't free, excluding probe projects. It
	// fails with store.ErrCorrupt if a record is corrupt. Call Export and Import only while no gateway uses the store.
	Export(ctx context.Context) (Snapshot, error)

	// Import raises fencing counters (it never lowers them) and adds leases according to MergeLease. The snapshot
	// includes the counter for each lease's project. It holds at most about 1,000 counters and 1,000 leases. A failed
	// import may be partially applied and is safe to retry.
	Import(ctx context.Context, s Snapshot) error

	// These methods implement nameset.Storage.
	InUse(ctx context.Context) ([]string, error)
	AddInUse(ctx context.Context, names ...string) error

	// Batches returns the combined counters of the store's batchers.
	Batches() batcher.Stats
}

// Local is a store that only one gateway can use.
type Local interface {
	LastLease() time.Time
}

// Refuser is implemented by stores that can return a [store.Refusal].
type Refuser interface {
	// RefusesAcquires reports whether the server's setup, as of the last Ping, would cause acquires to be refused. The
	// remote argument is as in lockcore.Command.
	RefusesAcquires(remote bool) bool
}

// Of returns the built-in store that s is or wraps. It returns nil for a custom store.
func Of(s store.Store) Backend {
	found, _ := store.As[Backend](s)
	return found
}

// LockID uniquely identifies a lock across projects.
type LockID struct {
	Project uuid.UUID
	Key     string
}

// Waiter is a client that is waiting for a lock.
type Waiter struct {
	Fingerprint string    // fingerprint of the waiter's lock token
	Since       time.Time // start of the wait, on the store's clock
}
