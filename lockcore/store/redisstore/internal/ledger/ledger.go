package ledger

import (
	"cmp"
	"hash/maphash"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore/store"
)

const (
	evictionSample = 16         // number of entries from which leastNeeded picks one
	sweepInterval  = 10_000_000 // time between two sweeps, in microseconds
)

// Ledger has the last version of each lock that a gateway has acknowledged, until the lease would end. It's
// safe for concurrent use.
type Ledger struct {
	limit     int
	primaryOf func(project uuid.UUID) string
	seed      maphash.Seed

	mu        sync.Mutex
	entries   map[store.LockID]*entry
	holders   [4096]string // recent names of holders, by their hash; see share
	writes    uint64       // see Stats.Writes
	forgotten uint64       // see Stats.Forgotten
	sweptAt   int64        // time of the last sweep, in microseconds

	reviews Generation                  // number of reviews so far
	latest  map[string]review           // the last review of each primary
	due     map[store.LockID]Generation // the locks that may have to be put back, each with the review that found it
}

// New returns a ledger for up to limit locks. primaryOf names the primary that has a project now. The ledger
// calls it while it's locked.
func New(limit int, primaryOf func(project uuid.UUID) string) *Ledger {
	return &Ledger{
		limit: limit, primaryOf: primaryOf, seed: maphash.MakeSeed(),
		entries: map[store.LockID]*entry{}, latest: map[string]review{}, due: map[store.LockID]Generation{},
	}
}

// Generation is the number of reviews at some moment. Read before a command is sent, it shows which reviews came later.
type Generation uint64

// Generation returns the generation for commands that are about to be sent.
func (l *Ledger) Generation() Generation {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.reviews
}

// Origin says when a primary ran a command.
type Origin struct {
	Generation Generation // the generation just before the command was sent
	Epoch      int64      // epoch in which the command ran
	At         int64      // time in microseconds on the primary's clock
}

// Acknowledge remembers the changes that one command has made. If the reply came after the review that should have put
// them back, it remembers none and reports false. The client must then not be told of these changes.
func (l *Ledger) Acknowledge(r Origin, changes ...Change) bool {
	// Hold the mutex for both steps, so that a change is either refused as late, or seen by the next review.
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

// NoteRemoteRelease remembers a release that another gateway has acknowledged. It never evicts a lease for that, because every
// gateway hears of these releases, however many there are.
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

// add remembers a version of a lock, unless it already has a later one. It copies the strings, because they are parts
// of a request or a reply.
func (l *Ledger) add(lock store.LockID, e entry) {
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

	// A late reply can win by its expiry. It then stands for the later write too, or a shorter version from between
	// the two could replace it, or count as intact.
	if e.Fence == old.Fence && e.epoch == old.epoch {
		e.at = max(e.at, old.at)
	}

	e.earlier = max(old.earlier, old.Expires)
	e.shared = old.shared || e.skipsVersions(old)
	e.Holder = l.intern(e.Holder)
	*old = e
}

// intern returns a copy of a holder's name. The leases of one holder usually get the same copy. Package unique would
// guarantee that, but it costs more than it saves if each lease has a different holder.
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

// leastNeeded picks one of a few random entries. It prefers a release or a lease that has ended, because forgetting a
// release at worst keeps a lock taken for too long. Otherwise it picks the oldest lease, which has most likely been
// renewed or released at another gateway.
func (l *Ledger) leastNeeded(now int64) (_ store.LockID, isLease bool) {
	sample := make([]store.LockID, 0, evictionSample)
	for lock, e := range l.entries {
		if !e.isLease(now) {
			return lock, false
		}
		if sample = append(sample, lock); len(sample) == evictionSample {
			break
		}
	}

	return slices.MinFunc(sample, func(a, b store.LockID) int { return cmp.Compare(l.entries[a].at, l.entries[b].at) }), true
}

// Sweep drops the entries whose leases have all ended at now, in microseconds. It does nothing if it has run recently.
func (l *Ledger) Sweep(now int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if max(now-l.sweptAt, l.sweptAt-now) >= sweepInterval { // the clock may have gone back
		l.sweptAt = now
		maps.DeleteFunc(l.entries, func(_ store.LockID, e *entry) bool { return e.isOver(now) })
	}
}

// Stats describes a ledger.
type Stats struct {
	Size      int    // number of locks that are remembered
	Writes    uint64 // a count that rises whenever the ledger learns that a primary has stored a change
	Forgotten uint64 // leases that were dropped because of the limit
}

// Stats returns the current counts.
func (l *Ledger) Stats() Stats {
	l.mu.Lock()
	defer l.mu.Unlock()
	return Stats{len(l.entries), l.writes, l.forgotten}
}
