package auditlog

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/records/logqueue"
)

// Limits on the events kept in memory.
const (
	recentEvents = 10_000
	recentBytes  = 16 << 20 // total size of their lines
)

// recentEntries holds the most recent entries, bounded by count and size. It divides its space like a shared history.
type recentEntries struct {
	maxEntries, maxBytes int

	mu     sync.Mutex
	tiers  [logqueue.High + 1]tier // indexed by priority
	excess tier                    // see history.FailureCounter
	added  int64                   // number of entries added since the start
	count  int
	bytes  int

	failures      history.FailureCounter
	droppedExcess map[audit.Class]time.Time // end time of the latest excess failure that was dropped
}

// tier holds the entries of one priority.
type tier struct {
	entries []numberedEntry // oldest first
	bytes   int
	dropped time.Time // end time of the latest entry that was dropped
}

// numberedEntry remembers the order in which entries of different tiers were added.
type numberedEntry struct {
	entry  *audit.Entry
	number int64
}

func newRecentEntries(entries, bytes int) *recentEntries {
	return &recentEntries{maxEntries: entries, maxBytes: bytes, droppedExcess: map[audit.Class]time.Time{}}
}

// add appends an entry, evicting others if necessary.
func (r *recentEntries) add(e *audit.Entry) {
	r.mu.Lock()
	defer r.mu.Unlock()

	own := &r.tiers[priorityOf(e.Class())]
	if r.failures.Count(e) {
		own = &r.excess
	}
	for r.count > 0 && (r.count == r.maxEntries || r.bytes+len(e.Line) > r.maxBytes) {
		r.evictOldest(r.tierToShrink())
	}

	r.added++
	own.entries = append(own.entries, numberedEntry{e, r.added})
	own.bytes += len(e.Line)
	r.count++
	r.bytes += len(e.Line)
}

// tierToShrink returns the tier that has to give up an entry. Ownership changes keep up to three quarters of the space.
// Routine successes keep a quarter of the rest, less a small part for excess failures.
func (r *recentEntries) tierToShrink() *tier {
	low, normal, high := &r.tiers[logqueue.Low], &r.tiers[logqueue.Normal], &r.tiers[logqueue.High]
	rest := r.shareOf(low) + r.shareOf(normal) + r.shareOf(&r.excess)
	forExcess := min(1.0/16, rest/8, r.shareOf(&r.excess))

	switch {
	case r.shareOf(high) > 0.75, rest == 0:
		return high
	case r.shareOf(low) > rest/4-forExcess:
		return low
	case r.shareOf(&r.excess) > forExcess:
		return &r.excess
	}
	return normal
}

// shareOf returns the fraction of the space that a tier takes, by count or by size, whichever is higher.
func (r *recentEntries) shareOf(t *tier) float64 {
	return max(float64(len(t.entries))/float64(r.maxEntries), float64(t.bytes)/float64(r.maxBytes))
}

func (r *recentEntries) evictOldest(t *tier) {
	oldest := t.entries[0].entry
	t.entries[0].entry = nil // lets the garbage collector free the entry
	t.entries = t.entries[1:]
	t.dropped = oldest.End()
	if t == &r.excess {
		r.droppedExcess[oldest.Class()] = t.dropped
	}

	t.bytes -= len(oldest.Line)
	r.count--
	r.bytes -= len(oldest.Line)
}

// snapshot returns the entries, oldest first. The list is a copy, so that searches never block add.
func (r *recentEntries) snapshot() []*audit.Entry {
	r.mu.Lock()
	all := slices.Concat(r.tiers[logqueue.Low].entries, r.tiers[logqueue.Normal].entries, r.tiers[logqueue.High].entries, r.excess.entries)
	r.mu.Unlock()

	slices.SortFunc(all, func(a, b numberedEntry) int { return cmp.Compare(a.number, b.number) })
	entries := make([]*audit.Entry, len(all))
	for i, numbered := range all {
		entries[i] = numbered.entry
	}
	return entries
}

// removed returns the time up to which each class may have lost entries. It omits the classes that have lost none.
func (r *recentEntries) removed() map[audit.Class]time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()

	removed := maps.Clone(r.droppedExcess)
	for _, kind := range classNames {
		if last := r.tiers[priorityOf(kind.class)].dropped; last.After(removed[kind.class]) {
			removed[kind.class] = last
		}
	}
	return removed
}
