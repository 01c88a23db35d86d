package report

import (
	"maps"
	"slices"
	"time"
)

// Step is a row for one or more minutes. Its name is that of its first minute.
type Step struct {
	Row
	Start, End time.Time
	IsPartial  bool // true if the search has covered only a part of the step
}

// stepMinutes are the lengths of steps, up to a day.
var stepMinutes = []int32{1, 2, 5, 10, 15, 30, 60, 120, 360, 720, 1440}

// Steps is like Minutes, but for a chart: it joins minutes until there are at most limit steps, and leaves none out. The
// limit must be at least 2.
//
// The steps begin no earlier than the search. A search goes by responses, so it finds a few requests that arrived before its
// start, and their minute would look like a drop.
func (r *Report) Steps(limit int32) (steps []Step) {
	searchedFrom := int32(r.start.Unix() / 60) //nolint:gosec // see minuteOf
	minutes := slices.DeleteFunc(slices.Sorted(maps.Keys(r.minutes)), func(minute int32) bool { return minute < searchedFrom })
	if len(minutes) == 0 {
		return nil
	}

	first := minutes[0]
	if r.isTruncated { // a chart has to tell the minutes without events from those that weren't read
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

// stepLength returns the number of minutes in the shortest step that fits a span into limit steps.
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
