package ratelimit

import "time"

// count is the state of one limit while a request is decided.
type count struct {
	Limit
	used  int64
	space int64 // number of counts that its scope and period can still get
}

// The positions in a request's counts. The caller's minute and day have fields of their own in the exported types, which
// other people's stores rely on. open, keep and report translate those, so that the rule treats all limits alike.
const (
	callerMinute = iota
	callerDay
	firstListed
)

func (c count) isFull() bool { return c.Max != Unlimited && c.used >= c.Max }

// addToAll adds an admitted request to its counts, except to new ones that the store has no space for.
func addToAll(counts []count) {
	for i := range counts {
		switch c := &counts[i]; {
		case c.Max == Unlimited:
		case c.used > 0 || c.Scope == Shared:
			c.used++
		case c.space > 0:
			c.used = 1
			takeSpace(counts, c.Limit)
		}
	}
}

// takeSpace subtracts a limit's new count from the space of all that are stored with it.
func takeSpace(counts []count, l Limit) {
	for i := range counts {
		if c := &counts[i]; c.Scope == l.Scope && c.Period == l.Period {
			c.space--
		}
	}
}

// open appends a request's counts at now.
func (w *Windows) open(counts []count, c *Charge, now time.Time) []count {
	minuteSpace := MaxCallers - w.Project.at(now).Callers
	day := w.Day.at(now)
	counts = append(counts,
		count{Limit{Scope: AsCaller, Period: Length, Max: c.CallerLimit}, w.Caller.at(now).Count, minuteSpace},
		count{Limit{Scope: AsCaller, Period: DayLength, Max: c.CallerDayLimit}, day.Count, day.space()},
	)
	if w.Counts.Len() != c.Limits.Len() {
		return counts
	}

	for i, limit := range c.Limits.All {
		space := w.Space.At(i)
		if limit.Scope == AsCaller {
			space = minuteSpace
		}
		counts = append(counts, count{limit, w.Counts.At(i), space})
	}
	return counts
}

// keep is the reverse of open, for an admitted request.
func (w *Windows) keep(counts []count, now time.Time) {
	minute := &counts[callerMinute]
	w.Project.Callers = MaxCallers - minute.space
	if minute.Max != Unlimited && minute.used > 0 {
		w.Caller = Window{Start: WindowStart(now), Count: minute.used}
	}

	if day := &counts[callerDay]; day.Max != Unlimited && day.used > 0 {
		w.Day = w.Day.at(now)
		w.Day.Callers += w.Day.space() - day.space
		w.Day.Count = day.used
	}
	w.Counts = listed(counts)
}

// report puts a request's counts into its result.
func (r *Result) report(counts []count) {
	if minute := &counts[callerMinute]; minute.Max != Unlimited {
		r.CallerLimit = minute.Max
		r.CallerUsed = minute.used
	}
	if day := &counts[callerDay]; day.Max != Unlimited {
		r.CallerDayLimit = day.Max
		r.CallerDayUsed = day.used
	}
	r.Counts = listed(counts)
}

// listed returns the counts of the charge's Limits.
func listed(counts []count) Counts {
	used := make([]int64, 0, usualLimits)
	for _, c := range counts[firstListed:] {
		used = append(used, c.used)
	}
	return NewCounts(used...)
}
