package console

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

// These bound what the overview reads and shows.
const (
	maxProjects  = 20
	pageLocks    = 50 // of each project
	maxContended = 20
	maxRows      = 100
	maxRefusals  = 1000
)

type overviewData struct {
	Search       string
	Problem      error         // of the store
	Latency      time.Duration // of the slowest read; 0 without projects
	Recoveries   store.Recoveries
	Policy       policy.Status
	AuditProblem error
	WriteProblem error // of the history
	History      *History

	Projects    []projectState
	From, Next  int           // positions of this page and the next among all projects; Next is 0 on the last page
	ListProblem error         // why projects may be missing
	ListAge     time.Duration // of the list of projects; 0 if it's fresh
	Elsewhere   bool          // projects on other pages hold locks

	Rows, Done []Row
	More       bool // these projects have locks that aren't shown
	Unread     bool // the locks of a project couldn't be read
}

func (c *Console) overview(w http.ResponseWriter, r *http.Request) {
	ctx, h, search := r.Context(), c.history(), strings.TrimSpace(r.FormValue("q"))
	// The name of a lock can look like an id. With "from", or without the dashes, it's a search for locks.
	if id, err := uuid.Parse(search); err == nil && strings.Contains(search, "-") && !r.Form.Has("from") {
		http.Redirect(w, r, root(r)+c.pathOf(ctx, id), http.StatusSeeOther) //nolint:gosec // a path of ours with a UUID
		return
	}
	data := overviewData{Search: search, Policy: c.PolicyStatus(), AuditProblem: c.AuditProblem(), WriteProblem: c.Archive.Err(), History: h}
	if c.Recoverer != nil {
		data.Recoveries = c.Recoverer.Recoveries()
	}
	data.From, _ = strconv.Atoi(r.FormValue("from")) // 0 if it's invalid
	projects := c.chooseProjects(ctx, &data)
	refused := refusedByLock(h.find(ctx, audit.Query{Classes: []audit.Class{audit.Unchanged}, Since: time.Now().Add(-contention), Limit: maxRefusals}).Entries)

	rows, done := splitMarks(c.readLocks(ctx, &data, projects, mostRefused(refused, search)))
	c.addDemand(rows, refused)
	slices.SortFunc(rows, byUrgency) // so that the first rows get their TTLs first
	c.addTTLs(ctx, h, rows)
	slices.SortFunc(rows, byUrgency)
	data.Rows, data.Done = rows[:min(len(rows), maxRows)], done[:min(len(done), maxRows)]
	data.More = data.More || max(len(rows), len(done)) > maxRows
	c.render(w, r, http.StatusOK, "overview", data)
}

// chooseProjects returns the projects of this page, and notes what it leaves out.
func (c *Console) chooseProjects(ctx context.Context, data *overviewData) []uuid.UUID {
	stored := c.listProjects(ctx)
	all := c.projects(stored)
	data.From = min(max(data.From, 0), len(all))
	end := min(data.From+maxProjects, len(all))
	if end < len(all) {
		data.Next = end
	}
	data.ListProblem, data.Elsewhere = stored.err, stored.holding > end || stored.holding > 0 && data.From > 0
	data.ListAge = stored.age()
	return all[data.From:end]
}

// readLocks returns the first locks of the projects, and the contended ones. It notes the state of the store.
func (c *Console) readLocks(ctx context.Context, data *overviewData, projects []uuid.UUID, contended []store.LockID) []Row {
	ctx, cancel := context.WithTimeout(ctx, c.StoreTimeout)
	defer cancel()
	data.Projects = make([]projectState, len(projects))
	pages := make([][]Row, len(contended))
	var all sync.WaitGroup
	all.Go(func() { data.Problem = c.Store.Ping(ctx) })
	for i, id := range projects {
		all.Go(func() { data.Projects[i] = c.readProject(ctx, id, data.Search, "") })
	}
	for i, lock := range contended {
		all.Go(func() { pages[i] = c.read(ctx, lock) })
	}
	all.Wait()

	for _, p := range data.Projects {
		pages = append(pages, p.Rows)
		data.More, data.Unread = data.More || p.Next != "", data.Unread || p.Problem != nil
		data.Latency = max(data.Latency, p.Latency)
	}
	rows := map[store.LockID]Row{} // some may have been read twice
	for _, row := range slices.Concat(pages...) {
		rows[row.id()] = row
	}
	return slices.Collect(maps.Values(rows))
}

// byUrgency puts locks first that others want, then those whose holder may be gone, then those held
// for the longest time.
func byUrgency(a, b Row) int {
	return cmp.Or(
		cmp.Compare(b.Waiting, a.Waiting),
		cmp.Compare(b.Refused, a.Refused),
		compareBool(b.Overdue(), a.Overdue()),
		a.AcquiredAt.Compare(b.AcquiredAt),
		cmp.Compare(a.Key, b.Key),
	)
}

func compareBool(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// pathOf returns the page about the project with this id, if there is one, or else about the request.
func (c *Console) pathOf(ctx context.Context, id uuid.UUID) string {
	if c.isProject(ctx, id) {
		return "/projects/" + id.String()
	}
	return "/requests/" + id.String()
}

// read reads one lock. It returns no row if the lock is free.
func (c *Console) read(ctx context.Context, id store.LockID) []Row {
	d, err := c.ask(ctx, id.Project, lockcore.Command{Op: lockcore.Read, Key: id.Key})
	if err != nil || !d.Lease.Held() {
		return nil
	}
	return []Row{{Project: c.named(id.Project), Key: id.Key, Lease: Lease{Result: d.Lease, At: d.At}}}
}

// mostRefused returns the locks that most requests were refused for. They may not be among the first
// of their project.
func mostRefused(refused map[store.LockID]int, prefix string) []store.LockID {
	locks := slices.SortedFunc(maps.Keys(refused), func(a, b store.LockID) int {
		return cmp.Or(cmp.Compare(refused[b], refused[a]), cmp.Compare(a.Key, b.Key))
	})
	locks = slices.DeleteFunc(locks, func(id store.LockID) bool { return !strings.HasPrefix(id.Key, prefix) })
	return locks[:min(len(locks), maxContended)]
}

func lockPath(project uuid.UUID, key string) string {
	return "/projects/" + project.String() + "/locks/" + url.PathEscape(key)
}
