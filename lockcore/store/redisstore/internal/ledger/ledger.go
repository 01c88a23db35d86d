package ledger

import (
	"cmp"
	"hash/maphash"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/backend"
)

const (
	evictionSample = 16         // number of entries that leastNeeded samples
	sweepInterval  = 10_000_000 // time between sweeps, in microseconds
)

// Ledger records the latest acknowledged version of each lock. It keeps an entry until the lease is due to end, even if
// the lease is released sooner. It's safe for concurrent use.
type Ledger struct {
	limit     int
	primaryOf func(project uuid.UUID) string
	seed      maphash.Seed

	mu        sync.Mutex
	entries   map[backend.LockID]*entry
	holders   [4096]string // recent holder names, indexed by hash; see intern
	writes    uint64       // see Stats.Writes
	forgotten uint64       // see Stats.Forgotten
	sweptAt   int64        // time of the last sweep, in microseconds

	reviews Generation                    // number of reviews so far
	latest  map[string]review             // the last review of each primary
	due     map[backend.LockID]Generation // locks that may need restoring, and the review that flagged each
}

// New returns a ledger that tracks at most limit locks. The primaryOf function returns the primary that currently owns
// a project, and is called with the ledger's mutex held.
func New(limit int, primaryOf func(project uuid.UUID) string) *Ledger {
	return &Ledger{
		limit: limit, primaryOf: primaryOf, seed: maphash.MakeSeed(),
		entries: map[backend.LockID]*entry{}, latest: map[string]review{}, due: map[backend.LockID]Generation{},
	}
}

// Generation counts calls to [Ledger.Review]. Reading it before sending a command makes it possible to tell which
// reviews happened afterward.
type Generation uint64

// Generation returns the generation for commands that are about to be sent.
func (l *Ledger) Generation() Generation {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.reviews
}

// Origin describes when a primary ran a command.
type Origin struct {
	Generation Generation // the generation just before the command was sent
	Epoch      int64      // epoch in which the command ran
	At         int64      // time in microseconds on the primary's clock
}

// Acknowledge records the changes made by one command. If [Ledger.Review] has already handled a data loss that followed
// the command, the changes may be lost, and it's too late to restore them. Acknowledge then records nothing and returns
// false, and the caller must not report the changes to the client.
func (l *Ledger) Acknowledge(r Origin, changes ...Change) bool {
	// Hold the mutex while both checking and adding. Otherwise, a review could run in between and miss the changes.
	l.mu.Lock()
	defer l.mu.Unlock()

	for i := range changes {
		if l.isLate(changes[i].Lock.Project, r) {
			return false
		}
	}

	for _, c := range changes {
		l.add(c.Lock, entry{Version: c.Version, epoch: r.Epoch, at: r.At})
	}
	return true
}

// NoteRemoteRelease records a release that another gateway acknowledged. If the ledger is full, it drops the release
// rather than evict a lease. Every gateway receives all of these releases, so there could be enough of them to push out
// all its own leases.
func (l *Ledger) NoteRemoteRelease(release Change) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.entries[release.Lock] == nil && len(l.entries) >= l.limit {
		lock, isLease := l.leastNeeded(l.sweptAt)
		if isLease {
			return
		}
		delete(l.entries, lock)
	}
	l.add(release.Lock, entry{Version: release.Version})
}

// add records a version of a lock unless the ledger already has a newer one. It copies the strings, because they point
// into a request or reply.
func (l *Ledger) add(lock backend.LockID, e entry) {
	l.writes++
	old := l.entries[lock]
	if old == nil {
		if len(l.entries) >= l.limit {
			l.evict(e.at)
		}
		old = new(entry)
		lock.Key = strings.Clone(lock.Key)
		l.entries[lock] = old
	}

	if !e.follows(old) {
		old.earlier = max(old.earlier, e.Expires)
		return
	}

	// If replies arrive out of order, e may have been written before old but still replace it because it expires later.
	// Keep the later of the two write times. Otherwise, a shorter lease written between the two could replace this
	// entry, or be assumed to have survived a data loss.
	if e.Fence == old.Fence && e.epoch == old.epoch {
		e.at = max(e.at, old.at)
	}

	e.earlier = max(old.earlier, old.Expires)
	e.shared = old.shared || e.skipsVersions(old)
	e.Holder = l.intern(e.Holder)
	*old = e
}

// intern returns a copy of a holder name, usually the same copy for all of that holder's leases. The standard unique
// package would guarantee sharing, but it costs more than it saves when every lease has a different holder.
func (l *Ledger) intern(holder string) string {
	recent := &l.holders[maphash.String(l.seed, holder)%uint64(len(l.holders))]
	if *recent != holder {
		*recent = strings.Clone(holder)
	}
	return *recent
}

func (l *Ledger) evict(now int64) {
	lock, isLease := l.leastNeeded(now)
	delete(l.entries, lock)
	if isLease {
		l.forgotten++
	}
}

// leastNeeded picks an entry to evict from a small random sample. It prefers a release or an ended lease, because
// forgetting a release at worst keeps a lock held for too long. Otherwise it picks the oldest lease, which is the most
// likely to have been renewed or released through another gateway.
func (l *Ledger) leastNeeded(now int64) (_ backend.LockID, isLease bool) {
	sample := make([]backend.LockID, 0, evictionSample)
	for lock, e := range l.entries {
		if !e.isLease(now) {
			return lock, false
		}
		if sample = append(sample, lock); len(sample) == evictionSample {
			break
		}
	}

	return slices.MinFunc(sample, func(a, b backend.LockID) int { return cmp.Compare(l.entries[a].at, l.entries[b].at) }), true
}

// Sweep drops the entries whose leases have all ended. now is in microseconds. Sweep does nothing if it ran recently.
func (l *Ledger) Sweep(now int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if max(now-l.sweptAt, l.sweptAt-now) >= sweepInterval { // the clock may have gone back
		l.sweptAt = now
		maps.DeleteFunc(l.entries, func(_ backend.LockID, e *entry) bool { return e.isOver(now) })
	}
}

// Stats describes a ledger.
type Stats struct {
	Size      int    // number of locks tracked
	Writes    uint64 // incremented whenever the ledger learns that a primary stored a change
	Forgotten uint64 // leases evicted because the ledger was full
}

// Stats returns the current counts.
func (l *Ledger) Stats() Stats {
	l.mu.Lock()
	defer l.mu.Unlock()
	return Stats{len(l.entries), l.writes, l.forgotten}
}
