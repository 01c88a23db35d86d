package ledger

import (
	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

// Version is a version of a lock's record: a lease, or the release of all leases up to a fencing token.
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
	Lock store.LockID
	Version
}

// Lease returns the change that grants or extends a lease.
func Lease(lock store.LockID, owner uuid.UUID, l *lockcore.Result) Change {
	return Change{lock, Version{
		Owner: owner, Holder: l.Holder, Fence: l.FencingToken, Expires: l.ExpiresAt.UnixMilli(), Acquired: l.AcquiredAt.UnixMilli(),
	}}
}

// Release returns the change that ends a lease.
func Release(lock store.LockID, ended *lockcore.Result) Change {
	return Change{lock, Version{Fence: ended.FencingToken, Expires: ended.ExpiresAt.UnixMilli()}}
}

// entry is the last version of a lock's record, as far as this gateway knows.
type entry struct {
	Version
	earlier int64 // latest expiry of the lock's other versions, which another gateway may remember
	epoch   int64 // epoch in which the primary last had this version; the constant lost if it may not have it any more
	at      int64 // when the primary got this version, in microseconds; 0 if that was before the epoch
	shared  bool  // another gateway has granted or renewed a lease of the lock, as far as this one can tell
}

// lost is the epoch of a version that the primary may have lost. No real epoch has this id.
const lost = 0

// follows reports whether e is a later version than old. That has to be checked, because replies don't arrive in order.
// A higher fencing token wins. With the same token, a release wins, and otherwise the later write or the later expiry.
// So unlike merge.lua, it allows for a renewal that has shortened a lease.
func (e *entry) follows(old *entry) bool {
	switch {
	case e.Fence > old.Fence:
		return true
	case e.Fence < old.Fence, old.IsRelease():
		return false
	}
	return e.IsRelease() || e.at >= old.at || e.Expires > old.Expires
}

// skipsVersions reports whether the lease of e has had a version after old, which another gateway must have made. It
// misses a renewal between two renewals at this gateway.
func (e *entry) skipsVersions(old *entry) bool {
	if e.IsRelease() {
		return e.Fence != old.Fence || e.Expires != old.Expires
	}
	isGrant := e.Acquired == e.at/1000
	return e.Fence != old.Fence && !isGrant
}

// isLease reports whether the entry keeps its lock taken at now, in microseconds.
func (e *entry) isLease(now int64) bool { return !e.IsRelease() && !hasEnded(e.Expires, now) }

// isOver reports whether all versions would have ended by now, so that no gateway can put one back.
func (e *entry) isOver(now int64) bool { return hasEnded(max(e.Expires, e.earlier), now) }

// toRestore returns what a primary in a new epoch has to get, if anything.
func (e *entry) toRestore(now int64) (v Version, needed bool) {
	switch {
	case e.IsRelease():
		return e.Version, !e.isOver(now)
	case e.epoch == lost && e.isLease(now):
		return e.Version, true
	}

	// The primary hasn't lost this lease, or it has expired. Put back only the release of the earlier leases, which
	// have certainly ended. This lease may have been renewed at another gateway.
	return Version{Fence: e.Fence - 1, Expires: e.earlier}, !hasEnded(e.earlier, now)
}

// hasEnded reports whether a lease and its grace period are over. expires is in milliseconds, and now in microseconds.
func hasEnded(expires, now int64) bool { return now/1000 >= expires+lockcore.Grace.Milliseconds() }
