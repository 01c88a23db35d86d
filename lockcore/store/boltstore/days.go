package boltstore

import (
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/ratelimit"
)

// maxDayCallers is the maximum number of callers tracked per day across all projects. That many take about 50 MB.
const maxDayCallers = 1_000_000

// days holds today's per-caller request counts.
type days struct {
	start   time.Time
	counts  map[uuid.UUID]map[uuid.UUID]int64 // request counts by project, then caller
	callers int                               // number of callers across all projects
}

// get returns today's counts for a request's caller. When a new day has begun, it first drops all counts.
func (d *days) get(charge ratelimit.Charge, now time.Time) ratelimit.Day {
	if start := ratelimit.DayStart(now); !start.Equal(d.start) {
		*d = days{start: start, counts: map[uuid.UUID]map[uuid.UUID]int64{}}
	}

	counts := d.counts[charge.Project]
	return ratelimit.Day{Start: d.start, Count: counts[charge.Caller], Callers: int64(len(counts)), Full: d.callers >= maxDayCallers}
}

// set stores a caller's daily count after a request is admitted. Call get first.
func (d *days) set(charge ratelimit.Charge, day ratelimit.Day) {
	if day.Count == 0 {
		return
	}

	counts := d.counts[charge.Project]
	if counts == nil {
		counts = map[uuid.UUID]int64{}
		d.counts[charge.Project] = counts
	}
	if counts[charge.Caller] == 0 {
		d.callers++
	}
	counts[charge.Caller] = day.Count
}

// KeepsDays implements store.DayKeeper.
func (*boltStore) KeepsDays() bool { return true }
