package boltstore

import (
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// maxPeriodCallers is the maximum number of per-caller counters across all projects and periods.
const maxPeriodCallers = 1_000_000

// periods holds the counters for the limits in Charge.Limits.
type periods struct {
	windows map[time.Duration]*window // the current window of each period that is in use
	callers int64                     // number of per-caller counters across all windows
}

// window holds one period's counters for all projects, since every project's window ends at the same time.
type window struct {
	end     time.Time
	counts  map[countID]int64
	callers map[uuid.UUID]int64 // number of per-caller counters in each project
}

type countID struct{ project, id uuid.UUID }

// advance drops the windows that have ended. The store's clock never goes back.
func (p *periods) advance(now time.Time) {
	for period, w := range p.windows {
		if now.Before(w.end) {
			continue
		}
		for _, n := range w.callers {
			p.callers -= n
		}
		delete(p.windows, period)
	}
}

// get returns the current value of the counter that a request uses for limit. It also returns how many more per-caller
// counters fit in that limit's window. Call advance first.
func (p *periods) get(charge *ratelimit.Charge, limit ratelimit.Limit, now time.Time) (count, space int64) {
	if p.windows == nil {
		p.windows = map[time.Duration]*window{}
	}
	w := p.windows[limit.Period]
	if w == nil {
		w = &window{end: limit.End(now), counts: map[countID]int64{}, callers: map[uuid.UUID]int64{}}
		p.windows[limit.Period] = w
	}

	count = w.counts[countID{charge.Project, limit.CountID(charge.Caller)}]
	return count, min(limit.MaxCallers()-w.callers[charge.Project], maxPeriodCallers-p.callers)
}

// set stores the count after a request is admitted. It ignores a count of 0, which means that there was no capacity for
// a new counter. Call get first.
func (p *periods) set(charge *ratelimit.Charge, limit ratelimit.Limit, count int64) {
	if count == 0 {
		return
	}

	w := p.windows[limit.Period]
	known := len(w.counts)
	w.counts[countID{charge.Project, limit.CountID(charge.Caller)}] = count
	if isNewCaller := limit.Scope == ratelimit.PerCaller && len(w.counts) > known; isNewCaller {
		w.callers[charge.Project]++
		p.callers++
	}
}

var _ store.LimitKeeper = (*boltStore)(nil)

// KeepsLimits implements store.LimitKeeper.
func (*boltStore) KeepsLimits() bool { return true }
