package console

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/protocol"
)

// plotMinutes is the number of minutes in the lock quota chart.
const plotMinutes = 60

// Minute is a project's lock quota usage during one minute.
type Minute struct {
	Start   time.Time
	Used    int64 // requests that counted against the quota
	Refused int64 // requests over the quota
}

// projectMinute is the cache key for a project's quota usage in a past minute.
type projectMinute struct {
	project uuid.UUID
	start   int64 // Unix seconds
}

// readMinutes returns a project's per-minute lock quota usage for the last hour, based on its latest events. For a busy
// project, those events don't cover the whole hour, so readMinutes also reads the last few events of each earlier
// minute. A few are enough because each event records how much of the quota had been used.
func (c *Console) readMinutes(ctx context.Context, h *History, project uuid.UUID, latest audit.Page) []Minute {
	current := time.Now().Truncate(time.Minute)
	minutes := make([]Minute, plotMinutes)
	for i := range slices.Backward(minutes) {
		m := &minutes[i]
		m.Start = current.Add(time.Duration(i-plotMinutes+1) * time.Minute)
		end := audit.Position{UnixNano: m.Start.Add(time.Minute).UnixNano()}
		if end.UnixNano > latest.Next.UnixNano { // the latest events cover at least part of this minute
			m.count(latest.Entries)
			continue
		}

		// Usage in a past minute can't change, so read it once and cache it.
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

// count updates m from the requests that both began and ended in this minute. It skips requests that span two minutes,
// since their events may report the other minute's quota usage.
func (m *Minute) count(events []*audit.Entry) {
	for _, e := range events {
		if e.Time.Before(m.Start) || e.End().Sub(m.Start) >= time.Minute {
			continue
		}
		m.Used = max(m.Used, e.QuotaUsed)
		if e.Code == protocol.CodeRateLimited {
			m.Refused++
		}
	}
}

// minuteChart plots lock quota usage per minute. For the current minute, it uses the given quota, which comes from the
// store rather than the audit history.
func minuteChart(minutes []Minute, quota Quota) Chart {
	minutes[plotMinutes-1].Used = quota.Used

	columns := make([]Column, len(minutes))
	for i, m := range minutes {
		columns[i] = Column{Name: m.Start.UTC().Format("15:04"), Values: []int64{m.Used, m.Refused}}
		if m.Start.Minute()%15 == 0 {
			columns[i].Tick = columns[i].Name
		}
	}

	series := []Series{{"locks", "used"}, {"refused", "over quota"}}
	return newChart("Lock requests per minute in the last hour", series, columns, quota.Limit, limitdef.LocksPerMinute)
}
