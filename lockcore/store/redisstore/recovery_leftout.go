package redisstore

import (
	"slices"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/ledger"
)

// maxResentReleases limits how many releases one check resends, because renewals may be waiting for the check.
const maxResentReleases = 10 * restoreBatch

// leftOutReleases holds the releases that Redis had no memory for. Another gateway may still restore the matching
// leases, leaving locks that are taken but that no client holds. The watcher therefore resends these releases on every
// check. If the lease has reappeared, the release deletes it, which needs no memory.
//
// Resending stops when the pause ends. After that, a client that reuses its lock token can acquire a restored lease.
// The lease keeps its fencing token, so the old release would end it and the lock could get a second owner.
//
// We can't simply ignore the memory limit for releases of other gateways' leases. If those gateways have stopped, their
// leases never arrive, and the releases alone would fill Redis or make it evict leases.
type leftOutReleases struct {
	releases    []ledger.DueChange // in sending order
	epoch       int64
	pausedUntil int64 // end of the pause as of the last check, in microseconds
}

// trackPause drops the releases unless e shows that the pause has been continuous since the last check. There can be a
// gap, because a late gateway can extend a pause that has already ended.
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

	// If Redis hides its limit, the first attempt already used up the memory budget for releases.
	t := tally{deadline: l.pausedUntil, releaseBytes: hiddenReleasesSize}
	for batch := range slices.Chunk(next, restoreBatch) {
		if err := w.restoreChanges(server, e, batch, &t); err != nil {
			return err
		}
	}
	l.releases = append(l.releases[len(next):], t.leftOut...)

	// If some released leases reappeared, more may follow, so extend the pause. This can't go on forever, because a
	// gateway restores each lease only once.
	var hold time.Duration
	if t.freed > 0 {
		hold = restoreHold
	}
	return w.confirmEpoch(e, hold)
}
