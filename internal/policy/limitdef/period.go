package limitdef

import (
	"fmt"
	"slices"
	"time"
)

// Durations that the time package doesn't define.
const (
	Day   = 24 * time.Hour
	Month = 31 * Day // the longest month
)

// periods lists the valid window lengths in ascending order. Each divides a day evenly, so all windows align with midnight.
var periods = func() (all []time.Duration) {
	const seconds = int64(Day / time.Second)
	for n := int64(1); n*n < seconds; n++ { // divisors come in pairs
		if seconds%n == 0 {
			all = append(all, time.Duration(n)*time.Second, time.Duration(seconds/n)*time.Second)
		}
	}

	slices.Sort(all)
	return all
}()

// PeriodName returns a period's canonical spelling in limit names, such as hour or 15m.
func PeriodName(period time.Duration) string {
	count, unit := inLargestUnit(period)
	if count == 1 {
		return unit
	}
	return fmt.Sprintf("%d%.1s", count, unit)
}

// PeriodWords formats a period for use in a sentence, such as "hour" or "15 minutes".
func PeriodWords(period time.Duration) string {
	count, unit := inLargestUnit(period)
	if count == 1 {
		return unit
	}
	return fmt.Sprintf("%d %ss", count, unit)
}

// Per returns the phrase that follows the number in a rate, such as "an hour" or "in 15 minutes".
func Per(period time.Duration) string {
	switch count, unit := inLargestUnit(period); {
	case count > 1:
		return "in " + PeriodWords(period)
	case period == time.Hour:
		return "an hour"
	default:
		return "a " + unit
	}
}

func inLargestUnit(period time.Duration) (count int64, unit string) {
	switch {
	case period == Month:
		return 1, "month"
	case period == Day:
		return 1, "day"
	case period%time.Hour == 0:
		return int64(period / time.Hour), "hour"
	case period%time.Minute == 0:
		return int64(period / time.Minute), "minute"
	}
	return int64(period / time.Second), "second"
}
