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

// space returns how many more callers the day takes.
func (d Day) space() int64 {
	if d.Full {
		return 0
	}
	return MaxDayCallers - d.Callers
}

// OverCallerDayLimit reports whether the request was refused, and its caller has to wait for the next day.
func (r Result) OverCallerDayLimit() bool {
	return !r.Admitted && r.CallerDayLimit != Unlimited && r.CallerDayUsed >= r.CallerDayLimit
}
