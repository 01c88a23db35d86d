package console

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/text/spelling"
)

const pageProjects = 50

type projectsData struct {
	Periods    []Period
	Period     Period
	Month      string // the month, like 2026-11; empty if Period is a day
	Name, Sort string // values of the "name" and "sort" query parameters
	Usage      *Usage
	Rows       []ProjectRow
	HasCredits bool   // true if the list has a column for credits
	Forwards   bool   // false if the gateway serves only locks
	Total      int64  // number of projects that match
	First      bool   // true on the first page
	Next       string // path of the next page; empty on the last
}

// ProjectRow is a project with its usage in a period.
type ProjectRow struct {
	Project
	Tile
	Plan      string
	Summary   LimitSummary
	Suspended bool
	Removed   bool
	Denied    bool // true if the policy refuses all of the project's requests
	Unread    bool // true if usage for the project's custom billing month can't be read
}

// projects serves one page of the project list, with each project's usage in the selected billing period.
func (c *Console) projects(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	data := projectsData{Periods: billingPeriods(1, time.Now()), Name: strings.TrimSpace(query.Get("name")), Sort: query.Get("sort"), Usage: c.usage()}
	data.Forwards = c.forwards()
	chosen := slices.IndexFunc(data.Periods, func(p Period) bool { return p.ID == cmp.Or(query.Get("period"), "month") })
	if chosen < 0 || !slices.Contains([]string{"", "limited"}, data.Sort) {
		c.notFound(w, r, "No such list", "The period must be today, yesterday, month or last-month. The only sort option is sort=limited.")
		return
	}

	data.Period = data.Periods[chosen]
	if strings.HasSuffix(data.Period.ID, "month") {
		data.Month = data.Period.Start.Format("2006-01")
	}

	listed := c.matchingProjects(r.Context(), &data)
	if data.Sort != "" {
		slices.SortStableFunc(listed, func(a, b listedProject) int { return cmp.Compare(b.used.Refusals(), a.used.Refusals()) })
	}

	from, _ := strconv.Atoi(query.Get("from")) // 0 if it's invalid
	from = min(max(from, 0), len(listed))
	end := min(from+pageProjects, len(listed))
	if end < len(listed) {
		data.Next = "/projects?" + url.Values{"period": {data.Period.ID}, "name": {data.Name}, "sort": {data.Sort}, "from": {strconv.Itoa(end)}}.Encode()
	}

	data.Total = int64(len(listed))
	data.HasCredits = c.Policy().Sets("cost") || slices.ContainsFunc(listed, func(p listedProject) bool { return p.used.Credits > 0 })
	data.First = from == 0
	for _, p := range listed[from:end] {
		sum := Sum{Counts: p.used.Counts, Credits: p.used.Credits}
		data.Rows = append(data.Rows, ProjectRow{Project: c.projectByID(p.id), Tile: Tile{Sum: sum}})
	}
	c.addPolicies(r.Context(), &data)

	c.render(w, r, http.StatusOK, "projects", data)
}

// listedProject holds just enough to sort the project list. It's kept small because each request builds one for every
// project, whereas ProjectRows are built only for the current page.
type listedProject struct {
	id   uuid.UUID
	used *usage.Row // shared with other requests; must not be modified
}

// matchingProjects returns the projects that match the name filter, busiest first. Projects that are in the policy or
// the store but had no requests in the period come last.
func (c *Console) matchingProjects(ctx context.Context, data *projectsData) []listedProject {
	active := data.Usage.read(ctx, usage.Query{Since: data.Period.Start, Until: data.Period.End, By: usage.ByProject})
	inPolicy := c.Policy().IDs()
	inStore := c.listProjects(ctx).ids

	expected := max(len(active), len(inPolicy), len(inStore))
	listed := make([]listedProject, 0, expected)
	seen := make(map[uuid.UUID]bool, expected)
	filter := spelling.Fold(data.Name)
	add := func(id uuid.UUID, used *usage.Row) {
		if !seen[id] && (filter == "" || c.projectByID(id).matches(filter)) {
			listed = append(listed, listedProject{id, used})
		}
		seen[id] = true
	}

	for i := range active {
		add(active[i].Project, &active[i])
	}
	nothing := &usage.Row{}
	for _, id := range slices.Concat(inPolicy, inStore) {
		add(id, nothing)
	}
	return listed
}

// addPolicies fills in each row's plan, state, limits and quotas.
func (c *Console) addPolicies(ctx context.Context, data *projectsData) {
	billingUsage := c.usage() // separate from data.Usage, so that a failure doesn't blank the other columns
	billingUsage.Problem = data.Usage.Problem

	for i := range data.Rows {
		row := &data.Rows[i]
		project := c.Policy().Project(row.ID)
		row.Plan = project.Plan
		row.Summary = summarizeLimits(c.Policy(), row.ID)
		row.Suspended = project.Suspended
		row.Removed = project.Removed
		row.Denied = project.Denied

		periods := billingPeriods(project.BillingDay, time.Now())
		own := periods[slices.IndexFunc(periods, func(p Period) bool { return p.ID == data.Period.ID })]
		row.Tile = newTile(own, row.Sum, project.Limits)
		if row.Dates != "" && (row.Quota != nil || row.CreditQuota != nil) {
			row.readBillingMonth(ctx, billingUsage, own, project.Limits)
		}
	}
	data.Usage.addCaveats(billingUsage.Caveats)
}

// readBillingMonth recomputes the row's quota usage over the project's own billing month. The other columns still use
// the calendar month so that rows are comparable.
func (row *ProjectRow) readBillingMonth(ctx context.Context, u *Usage, month Period, limits policy.Limits) {
	days := u.read(ctx, usage.Query{Project: row.ID, Since: month.Start, Until: month.End, By: usage.ByDay})
	tile := newTile(month, sumOf(days, month), limits)
	row.Quota = tile.Quota
	row.CreditQuota = tile.CreditQuota
	row.Unread = u.Problem != nil
}

// matches reports whether the search text is a substring of the project's name or a prefix of its id. The caller must
// first normalize the text with [spelling.Fold].
func (p Project) matches(folded string) bool {
	return strings.Contains(spelling.Fold(p.Name), folded) || strings.HasPrefix(p.ID.String(), folded)
}
