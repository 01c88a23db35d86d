package report

import (
	"maps"
	"slices"
	"time"
)

// Step is a row that covers one or more minutes. It's named after its first minute.
type Step struct {
	Row
	Start, End time.Time
	IsPartial  bool // true if the search covered only part of the step
}

// stepMinutes lists the step lengths in minutes, up to a day.
var stepMinutes = []int32{1, 2, 5, 10, 15, 30, 60, 120, 360, 720, 1440}

// Steps is like Minutes, but for charts: it combines minutes into at most limit steps, with no gaps. limit must be at least 2.
//
// Minutes before the start of the search are dropped. A search selects requests by when they got a response, so it also
// finds a few that arrived before the start. A minute with only those few would look like a dip in traffic.
func (r *Report) Steps(limit int32) (steps []Step) {
	searchedFrom := int32(r.start.Unix() / 60) //nolint:gosec // see minuteOf
	minutes := slices.DeleteFunc(slices.Sorted(maps.Keys(r.minutes)), func(minute int32) bool { return minute < searchedFrom })
	if len(minutes) == 0 {
		return nil
	}

	first := minutes[0]
	if r.isTruncated { // include leading minutes that were read but empty, so they don't look unread
		first = searchedFrom
	}
	last := r.lastMinute(first, minutes[len(minutes)-1])
	length := stepLength(first, last, limit)

	sums := make([]tally, last/length-first/length+1)
	for _, minute := range minutes {
		sums[minute/length-first/length].merge(r.minutes[minute])
	}

	minute := first / length * length
	for i := range sums {
		step := Step{Row: r.minuteRow(minute, &sums[i]), Start: startOf(minute), End: startOf(minute + length)}
		step.IsPartial = step.Start.Before(r.start) || (!r.end.IsZero() && step.End.After(r.end))
		steps = append(steps, step)
		minute += length
	}
	return steps
}

// stepLength returns the shortest step length, in minutes, that covers first to last in at most limit steps.
func stepLength(first, last, limit int32) (length int32) {
	fits := func() bool { return last/length-first/length < limit }
	for _, length = range stepMinutes {
		if fits() {
			break
		}
	}

	for !fits() {
		length *= 2
	}
	return length
}
