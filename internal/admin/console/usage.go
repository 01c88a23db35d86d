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

	usageTimeout = 4 * time.Second // time limit for a page's reads of usage, and for each list
	chartHours   = 48
	chartDays    = 35
)

var trafficSeries = []Series{{"used", "forwarded"}, {"failed", "failed at the API"}, {"locks", "lock requests"}, {"refused", "over a limit"}}

// Usage is what one page knows about usage: what it couldn't read, and what the sums lack.
type Usage struct {
	Problem error
	Caveats []string
	Began   time.Time // when counting began, if a read has reached further back; only the sums that this changes say so

	console  *Console
	deadline time.Time
}

func (c *Console) usage() *Usage { return &Usage{console: c, deadline: time.Now().Add(usageTimeout)} }

// read returns the rows for a query, or none if usage can't be read. The rows are cached, so callers must not change them.
// The query's times should be whole hours, so that the next refresh finds the result in the cache.
func (u *Usage) read(ctx context.Context, q usage.Query) []usage.Row {
	if u.Problem != nil {
		return nil
	}

	ctx, cancel := context.WithDeadline(ctx, u.deadline)
	defer cancel()
	answer, err := u.console.sums.Get(q, func() (usage.Answer, error) { return u.console.Usage.Read(ctx, q) })
	u.Problem = err

	u.Began = cmp.Or(answer.Began, u.Began)
	u.addCaveats(answer.CaveatsSinceBegan())
	return answer.Rows
}

func (u *Usage) addCaveats(caveats []string) {
	for _, caveat := range caveats {
		if !slices.Contains(u.Caveats, caveat) {
			u.Caveats = append(u.Caveats, caveat)
		}
	}
}

// Sum is the usage of a period.
type Sum struct {
	usage.Counts
	Credits int64
	Name    string // name of the period
	Note    string // says so if counting began after the period's start
}

// shownSum is sumOf, for a figure that a page shows.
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

// sumOf adds up the rows of hours or days in a period.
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
