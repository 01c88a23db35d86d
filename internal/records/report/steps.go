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
}

// stepMinutes are the lengths of steps, up to a day.
var stepMinutes = []int32{1, 2, 5, 10, 15, 30, 60, 120, 360, 720, 1440}

// Steps is like Minutes, but for a chart: it joins minutes until there are at most limit steps, and leaves none out. The
// limit must be at least 2.
func (r *Report) Steps(limit int32) (steps []Step) {
	minutes := slices.Sorted(maps.Keys(r.minutes))
	if len(minutes) == 0 {
		return nil
	}

	first := minutes[0]
	last := r.lastMinute(first, minutes[len(minutes)-1])
	length := stepLength(first, last, limit)

	sums := make([]tally, last/length-first/length+1)
	for _, minute := range minutes {
		sums[minute/length-first/length].merge(r.minutes[minute])
	}

	minute := first / length * length
	for i := range sums {
		steps = append(steps, Step{r.minuteRow(minute, &sums[i]), startOf(minute), startOf(minute + length)})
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
