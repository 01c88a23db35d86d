package boltstore

import (
	"container/heap"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
)

// leaseCounts tracks the number of leases per project in memory. It is guarded by boltStore.writing.
type leaseCounts map[uuid.UUID]*leases

// leases holds one project's leases. The queue field is a min-heap ordered by freeAt.
type leases struct {
	byKey map[string]*entry
	queue []*entry
}

type entry struct {
	key    string
	freeAt time.Time
	index  int // position in the queue
}

// set records the lease of a lock. The zero Lease removes it.
func (c leaseCounts) set(project uuid.UUID, key string, lease lockcore.Lease) {
	l := c[project]
	if l == nil {
		l = &leases{byKey: map[string]*entry{}}
		c[project] = l
	}

	e := l.byKey[key]
	switch {
	case lease == lockcore.Lease{} && e != nil:
		heap.Remove(l, e.index)
	case lease == lockcore.Lease{}: // the lock has no entry to remove
	case e != nil:
		e.freeAt = lease.FreeAt()
		heap.Fix(l, e.index)
	default:
		heap.Push(l, &entry{key: key, freeAt: lease.FreeAt()})
	}

	if len(l.queue) == 0 {
		delete(c, project)
	}
}

// count returns the number of a project's leases that haven't ended as of now.
func (c leaseCounts) count(project uuid.UUID, now time.Time) int64 {
	l := c[project]
	if l == nil {
		return 0
	}

	for len(l.queue) > 0 && !now.Before(l.queue[0].freeAt) {
		heap.Pop(l)
	}
	return int64(len(l.queue))
}

// The methods below implement heap.Interface.

func (l *leases) Len() int           { return len(l.queue) }
func (l *leases) Less(i, j int) bool { return l.queue[i].freeAt.Before(l.queue[j].freeAt) }

func (l *leases) Swap(i, j int) {
	l.queue[i], l.queue[j] = l.queue[j], l.queue[i]
	l.queue[i].index = i
	l.queue[j].index = j
}

func (l *leases) Push(x any) {
	e := x.(*entry) //nolint:errcheck,forcetypeassert // leaseCounts.set pushes only entries
	e.index = len(l.queue)
	l.queue = append(l.queue, e)
	l.byKey[e.key] = e
}

func (l *leases) Pop() any {
	last := len(l.queue) - 1
	e := l.queue[last]
	l.queue[last] = nil
	l.queue = l.queue[:last]
	delete(l.byKey, e.key)
	return e
}
