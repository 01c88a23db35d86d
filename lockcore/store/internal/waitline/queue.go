package waitline

import (
	"strings"
	"time"
)

// Queue holds a wait queue in memory while a batch of commands runs. Decoding and encoding a long queue costs far more
// than deciding a poll, so a changed queue stays decoded until the store calls [Queue.Record].
type Queue struct {
	stored    string // the record as it was read from the store
	isChanged bool
	current   line // replaces stored once isChanged is set
	spare     line // memory to reuse for the next command's copy
}

// NewQueue creates a Queue from a stored record. Pass "" for an empty queue.
func NewQueue(record string) *Queue { return &Queue{stored: record} }

// Record returns the encoded queue, or "" if it's empty. The expiry time is meaningful only if the record is neither
// empty nor the one passed to NewQueue.
func (q *Queue) Record() (record string, expiresAt time.Time) {
	if !q.isChanged {
		return q.stored, time.Time{}
	}
	return q.current.encode(), time.UnixMilli(q.current.end()).UTC()
}

// edit returns a copy of the queue without its stale entries. Commands work on a copy because their changes may be
// discarded, for example if the quota refuses them. Unless it's passed to save, the next call to edit overwrites it.
func (q *Queue) edit(ms int64) line {
	if !q.isChanged {
		return open(q.stored, ms)
	}

	q.spare = line{
		gateways:   append(q.spare.gateways[:0], q.current.gateways...),
		places:     append(q.spare.places[:0], q.current.places...),
		overflowed: q.current.overflowed,
	}
	q.spare.prune(ms)
	return q.spare
}

// save replaces the queue with a copy that edit returned.
func (q *Queue) save(edited line) {
	if len(edited.places) == 0 {
		edited = line{} // an empty queue has no record, so it keeps no heartbeats either
	}
	q.spare = q.current
	q.current = edited
	q.isChanged = true
}

// mayContain reports whether a waiter might have a place, without decoding the queue.
func (q *Queue) mayContain(waiter string) bool {
	if q.isChanged {
		return q.current.find(waiter) >= 0
	}
	return strings.Contains(q.stored, waiter)
}
