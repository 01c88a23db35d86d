package usage

import (
	"time"

	"github.com/google/uuid"
)

// This file decides what has to be read after a tick. It has no I/O, clock or lock.

const (
	// All balances are read at each tick, so that even a gateway without requests knows who has used up a quota. Each
	// projectsPerTick projects add one tick to that interval, up to idleLoadInterval. That longest interval also
	// applies if no gateway has had a request for quietTime.
	projectsPerTick  = 10_000
	idleLoadInterval = time.Minute
	quietTime        = 10 * time.Minute

	// The balances that are in use wait this long for a scan, which saves them a read of their own.
	shortScan = time.Second
)

// scanSchedule is what a balanceReader remembers from one scan to the next.
type scanSchedule struct {
	next          time.Time // time of the next scan
	nextLastMonth time.Time // time after which a scan also looks for the projects of last month
	total         Amount    // total of all projects in this calendar month
	changed       time.Time // time of the last change of that total
}

// note schedules the next scan, given the result of the one that started at began.
func (s *scanSchedule) note(began time.Time, stored map[uuid.UUID]storedAmounts) {
	var total Amount
	for _, amounts := range stored {
		total = total.plus(amounts.month)
	}
	if total != s.total || s.changed.IsZero() {
		s.total = total
		s.changed = began
	}

	interval := min(writeInterval*time.Duration(1+len(stored)/projectsPerTick), idleLoadInterval)
	if began.Sub(s.changed) > quietTime {
		interval = idleLoadInterval
	}
	s.next = began.Add(interval - writeInterval/2) // a little early, because ticks aren't exact
}

// task is what has to be done about all balances.
type task int

const (
	noTask    task = iota
	forgetAll      // no project has a quota
	scanThisMonth
	// A project with a billing day may have used up its month before the 1st, and have no usage since. Last month's
	// sums name such projects. Once one has a balance, that keeps being read.
	scanBothMonths
)

// situation is what the next task depends on, apart from the schedule.
type situation struct {
	now            time.Time
	hasLimits      bool
	hasBillingDays bool
}

// due returns what has to be read now.
func (s scanSchedule) due(in situation) task {
	switch {
	case !in.hasLimits:
		return forgetAll
	case in.now.Before(s.next):
		return noTask
	case in.hasBillingDays && !in.now.Before(s.nextLastMonth):
		return scanBothMonths
	}
	return scanThisMonth
}
