package ledger

import (
	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore"
)

// Version is one state of a lock's record. It's either a lease or a release. A release ends all leases with fencing
// tokens up to and including Fence.
type Version struct {
	Owner             uuid.UUID // uuid.Nil for a release
	Holder            string
	Fence             int64
	Expires, Acquired int64 // times in milliseconds; for a release, Expires is when the lease would have expired
}

// IsRelease reports whether the version leaves the lock free.
func (v *Version) IsRelease() bool { return v.Owner == uuid.Nil }

// Change is a new version of a lock's record.
type Change struct {
	Lock backend.LockID
	Version
}

// Lease returns the change that grants or extends a lease.
func Lease(lock backend.LockID, owner uuid.UUID, l *lockcore.Result) Change {
	return Change{lock, Version{
		Owner: owner, Holder: l.Holder, Fence: l.FencingToken, Expires: l.ExpiresAt.UnixMilli(), Acquired: l.AcquiredAt.UnixMilli(),
	}}
}

// Release returns the change that ends a lease.
func Release(lock backend.LockID, ended *lockcore.Result) Change {
	return Change{lock, Version{Fence: ended.FencingToken, Expires: ended.ExpiresAt.UnixMilli()}}
}

// entry is the latest version of a lock's record known to this gateway.
type entry struct {
	Version
	earlier int64 // latest expiry of the lock's other versions, which another gateway may remember
	epoch   int64 // last epoch in which the primary is known to have had this version; 0 (lost) if it may be gone
	at      int64 // when the primary stored this version, in microseconds; 0 if before the epoch began
	shared  bool  // another gateway appears to have granted or renewed a lease on this lock
}

// lost is a sentinel epoch for versions that the primary may have lost. No real epoch has this ID.
const lost = 0

// follows reports whether e is newer than old. The check is needed because replies can arrive out of order.
//
// The entry with the higher fencing token is newer. If the tokens are equal, a release is newer than a lease. If both
// are leases, e is newer if it was written later or expires later. Unlike merge.lua, follows compares write times, so
// it recognizes a renewal that shortened the lease.
func (e *entry) follows(old *entry) bool {
	switch {
	case e.Fence > old.Fence:
		return true
	case e.Fence < old.Fence, old.IsRelease():
		return false
	}
	return e.IsRelease() || e.at >= old.at || e.Expires > old.Expires
}

// skipsVersions reports whether this gateway missed a version of e's lease between old and e. If it did, another
// gateway must have granted or renewed the lease. A renewal by another gateway goes undetected if it falls between two
// renewals by this one.
func (e *entry) skipsVersions(old *entry) bool {
	if e.IsRelease() {
		return e.Fence != old.Fence || e.Expires != old.Expires
	}
	isGrant := e.Acquired == e.at/1000
	return e.Fence != old.Fence && !isGrant
}

// isLease reports whether e is a lease that still holds its lock. now is in microseconds.
func (e *entry) isLease(now int64) bool { return !e.IsRelease() && !hasEnded(e.Expires, now) }

// isOver reports whether every known lease on this lock would have ended by now, even without a release. After that, no
// gateway can restore any of them.
func (e *entry) isOver(now int64) bool { return hasEnded(max(e.Expires, e.earlier), now) }

// toRestore returns the version, if any, that must be sent to a primary that has entered a new epoch.
func (e *entry) toRestore(now int64) (v Version, needed bool) {
	switch {
	case e.IsRelease():
		return e.Version, !e.isOver(now)
	case e.epoch == lost && e.isLease(now):
		return e.Version, true
	}

	// This lease doesn't need restoring, because it either survived or has expired. But another gateway might restore
	// an earlier lease on the same lock, so send a release for all lower fencing tokens. The release must not cover
	// this lease, because another gateway may have renewed it.
	return Version{Fence: e.Fence - 1, Expires: e.earlier}, !hasEnded(e.earlier, now)
}

// hasEnded reports whether a lease and its grace period are over. expires is in milliseconds, and now in microseconds.
func hasEnded(expires, now int64) bool { return now/1000 >= expires+lockcore.Grace.Milliseconds() }
