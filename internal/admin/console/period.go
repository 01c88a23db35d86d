package console

import (
	"time"

	"github.com/project-locks/gateway/internal/quota/usage"
)

// hourLayout is the format of an hour in a page's URL. Days use time.DateOnly.
const hourLayout = "2006-01-02T15"

// Period is a span of whole hours, in UTC.
type Period struct {
	ID, Name   string // URL form and display form of the period
	Start, End time.Time
}

func (p Period) contains(t time.Time) bool { return !t.Before(p.Start) && t.Before(p.End) }

func (p Period) isDay() bool { return p.ID == "today" || p.ID == "yesterday" }

// tick returns the axis label for the period's bar. Most bars have none.
func (p Period) tick() string {
	isDay := p.End.Sub(p.Start) == day
	switch {
	case isDay && p.Start.Weekday() == time.Monday:
		return p.Start.Format("2 Jan")
	case isDay || p.Start.Hour()%12 != 0:
		return ""
	case p.Start.Hour() == 0:
		return p.Start.Format("2 Jan")
	}
	return p.Start.Format("15:04")
}

func hourOf(t time.Time) Period {
	start := t.UTC().Truncate(time.Hour)
	return Period{start.Format(hourLayout), start.Format("2 Jan 15:04"), start, start.Add(time.Hour)}
}

func dayOf(t time.Time) Period {
	start := t.UTC().Truncate(day)
	return Period{start.Format(time.DateOnly), start.Format("Mon 2 Jan"), start, start.Add(day)}
}

// parsePeriod parses the ID of an hour or a day.
func parsePeriod(id string) (p Period, ok bool) {
	if t, err := time.Parse(hourLayout, id); err == nil {
		return hourOf(t), true
	}
	if t, err := time.Parse(time.DateOnly, id); err == nil {
		return dayOf(t), true
	}
	return Period{}, false
}

// latest returns the last n periods up to now, oldest first. periodOf is either hourOf or dayOf.
func latest(n int, periodOf func(time.Time) Period, now time.Time) []Period {
	periods := make([]Period, n)
	for i := n - 1; i >= 0; i-- {
		periods[i] = periodOf(now)
		now = periods[i].Start.Add(-time.Second)
	}
	return periods
}

func last24Hours(now time.Time) Period {
	end := hourOf(now).End
	return Period{Name: "the last 24 hours", Start: end.Add(-day), End: end}
}

// billingPeriods returns today, yesterday, this month and last month, in this order. Months begin on billingDay.
func billingPeriods(billingDay int, now time.Time) []Period {
	today := dayOf(now)
	month := usage.BillingMonth(billingDay, now)
	lastMonth := usage.BillingMonth(billingDay, month.Start.Add(-day))
	return []Period{
		{"today", "Today", today.Start, today.End},
		{"yesterday", "Yesterday", today.Start.Add(-day), today.Start},
		{"month", "This month", month.Start, today.End},
		{"last-month", "Last month", lastMonth.Start, lastMonth.End},
	}
}
