package console

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/quota/limitdef"
	"github.com/project-locks/gateway/middleware"
)

// plotMinutes is how many minutes the plot of the quota shows.
const plotMinutes = 60

// Minute is the use of a project's quota for locks in one minute.
type Minute struct {
	Start   time.Time
	Used    int64 // requests that counted against the quota
	Refused int64 // requests over the quota
}

// projectMinute is the key under which the use of a quota in a past minute is cached.
type projectMinute struct {
	project uuid.UUID
	start   int64 // Unix seconds
}

// readMinutes returns a project's minutes of the last hour, given its latest events. In a busy project, those don't cover
// the hour. For each earlier minute, it reads only the last few events, which record how much of the quota was used.
func (c *Console) readMinutes(ctx context.Context, h *History, project uuid.UUID, latest audit.Page) []Minute {
	current := time.Now().Truncate(time.Minute)
	minutes := make([]Minute, plotMinutes)
	for i := range slices.Backward(minutes) {
		m := &minutes[i]
		m.Start = current.Add(time.Duration(i-plotMinutes+1) * time.Minute)
		end := audit.Position{UnixNano: m.Start.Add(time.Minute).UnixNano()}
		if end.UnixNano > latest.Next.UnixNano { // the latest events reach back into this minute
			m.count(latest.Entries)
			continue
		}

		// A past minute no longer changes, so its use of the quota is read once and then cached.
		id := projectMinute{project, m.Start.Unix()}
		if !c.quotaUse.Contains(id) && h.hasTime() {
			sample := *m
			sample.count(h.find(ctx, audit.Query{ProjectID: project.String(), Classes: lockClasses, Since: m.Start, Before: end, Limit: 10}).Entries)
			if h.Problem == nil {
				c.quotaUse.Add(id, sample.Used)
			}
		}
		m.Used, _ = c.quotaUse.Get(id)
	}
	return minutes
}

// count adds the requests that began and ended in this minute. A request that spans two minutes may record the quota
// of the other one.
func (m *Minute) count(events []*audit.Entry) {
	for _, e := range events {
		if e.Time.Before(m.Start) || e.End().Sub(m.Start) >= time.Minute {
			continue
		}
		m.Used = max(m.Used, e.QuotaUsed)
		if e.Code == middleware.CodeRateLimited {
			m.Refused++
		}
	}
}

// minuteChart draws the minutes. For the current minute it uses quota, which comes from the store.
func minuteChart(minutes []Minute, quota Quota) Chart {
	minutes[plotMinutes-1].Used = quota.Used

	columns := make([]Column, len(minutes))
	for i, m := range minutes {
		columns[i] = Column{Name: m.Start.UTC().Format("15:04"), Values: []int64{m.Used, m.Refused}}
		if m.Start.Minute()%15 == 0 {
			columns[i].Tick = columns[i].Name
		}
	}

	series := []Series{{"locks", "used"}, {"refused", "over the quota"}}
	return newChart("Lock requests per minute in the last hour", series, columns, quota.Limit, limitdef.LocksPerMinute)
}
