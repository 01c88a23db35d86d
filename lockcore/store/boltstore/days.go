package boltstore

import (
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/ratelimit"
)

// maxDayCallers is how many callers of all projects are counted in a day. They take up to about 50 MB.
const maxDayCallers = 1_000_000

// days are today's counts of callers. Like the callers' counts per minute, they're only in memory.
type days struct {
	start   time.Time
	counts  map[uuid.UUID]map[uuid.UUID]int64 // requests of each caller of each project
	callers int                               // number of callers in all projects
}

// get returns today's counts for a request's caller. When a new day has begun, it first drops all counts.
func (d *days) get(charge ratelimit.Charge, now time.Time) ratelimit.Day {
	if start := ratelimit.DayStart(now); !start.Equal(d.start) {
		*d = days{start: start, counts: map[uuid.UUID]map[uuid.UUID]int64{}}
	}

	counts := d.counts[charge.Project]
	return ratelimit.Day{Start: d.start, Count: counts[charge.Caller], Callers: int64(len(counts)), Full: d.callers >= maxDayCallers}
}

// set saves a caller's day after the rule has counted a request. get must have been called first.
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
func (*Store) KeepsDays() bool { return true }
