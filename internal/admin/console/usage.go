package console

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/project-locks/gateway/internal/quota/usage"
)

const (
	day = 24 * time.Hour

	usageTimeout = 4 * time.Second // timeout for a page's usage reads, and for each read of jobs, keys or changes
	chartHours   = 48
	chartDays    = 35
)

var trafficSeries = []Series{{"used", "forwarded"}, {"failed", "failed at the API"}, {"locks", "lock requests"}, {"refused", "over a limit"}}

// Usage reads usage records on behalf of one page. It keeps any read error, along with warnings about incomplete totals.
type Usage struct {
	Problem error
	Caveats []string
	Began   time.Time // when usage counting began, if a query reaches back further; shown only next to the affected totals

	console  *Console
	deadline time.Time
}

func (c *Console) usage() *Usage { return &Usage{console: c, deadline: time.Now().Add(usageTimeout)} }

// read returns the rows for q, or none if usage can't be read. The rows are cached, so callers must not modify them.
// The times in q should be whole hours so that the next refresh hits the cache.
func (u *Usage) read(ctx context.Context, q usage.Query) []usage.Row {
	if u.Problem != nil {
		return nil
	}

	ctx, cancel := context.WithDeadline(ctx, u.deadline)
	defer cancel()
	result, err := u.console.sums.Get(q, func() (usage.Result, error) { return u.console.Usage.Read(ctx, q) })
	u.Problem = err

	u.Began = cmp.Or(result.Began, u.Began)
	u.addCaveats(result.CaveatsSinceBegan())
	return result.Rows
}

func (u *Usage) addCaveats(caveats []string) {
	for _, caveat := range caveats {
		if !slices.Contains(u.Caveats, caveat) {
			u.Caveats = append(u.Caveats, caveat)
		}
	}
}

// Sum is the total usage for a period.
type Sum struct {
	usage.Counts
	Credits int64
	Name    string // name of the period
	Note    string // caveat shown if counting began after the period started
}

// shownSum is like sumOf but also sets the Note field if counting began after the period started.
func (u *Usage) shownSum(rows []usage.Row, p Period) Sum {
	sum := sumOf(rows, p)
	switch {
	case !u.Began.After(p.Start):
	case p.contains(u.Began):
		sum.Note = "Counting began " + u.Began.UTC().Format("2 Jan 15:04")
	default:
		sum.Note = "Before counting began"
	}
	return sum
}

// sumOf adds up the hourly or daily rows that fall within p.
func sumOf(rows []usage.Row, p Period) Sum {
	sum := Sum{Name: p.Name}
	for _, row := range rows {
		if p.contains(row.Time) {
			sum.Add(row.Counts)
			sum.Credits += row.Credits
		}
	}
	return sum
}

// trafficColumns returns one column for each period, in the same order.
func trafficColumns(rows []usage.Row, periods []Period) []Column {
	columns := make([]Column, len(periods))
	for i, p := range periods {
		sum := sumOf(rows, p)
		columns[i] = Column{
			Name:   p.Name,
			Tick:   p.tick(),
			Values: []int64{sum.Requests - sum.Failed, sum.Failed, sum.LockRequests, sum.Limited + sum.LockLimited},
		}
	}
	return columns
}
