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

	c.render(w, r, http.StatusOK, "overview", c.readOverview(r.Context(), false))
}

// readOverview reads the data of the overview. The page has places of its own to say that the store or usage can't be
// read. If listsAll is true, Trouble says that too.
func (c *Console) readOverview(ctx context.Context, listsAll bool) overviewData {
	data := overviewData{Usage: c.usage()}
	var atLimit, expired []Trouble
	var keysErr error
	var all sync.WaitGroup // in parallel, so that an unavailable store costs only one timeout
	all.Go(func() { data.locksData = c.readLockList(ctx, "", 0) })
	all.Go(func() { data.Fleet = c.readFleet(ctx) })
	all.Go(func() { expired, keysErr = c.expiredKeys(ctx) })
	all.Go(func() {
		data.readTraffic(ctx)
		atLimit = c.projectsAtLimit(ctx, data.Usage)
	})
	all.Wait()

	unread := data.unreadSources(c.Gateway, keysErr, listsAll)
	data.Trouble = slices.Concat(data.Fleet.trouble(unread), c.recoveries(), c.troubledJobs(), expired, atLimit)
	slices.SortStableFunc(data.Trouble, compareUrgency) // a phone shows only three entries
	data.StoreListed = slices.ContainsFunc(data.Trouble, func(t Trouble) bool {
		return t.Title == sentence(health.StoreUnavailable) || slices.Contains(t.replaced, sentence(health.StoreUnavailable))
	})

	data.MoreRows = data.More || data.Elsewhere || len(data.Rows) > overviewLocks
	data.Rows = data.Rows[:min(len(data.Rows), overviewLocks)]
	data.Done = data.Done[:min(len(data.Done), overviewLocks)]
	return data
}

// unreadSources returns an entry for each source of the overview that this gateway can't read.
func (data *overviewData) unreadSources(gateway string, keysErr error, listsAll bool) (all []Trouble) {
	add := func(t Trouble, err error) {
		if err != nil {
			t.Text += health.OneLine(err.Error())
			t.at = []string{gateway}
			all = append(all, t)
		}
	}

	add(Trouble{Kind: "Console", Title: historyUnread, Text: "It only knows the latest requests at this gateway: "}, data.History.Problem)
	add(Trouble{Kind: "Console", Title: fleetUnread}, data.Fleet.Problem)
	add(Trouble{Kind: "Console", Title: keysUnread}, keysErr)
	if listsAll {
		add(Trouble{Bad: true, Kind: "Store", Title: storeUnread}, data.Problem)
		add(Trouble{Kind: "Console", Title: usageUnread}, data.Usage.Problem)
	}
	return all
}

func (data *overviewData) readTraffic(ctx context.Context) {
	now := time.Now()
	hours := latest(chartHours, hourOf, now)
	rows := data.Usage.read(ctx, usage.Query{Since: hours[0].Start, By: usage.ByHour, Total: true})
	data.LastDay = data.Usage.shownSum(rows, last24Hours(now))
	data.Traffic = newChart("Requests of all projects by hour", trafficSeries, trafficColumns(rows, hours), 0, "")
}
