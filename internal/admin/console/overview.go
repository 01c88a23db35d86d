package console

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/records/usage"
)

// overviewLocks is how many locks the overview shows.
const overviewLocks = 10

type overviewData struct {
	locksData
	Trouble     []Trouble
	Usage       *Usage
	LastDay     Sum
	Traffic     Chart
	Fleet       Fleet
	StoreListed bool // true if Trouble already says that the store is unavailable
	MoreRows    bool // true if there are more locks than the overview shows
}

// overview serves the console's home page: what needs attention, the traffic, and the most urgent locks. With the
// parameters of a search, it serves the search instead.
func (c *Console) overview(w http.ResponseWriter, r *http.Request) {
	if query := r.URL.Query(); query.Has("q") || query.Has("from") {
		c.search(w, r)
		return
	}

	c.render(w, r, http.StatusOK, "overview", c.readOverview(r.Context()))
}

func (c *Console) readOverview(ctx context.Context) overviewData {
	data := overviewData{Usage: c.usage()}
	var atLimit []Trouble
	var all sync.WaitGroup // in parallel, so that an unavailable store costs only one timeout
	all.Go(func() { data.locksData = c.readLockList(ctx, "", 0) })
	all.Go(func() { data.Fleet = c.readFleet(ctx) })
	all.Go(func() {
		data.readTraffic(ctx)
		atLimit = c.projectsAtLimit(ctx, data.Usage)
	})
	all.Wait()

	data.Trouble = slices.Concat(data.Fleet.trouble(), c.recoveries(), c.troubledJobs(), atLimit, data.unreadSources())
	slices.SortStableFunc(data.Trouble, func(a, b Trouble) int { return compareBool(b.Bad, a.Bad) }) // failures first: a phone shows only three entries
	data.StoreListed = slices.ContainsFunc(data.Trouble, func(t Trouble) bool { return t.Title == sentence(health.StoreUnavailable) })

	data.MoreRows = data.More || data.Elsewhere || len(data.Rows) > overviewLocks
	data.Rows = data.Rows[:min(len(data.Rows), overviewLocks)]
	data.Done = data.Done[:min(len(data.Done), overviewLocks)]
	return data
}

// unreadSources returns an entry for each source of the overview that can't be read.
func (data *overviewData) unreadSources() (all []Trouble) {
	if err := data.History.Problem; err != nil {
		text := "It only knows the latest requests at this gateway: " + err.Error()
		all = append(all, Trouble{Kind: "Console", Title: "This page is incomplete", Text: text})
	}
	if err := data.Fleet.Problem; err != nil {
		all = append(all, Trouble{Kind: "Console", Title: "Trouble at other gateways may be missing", Text: err.Error()})
	}
	return all
}

func (data *overviewData) readTraffic(ctx context.Context) {
	now := time.Now()
	hours := latest(chartHours, hourOf, now)
	rows := data.Usage.read(ctx, usage.Query{Since: hours[0].Start, By: usage.ByHour, Total: true})
	data.LastDay = sumOf(rows, last24Hours(now))
	data.Traffic = newChart("Requests of all projects by hour", trafficSeries, trafficColumns(rows, hours), 0, "")
}
