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

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/text/spelling"
)

const pageProjects = 50

type projectsData struct {
	Periods    []Period
	Period     Period
	Month      string // the month, like 2026-11; empty if Period is a day
	Name, Sort string // the query parameters name and sort
	Usage      *Usage
	Rows       []ProjectRow
	HasCredits bool   // true if the list has a column for credits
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
	Unread    bool // true if the project has a month of its own, whose usage can't be read
}

// projects serves a page of the list of projects, with their usage in the chosen billing period.
func (c *Console) projects(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	data := projectsData{Periods: billingPeriods(1, time.Now()), Name: strings.TrimSpace(query.Get("name")), Sort: query.Get("sort"), Usage: c.usage()}
	chosen := slices.IndexFunc(data.Periods, func(p Period) bool { return p.ID == cmp.Or(query.Get("period"), "month") })
	if chosen < 0 || !slices.Contains([]string{"", "limited"}, data.Sort) {
		c.notFound(w, r, "No such list", "The periods are today, yesterday, month and last-month. The only other order is sort=limited.")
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

// listedProject has what the list needs to order a project. It's small, because a view has one for every project, and a
// ProjectRow only for those on its page.
type listedProject struct {
	id   uuid.UUID
	used *usage.Row // shared with other views
}

// matchingProjects returns the projects that match the name filter, the busiest first. It ends with the projects that are
// in the policy or the store, but had no requests in the period.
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

// addPolicies adds the plan, the state, the limits and the quotas to each row.
func (c *Console) addPolicies(ctx context.Context, data *projectsData) {
	billingUsage := c.usage() // apart from the page's usage, so that a failure leaves the other columns filled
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

// readBillingMonth compares the quotas with the project's own month. The other columns keep the calendar month, so that
// rows can be compared.
func (row *ProjectRow) readBillingMonth(ctx context.Context, u *Usage, month Period, limits policy.Limits) {
	days := u.read(ctx, usage.Query{Project: row.ID, Since: month.Start, Until: month.End, By: usage.ByDay})
	tile := newTile(month, sumOf(days, month), limits)
	row.Quota = tile.Quota
	row.CreditQuota = tile.CreditQuota
	row.Unread = u.Problem != nil
}

// matches reports whether the name contains a text, or the id starts with it. The text comes from [spelling.Fold].
func (p Project) matches(folded string) bool {
	return strings.Contains(spelling.Fold(p.Name), folded) || strings.HasPrefix(p.ID.String(), folded)
}
