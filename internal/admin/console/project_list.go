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
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/storage/backend"
)

const (
	listTimeout     = time.Minute
	listReuseFactor = 20              // a listing is cached 20 times as long as it took to read, to limit store load
	listFresh       = 5 * time.Second // pages show the list's age once it's older than this
)

var (
	errNoList   = errors.New("this kind of store can't list them")
	errSlowList = errors.New("the store is still listing them")
)

// listing is one attempt to list the store's projects. An attempt may scan the whole store, which is expensive, so all
// pages share it. It keeps running even if the page that started it stops waiting.
type listing struct {
	done    chan struct{} // closed when the other fields are set
	ids     []uuid.UUID   // all projects, starting with those that hold locks
	holding int           // number of projects that hold locks
	locks   int64         // total number of held locks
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

// projectList caches the list of the store's projects.
type projectList struct {
	mu            sync.Mutex
	last, running *listing // the last finished listing and the running one; either may be nil
}

// get returns a fresh listing, or the previous one if ctx is done first.
func (p *projectList) get(ctx context.Context, lister backend.Backend) *listing {
	if lister == nil {
		return &listing{err: errNoList}
	}

	p.mu.Lock()
	// Start a new listing if the last one has expired, unless one is running already.
	if p.running == nil && (p.last == nil || time.Now().After(p.last.expires)) {
		p.running = &listing{done: make(chan struct{})}
		go p.read(lister, p.running) //nolint:gosec // read says why it doesn't use ctx
	}
	newest := cmp.Or(p.running, p.last)
	last := p.last
	p.mu.Unlock()

	select {
	case <-newest.done:
		return newest
	case <-ctx.Done():
		return cmp.Or(last, &listing{err: errSlowList})
	}
}

// read lists the store's projects into l. It may outlive the request, so it doesn't use the request's context, not even
// for its values: Fiber apps reuse that context for other requests.
func (p *projectList) read(lister backend.Backend, l *listing) {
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

	l.ids = slices.Concat(holding, idle)
	l.holding = len(holding)
	l.err = err
	if err == nil {
		l.expires = time.Now().Add(min(listReuseFactor*time.Since(l.started), listTimeout))
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.last = l
	p.running = nil
	close(l.done)
}

func (c *Console) listProjects(ctx context.Context) *listing {
	ctx, cancel := context.WithTimeout(ctx, c.StoreTimeout)
	defer cancel()
	return c.list.get(ctx, c.Backend)
}

// projectsByLocks returns each known project once, in this order:
//   - the projects that hold locks
//   - those that this gateway has served recently
//   - those in the policy file, if they fit on one page
//   - the store's other projects
func (c *Console) projectsByLocks(stored *listing) []uuid.UUID {
	var named []uuid.UUID
	if current := c.Policy(); current.Projects() <= maxProjects {
		named = current.IDs()
	}

	seen := map[uuid.UUID]bool{}
	return slices.DeleteFunc(slices.Concat(stored.ids[:stored.holding], c.RecentProjects(), named, stored.ids[stored.holding:]), func(id uuid.UUID) bool {
		repeated := seen[id]
		seen[id] = true
		return repeated
	})
}

// isProject reports whether id appears as a project in the policy, the store, the usage records or the audit history.
func (c *Console) isProject(ctx context.Context, id uuid.UUID) bool {
	if slices.Contains(c.Policy().IDs(), id) || c.Policy().Project(id).Removed || slices.Contains(c.projectsByLocks(c.listProjects(ctx)), id) {
		return true
	}

	since := dayOf(time.Now()).Start.Add(-chartDays * day)
	if days := c.usage().read(ctx, usage.Query{Project: id, Since: since, By: usage.ByDay}); len(days) > 0 {
		return true
	}

	events := c.history().find(ctx, audit.Query{ProjectID: id.String(), Limit: 1})
	return len(events.Entries) > 0
}
