package input

import (
	"fmt"
	"time"
)

// DurationWords spells out the unit of a duration, as in "6 minutes", because some people read "6m" as six months.
func DurationWords(d time.Duration) string {
	for _, unit := range []struct {
		length time.Duration
		name   string
	}{{24 * time.Hour, "day"}, {time.Hour, "hour"}, {time.Minute, "minute"}, {time.Second, "second"}} {
		switch {
		case d == unit.length:
			return "1 " + unit.name
		case d%unit.length == 0:
			return fmt.Sprintf("%d %ss", d/unit.length, unit.name)
		}
	}
	return fmt.Sprintf("%g seconds", d.Seconds())
}
