package console

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/admin/status"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/audit/report"
	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/quota/usage"
)

// overviewLocks is how many locks the overview shows.
const overviewLocks = 10

type overviewData struct {
	locksData
	Notices  []health.Notice
	Critical string // title of the first critical notice; may be empty
	Failures report.FailureSummary

	// IsAPIFailing is true if a notice or the failure summary says that requests are failing. The tiles then show the
	// recent failures instead of the usage counters, which omit requests that didn't reach the API.
	IsAPIFailing bool

	MayBeFailing bool // true if a few requests failed with no success since, and nothing else on the page says so

	Above, Below []health.Notice // the notices shown above and below the failure summary

	Usage    *Usage
	LastDay  Sum
	Traffic  Chart
	Fleet    Fleet
	Forwards bool // false if the gateway serves only locks
	HasLocks bool // whether to show lock statistics
	MoreRows bool // true if there are more locks than the overview shows
}

// overview serves the console's home page, which shows notices, traffic and the most urgent locks. If the request has
// search parameters, it serves search results instead.
func (c *Console) overview(w http.ResponseWriter, r *http.Request) {
	if query := r.URL.Query(); query.Has("q") || query.Has("from") {
		c.search(w, r)
		return
	}

	c.render(w, r, http.StatusOK, "overview", c.readOverview(r.Context()))
}

func (c *Console) readOverview(ctx context.Context) overviewData {
	data := overviewData{Usage: c.usage()}
	hours := latest(chartHours, hourOf, time.Now())

	var byHour []usage.Row
	var current status.Report
	var all sync.WaitGroup // in parallel, so that an unavailable store costs only one timeout
	all.Go(func() { current = c.Status.Read(ctx) })
	all.Go(func() { data.Failures = c.Failures.Summary(ctx) })
	all.Go(func() { data.locksData = c.readLockList(ctx, "", 0) })
	all.Go(func() {
		byHour = data.Usage.read(ctx, usage.Query{Since: hours[0].Start, By: usage.ByHour, Total: true})
	})
	all.Wait()

	data.Forwards = c.forwards()
	data.addTraffic(byHour, hours, c.Start != nil)

	if c.AuditForwarded() != configs.AuditAll { // the history, which covers all gateways, can't show a recovery
		if route, at := c.Unrecovered(auditlog.FailureSpan); !at.IsZero() {
			data.Failures.Unrecovered = &report.RouteFailure{Route: route, At: at}
		}
	}
	data.addNotices(current.Notices)
	data.Fleet = Fleet{current.Fleet, c.Alone}

	data.MoreRows = data.More || data.Elsewhere || len(data.Rows) > overviewLocks
	data.Rows = data.Rows[:min(len(data.Rows), overviewLocks)]
	data.Done = data.Done[:min(len(data.Done), overviewLocks)]
	return data
}

// addNotices puts the urgent notices above the failure summary and the rest below it.
func (data *overviewData) addNotices(notices []health.Notice) {
	data.Notices = notices
	isReported := data.Failures.Sentence != "" || slices.ContainsFunc(notices, isAboutFailingAPI)
	data.MayBeFailing = data.Failures.Unrecovered != nil && !isReported
	data.IsAPIFailing = isReported || (data.MayBeFailing && data.Failures.Count != "")
	if len(notices) > 0 && notices[0].Severity == health.Critical {
		data.Critical = notices[0].Title
	}

	byRank := func(a, b health.Notice) int { return cmp.Compare(rankOf(a), rankOf(b)) }
	for _, notice := range slices.SortedStableFunc(slices.Values(notices), byRank) {
		if rankOf(notice) != notUrgent || data.Failures.Sentence == "" {
			data.Above = append(data.Above, notice)
		} else {
			data.Below = append(data.Below, notice)
		}
	}
}

// noticeRank orders the overview's notices. A phone shows only the first three, so the API comes before jobs: there can
// be many of those, and they often fail because the API does.
type noticeRank int

const (
	criticalProblem noticeRank = iota
	failingAPI
	criticalJob
	notUrgent
)

func rankOf(notice health.Notice) noticeRank {
	isCritical := notice.Severity == health.Critical
	isAboutJob := notice.Code == health.JobOverdue.Code || notice.Code == health.JobFailed.Code
	switch {
	case isCritical && isAboutJob:
		return criticalJob
	case isCritical:
		return criticalProblem
	case isAboutFailingAPI(notice):
		return failingAPI
	}
	return notUrgent
}

// isAboutFailingAPI reports whether the notice, or a problem that it replaces, is about a failing route or instance.
func isAboutFailingAPI(notice health.Notice) bool {
	codes := []string{health.RouteFailing.Code, health.InstanceFailing.Code}
	return slices.Contains(codes, notice.Code) ||
		slices.ContainsFunc(notice.Replaces, func(p health.Problem) bool { return slices.Contains(codes, p.Code) })
}

// forwards reports whether the gateway may forward requests.
func (c *Console) forwards() bool { return c.AuditForwarded() != "" }

// addTraffic adds the hourly totals and decides whether to show lock statistics. Call it after the locks have been read.
func (data *overviewData) addTraffic(rows []usage.Row, hours []Period, isDev bool) {
	all := sumOf(rows, Period{Start: hours[0].Start, End: hours[len(hours)-1].End})
	hasAsked := all.LockRequests+all.LockLimited > 0
	hasSome := data.Held > 0 || len(data.Rows)+len(data.Done) > 0
	isUnknown := data.Problem != nil || data.ListProblem != nil || data.Unread
	isNewcomer := isDev && all.Requests == 0 // show new users the empty lock list, which links to the start page
	data.HasLocks = !data.Forwards || hasAsked || hasSome || isUnknown || isNewcomer

	data.LastDay = data.Usage.shownSum(rows, last24Hours(hours[len(hours)-1].Start))
	data.Traffic = newChart("Requests by hour across all projects", trafficSeries, trafficColumns(rows, hours), 0, "")
	if !data.HasLocks {
		data.Traffic.Series = slices.DeleteFunc(slices.Clone(trafficSeries), func(s Series) bool { return s.Class == "locks" })
	}
}
