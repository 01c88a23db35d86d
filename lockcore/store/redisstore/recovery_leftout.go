package redisstore

import (
	"slices"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/ledger"
)

// maxResentReleases is the largest number of releases that one check sends again, because renewals may wait for that check.
const maxResentReleases = 10 * restoreBatch

// leftOutReleases has the releases for which Redis had no memory. Another gateway may still put back their leases, and those
// locks would be held by no client. So the watcher sends these releases again at each check. One that finds its lease
// deletes it, which needs no memory.
//
// That stops with the pause. Afterwards, a client that uses its lock token again can acquire a lease that has come back.
// It keeps the fencing token, so the old release would end it, and the lock could get a second owner.
//
// It wouldn't do to write all releases of other gateways' leases, regardless of memory. If those gateways have stopped,
// no lease comes, and the releases alone would fill Redis, or make it evict leases.
type leftOutReleases struct {
	releases    []ledger.DueChange // the next ones to send come first
	epoch       int64
	pausedUntil int64 // end of the pause at the last check, in microseconds
}

// trackPause drops the releases, unless e shows that the pause has lasted since the last check. A late gateway can extend a
// pause that is already over.
func (l *leftOutReleases) trackPause(e *epoch) {
	if e.id != l.epoch || e.now >= min(l.pausedUntil, e.pausedUntil) {
		l.releases = nil
	}
	l.epoch = e.id
	l.pausedUntil = e.pausedUntil
}

// resendReleases sends some of the releases again that were left out.
func (w *watcher) resendReleases(server *redis.Client) error {
	e := w.latest.Load()
	l := &w.leftOut
	next := l.releases[:min(len(l.releases), maxResentReleases)]

	// If Redis hides its limit, the first attempt has used up the memory for releases.
	t := tally{deadline: l.pausedUntil, releaseBytes: hiddenReleasesSize}
	for batch := range slices.Chunk(next, restoreBatch) {
		if err := w.restoreChanges(server, e, batch, &t); err != nil {
			return err
		}
	}
	l.releases = append(l.releases[len(next):], t.leftOut...)

	// Where released leases have come back, more may follow. This can't extend the pause for ever, because a gateway
	// puts each lease back only once.
	var hold time.Duration
	if t.freed > 0 {
		hold = restoreHold
	}
	return w.confirmEpoch(e, hold)
}
