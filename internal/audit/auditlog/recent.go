package auditlog

import (
	"slices"
	"sync"
	"time"

	"github.com/project-locks/gateway/audit"
)

// Limits on the events kept in memory.
const (
	recentEvents = 10_000
	recentBytes  = 16 << 20 // total size of their lines
)

// recentEntries holds the most recent entries, bounded by count and size.
type recentEntries struct {
	maxEntries, maxBytes int

	mu      sync.Mutex
	entries []*audit.Entry // oldest first
	bytes   int
	dropped time.Time // end time of the latest entry that was dropped
}

func newRecentEntries(entries, bytes int) *recentEntries {
	return &recentEntries{maxEntries: entries, maxBytes: bytes}
}

// add appends an entry, evicting the oldest ones if necessary.
func (r *recentEntries) add(e *audit.Entry) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for len(r.entries) > 0 && (len(r.entries) == r.maxEntries || r.bytes+len(e.Line) > r.maxBytes) {
		r.bytes -= len(r.entries[0].Line)
		r.dropped = r.entries[0].End()
		r.entries[0] = nil // lets the garbage collector free the entry
		r.entries = r.entries[1:]
	}

	r.entries = append(r.entries, e)
	r.bytes += len(e.Line)
}

// snapshot returns a shallow copy of the list so that searches never block add.
func (r *recentEntries) snapshot() []*audit.Entry {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.entries)
}

func (r *recentEntries) lastDropped() time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.dropped
}
