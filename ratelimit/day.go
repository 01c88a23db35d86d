package ratelimit

import "time"

// DayLength is the length of a caller's day, which starts at midnight in UTC.
const DayLength = 24 * time.Hour

// MaxDayCallers is how many callers of one project are counted in a day. It's lower than MaxCallers, because these
// counts stay in the store for a whole day. Further callers have only the other limits until the day ends.
const MaxDayCallers = 10_000

// Day is what a store knows about one caller and its project since Start. The zero Day is empty.
type Day struct {
	Start   time.Time
	Count   int64 // requests of the caller
	Callers int64 // number of the project's callers that have a count for this day
	Full    bool  // the store needs its space for leases, so it takes no new caller
}

// DayStart returns the start of the day that contains now.
func DayStart(now time.Time) time.Time { return now.Truncate(DayLength) }

// at returns the day that contains now: d, or an empty one.
func (d Day) at(now time.Time) Day {
	if start := DayStart(now); !d.Start.Equal(start) {
		return Day{Start: start, Full: d.Full}
	}
	return d
}

// counts reports whether the caller is counted already, or can be added.
func (d Day) counts() bool {
	hasSpace := !d.Full && d.Callers < MaxDayCallers
	return d.Count > 0 || hasSpace
}

// takeDay is TakeCaller for a charge with a CallerDayLimit.
func takeDay(w Windows, c Charge, holder bool, now time.Time) (Windows, Result) {
	day := w.Day.at(now)
	var result Result
	if day.Count < c.CallerDayLimit {
		w, result = takeMinute(w, c, holder, now)
	} else {
		result = refuseCaller(w, c, now)
	}

	// Only a request that all limits have admitted counts for the day.
	if result.Admitted && day.counts() {
		if day.Count == 0 {
			day.Callers++
		}
		day.Count++
		w.Day = day
	}

	result.CallerDayLimit = c.CallerDayLimit
	result.CallerDayUsed = day.Count
	return w, result
}

// OverCallerDayLimit reports whether the request was refused, and its caller has to wait for the next day.
func (r Result) OverCallerDayLimit() bool {
	return !r.Admitted && r.CallerDayLimit != Unlimited && r.CallerDayUsed >= r.CallerDayLimit
}
