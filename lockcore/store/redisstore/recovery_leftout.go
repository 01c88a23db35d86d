package redisstore

import (
	"slices"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/ledger"
)

// maxResentReleases limits how many releases one check resends, because renewals may be waiting for the check.
const maxResentReleases = 10 * restoreBatch

// leftOutReleases holds the releases that couldn't be restored because Redis was low on memory. Another gateway may
// still restore the leases that they ended, which would block locks that no client is using. The watcher therefore
// resends these releases on every check. If a lease has reappeared, its release deletes it, which needs no memory.
//
// Resending is safe only until the recovery pause ends. After that, a client that reuses its lock token can acquire a
// restored lease, which keeps its fencing token. The old release would still match that lease and end it, so the lock
// could get a second owner.
//
// It might seem simpler to ignore the memory limit when another gateway granted the lease. But if that gateway has
// stopped, its leases are never restored, and the releases alone would fill Redis or make it evict leases.
type leftOutReleases struct {
	releases    []ledger.DueChange // in sending order
	epoch       int64
	pausedUntil int64 // end of the pause as of the last check, in microseconds
}

// trackPause discards the releases if the recovery pause may have ended at any point since the last check. It isn't
// enough that grants are paused now, because a late gateway can restart a pause that had already ended.
func (l *leftOutReleases) trackPause(e *epoch) {
	if e.id != l.epoch || e.now >= min(l.pausedUntil, e.pausedUntil) {
		l.releases = nil
	}
	l.epoch = e.id
	l.pausedUntil = e.pausedUntil
}

// resendReleases resends up to maxResentReleases of the releases that were left out.
func (w *watcher) resendReleases(server *redis.Client) error {
	e := w.latest.Load()
	l := &w.leftOut
	next := l.releases[:min(len(l.releases), maxResentReleases)]

	// If Redis doesn't report maxmemory, releases have a fixed memory budget. Start with that budget spent, because the
	// original restore used it up.
	r := restoreResult{deadline: l.pausedUntil, releaseBytes: hiddenReleasesSize}
	for batch := range slices.Chunk(next, restoreBatch) {
		if err := w.restoreChanges(server, e, batch, &r); err != nil {
			return err
		}
	}
	l.releases = append(l.releases[len(next):], r.leftOut...)

	// If some released leases reappeared, more may follow, so extend the pause. This can't go on forever, because a
	// gateway restores each lease only once.
	var hold time.Duration
	if r.freed > 0 {
		hold = restoreHold
	}
	return w.confirmEpoch(e, hold)
}
