package backend

import (
	"errors"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

// Snapshot holds some or all of a store's contents. It contains lock tokens, so it must never be logged.
type Snapshot struct {
	Fences map[uuid.UUID]int64 // last fencing token of each project
	Leases map[LockID]lockcore.Lease
}

// NewSnapshot returns an empty Snapshot with its maps initialized.
func NewSnapshot() Snapshot {
	return Snapshot{Fences: map[uuid.UUID]int64{}, Leases: map[LockID]lockcore.Lease{}}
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
