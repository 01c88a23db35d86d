package console

import (
	"cmp"
	"context"
	"maps"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/admin/internal/display"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore"
)

// Limits on how much the lock list reads and shows.
const (
	maxProjects  = 20   // projects per page
	pageLocks    = 50   // locks read per project
	maxContended = 20   // extra locks read because they have the most refusals
	maxRows      = 100  // locks shown
	maxRefusals  = 1000 // events read to count refusals
)

// locksData is a lock list that spans several projects.
type locksData struct {
	Search  string
	Problem error         // why the store is unavailable
	Latency time.Duration // duration of the slowest read; 0 if there are no projects
	History *History

	Projects    []projectState
	From, Next  int           // offsets of this page and the next in the project list; Next is 0 on the last page
	ListProblem error         // why projects may be missing
	ListAge     time.Duration // age of the project list; 0 if it's fresh
	Elsewhere   bool          // true if projects on other pages hold locks
	Held        int64         // number of held locks and job completion marks across all projects

	Rows, Done []Row // held locks and job completion marks, respectively
	More       bool  // true if these projects have locks that aren't shown
	Unread     bool  // true if some project's locks couldn't be read

	IgnoresCase bool // true if some of the locks match Search only if case is ignored
}

// readLockList reads the locks whose names start with the search text, for one page of projects. It also includes exact
// matches from projects on other pages.
func (c *Console) readLockList(ctx context.Context, search string, from int) locksData {
	h := c.history()
	data := locksData{Search: search, From: from, History: h}
	stored := c.listProjects(ctx)
	projects := data.choosePage(c.projectsByLocks(stored), stored)

	// Only the first page of each project's locks is listed below. That page may not include contended locks or exact
	// matches, so read those individually by name.
	recent := audit.Query{Classes: []audit.Class{audit.Unchanged}, Since: time.Now().Add(-contentionWindow), Limit: maxRefusals}
	refused := refusedByLock(h.find(ctx, recent).Entries)
	extra := mostRefused(refused, mask.Name(search))
	if data.Elsewhere {
		exact, err := c.findEverywhere(ctx, search, stored.ids[:stored.holding])
		if lower := strings.ToLower(search); err == nil && lower != search {
			var inLowercase []backend.LockID
			inLowercase, err = c.findEverywhere(ctx, lower, stored.ids[:stored.holding])
			exact = slices.Concat(exact, inLowercase)
		}
		extra = append(extra, exact[:min(len(exact), maxRows)]...)
		data.More = len(exact) > maxRows
		data.ListProblem = cmp.Or(data.ListProblem, err)
	}

	found := c.readLocks(ctx, &data, projects, extra)
	if data.Problem == nil && !data.Unread {
		found = append(found, c.readIgnoringCase(ctx, projects, search)...)
	}
	found = withoutDuplicates(found)
	data.IgnoresCase = slices.ContainsFunc(found, func(row Row) bool { return !data.matchesCase(row) })

	rows, done := splitMarks(found)
	c.addDemand(rows, refused)

	// Sort twice. The first sort makes addTTLs start with the most urgent rows, in case it runs out of time. The second
	// is needed because a TTL can reveal that a lease is overdue, which makes its row more urgent.
	order := exactFirst(search)
	slices.SortFunc(rows, order)
	c.addTTLs(ctx, h, rows)
	slices.SortFunc(rows, order)

	data.Rows = groupSlots(rows)[:min(len(rows), maxRows)]
	data.Done = done[:min(len(done), maxRows)]
	data.More = data.More || max(len(rows), len(done)) > maxRows
	return data
}

// matchesCase reports whether the lock's name starts with the search text exactly as it was typed.
func (data *locksData) matchesCase(row Row) bool {
	return strings.HasPrefix(mask.Name(row.Key), mask.Name(data.Search))
}

// choosePage returns the projects on the current page and records the pagination state in data. The given list must
// start with the projects that hold locks.
func (data *locksData) choosePage(all []uuid.UUID, stored *listing) []uuid.UUID {
	data.From = min(max(data.From, 0), len(all))
	end := min(data.From+maxProjects, len(all))
	if end < len(all) {
		data.Next = end
	}

	onEarlierPage := stored.holding > 0 && data.From > 0
	data.Elsewhere = onEarlierPage || stored.holding > end
	data.ListProblem = stored.err
	data.ListAge = stored.age()
	data.Held = stored.locks
	return all[data.From:end]
}

// readLocks returns each project's first page of locks, plus any of the extra locks that are currently held. It records
// store errors and latency in data.
func (c *Console) readLocks(ctx context.Context, data *locksData, projects []uuid.UUID, extra []backend.LockID) []Row {
	ctx, cancel := context.WithTimeout(ctx, c.StoreTimeout)
	defer cancel()

	data.Projects = make([]projectState, len(projects))
	pages := make([][]Row, len(extra))
	var all sync.WaitGroup
	all.Go(func() { data.Problem = c.Store.Ping(ctx) })
	for i, id := range projects {
		all.Go(func() { data.Projects[i] = c.readProject(ctx, id, data.Search, "") })
	}
	for i, lock := range extra {
		all.Go(func() { pages[i] = c.read(ctx, lock) })
	}
	all.Wait()

	for _, p := range data.Projects {
		pages = append(pages, p.Rows)
		data.More = data.More || p.Next != ""
		data.Unread = data.Unread || p.Problem != nil
		data.Latency = max(data.Latency, p.Latency)
	}
	return slices.Concat(pages...)
}

// withoutDuplicates returns one row for each lock, in no particular order.
func withoutDuplicates(all []Row) []Row {
	rows := map[backend.LockID]Row{}
	for _, row := range all {
		rows[row.id()] = row
	}
	return slices.Collect(maps.Values(rows))
}

// exactFirst returns a comparison function that puts exact matches for name first and otherwise sorts by urgency.
func exactFirst(name string) func(a, b Row) int {
	return func(a, b Row) int { return cmp.Or(compareBool(b.Key == name, a.Key == name), byUrgency(a, b)) }
}

// byUrgency sorts contended locks first, then those whose holder may have crashed, then those held longest.
func byUrgency(a, b Row) int {
	return cmp.Or(
		cmp.Compare(b.Waiting, a.Waiting),
		cmp.Compare(b.Refused, a.Refused),
		compareBool(b.Overdue(), a.Overdue()),
		a.AcquiredAt.Compare(b.AcquiredAt),
		cmp.Compare(a.Key, b.Key),
	)
}

// compareBool orders false before true.
func compareBool(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// read reads one lock. It returns no row if the lock is free.
func (c *Console) read(ctx context.Context, id backend.LockID) []Row {
	key, err := c.realName(ctx, id.Project, id.Key)
	if err != nil || key == "" {
		return nil
	}

	d, err := c.peek(ctx, id.Project, lockcore.Command{Op: lockcore.Read, Key: key})
	if err != nil || !d.Lease.Held() {
		return nil
	}
	return []Row{{Project: c.projectByID(id.Project), Key: key, Lease: Lease{Result: d.Lease, At: d.At}}}
}

// mostRefused returns the locks with the most refused requests, among those whose names start with prefix.
func mostRefused(refused map[backend.LockID]int, prefix string) []backend.LockID {
	locks := slices.SortedFunc(maps.Keys(refused), func(a, b backend.LockID) int {
		return cmp.Or(cmp.Compare(refused[b], refused[a]), cmp.Compare(a.Key, b.Key))
	})
	locks = slices.DeleteFunc(locks, func(id backend.LockID) bool { return !strings.HasPrefix(id.Key, prefix) })
	return locks[:min(len(locks), maxContended)]
}

func lockPath(project uuid.UUID, key string) string {
	return display.ProjectPath(project) + "/locks/" + url.PathEscape(mask.Name(key))
}
