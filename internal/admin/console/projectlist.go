package console

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/lockcore/store"
)

const (
	listTimeout = time.Minute
	listPause   = 20              // times as long as listing took, so that it takes little of the store's time
	listFresh   = 5 * time.Second // pages mention the age of an older list
)

var (
	errNoList   = errors.New("this kind of store can't list them")
	errSlowList = errors.New("the store is still listing them")
)

// listing is one attempt to list the store's projects. That may read the whole store, so pages share it, and it
// goes on when a page stops waiting.
type listing struct {
	done    chan struct{} // closed when the other fields are set
	ids     []uuid.UUID   // those with locks first
	holding int           // number of those
	locks   int64         // number of locks that they hold
	err     error
	started time.Time
	expires time.Time
}

// age returns the age of the list, or 0 if it's fresh or couldn't be read.
func (l *listing) age() time.Duration {
	if age := time.Since(l.started); l.err == nil && age > listFresh {
		return age
	}
	return 0
}

type projectList struct {
	mu            sync.Mutex
	last, running *listing // may be nil
}

// get returns a fresh listing or, if that takes until ctx ends, the last one.
func (p *projectList) get(ctx context.Context, lister store.ProjectLister) *listing {
	if lister == nil {
		return &listing{err: errNoList}
	}
	p.mu.Lock()
	if p.running == nil && (p.last == nil || time.Now().After(p.last.expires)) {
		p.running = &listing{done: make(chan struct{})}
		go p.read(lister, p.running) //nolint:gosec // see read
	}
	wanted, last := cmp.Or(p.running, p.last), p.last
	p.mu.Unlock()
	select {
	case <-wanted.done:
		return wanted
	case <-ctx.Done():
		return cmp.Or(last, &listing{err: errSlowList})
	}
}

// read doesn't use the page's context, not even its values: a Fiber host reuses it for another request.
func (p *projectList) read(lister store.ProjectLister, l *listing) {
	ctx, cancel := context.WithTimeout(context.Background(), listTimeout)
	defer cancel()
	l.started = time.Now()
	locks, err := lister.Projects(ctx)
	var holding, idle []uuid.UUID
	for _, id := range slices.SortedFunc(maps.Keys(locks), func(a, b uuid.UUID) int { return bytes.Compare(a[:], b[:]) }) {
		if locks[id] > 0 {
			holding = append(holding, id)
			l.locks += locks[id]
		} else {
			idle = append(idle, id)
		}
	}
	l.ids, l.holding, l.err = slices.Concat(holding, idle), len(holding), err
	if err == nil {
		l.expires = time.Now().Add(min(listPause*time.Since(l.started), listTimeout))
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.last, p.running = l, nil
	close(l.done)
}

func (c *Console) listProjects(ctx context.Context) *listing {
	ctx, cancel := context.WithTimeout(ctx, c.StoreTimeout)
	defer cancel()
	return c.list.get(ctx, c.Lister)
}

// projectsByLocks returns the store's projects with locks, those that this gateway served last, those of a short policy
// file, and the store's other projects, in this order.
func (c *Console) projectsByLocks(stored *listing) []uuid.UUID {
	var named []uuid.UUID
	if current := c.Policy(); current.Projects() <= maxProjects {
		named = current.IDs()
	}
	seen := map[uuid.UUID]bool{}
	return slices.DeleteFunc(slices.Concat(stored.ids[:stored.holding], c.Served(), named, stored.ids[stored.holding:]), func(id uuid.UUID) bool {
		repeated := seen[id]
		seen[id] = true
		return repeated
	})
}

// isProject reports whether the policy, the store, usage or the history knows a project with this id.
func (c *Console) isProject(ctx context.Context, id uuid.UUID) bool {
	return slices.Contains(c.Policy().IDs(), id) || slices.Contains(c.projectsByLocks(c.listProjects(ctx)), id) ||
		len(c.usage().read(ctx, usage.Query{Project: id, Since: dayOf(time.Now()).Start.Add(-chartDays * day), By: usage.ByDay})) > 0 ||
		len(c.history().find(ctx, audit.Query{ProjectID: id.String(), Limit: 1}).Entries) > 0
}
