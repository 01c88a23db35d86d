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
	StoreListed bool // Trouble says that the store is unavailable
	MoreRows    bool // the page of all locks has more
}

func (c *Console) overview(w http.ResponseWriter, r *http.Request) {
	if query := r.URL.Query(); query.Has("q") || query.Has("from") {
		c.search(w, r)
		return
	}
	ctx := r.Context()
	data := overviewData{Usage: c.usage()}
	var atLimit []Trouble
	var all sync.WaitGroup // so that a store that is down costs one timeout
	all.Go(func() { data.locksData = c.readLockList(ctx, "", 0) })
	all.Go(func() { data.Fleet = c.readFleet(ctx) })
	all.Go(func() {
		data.readTraffic(ctx)
		atLimit = c.projectsAtLimit(ctx, data.Usage)
	})
	all.Wait()

	data.Trouble = slices.Concat(data.Fleet.trouble(), c.recoveries(), c.troubledJobs(), atLimit)
	data.StoreListed = slices.ContainsFunc(data.Trouble, func(t Trouble) bool { return t.Title == sentence(health.StoreUnavailable) })
	data.MoreRows = data.More || data.Elsewhere || len(data.Rows) > overviewLocks
	data.Rows = data.Rows[:min(len(data.Rows), overviewLocks)]
	data.Done = data.Done[:min(len(data.Done), overviewLocks)]
	c.render(w, r, http.StatusOK, "overview", data)
}

func (data *overviewData) readTraffic(ctx context.Context) {
	now := time.Now()
	hours := latest(chartHours, hourOf, now)
	rows := data.Usage.read(ctx, usage.Query{Since: hours[0].Start, By: usage.ByHour, Total: true})
	data.LastDay = sumOf(rows, last24Hours(now))
	data.Traffic = newChart("Requests of all projects by hour", trafficSeries, trafficColumns(rows, hours), 0, "")
}
