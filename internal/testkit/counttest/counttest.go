// Package counttest keeps the counters for the limits in a ratelimit.Charge. Fake stores and models use it.
package counttest

import (
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/ratelimit"
)

// Counts holds one project's counters for every window so far.
type Counts map[key]int64

type key struct {
	scope  ratelimit.Scope
	id     uuid.UUID
	period time.Duration
	end    int64
}

// Take calls ratelimit.TakeCaller with these counters and updates them. The space argument is the number of new
// per-caller counters that this call may create for each period.
func (c Counts) Take(w ratelimit.Windows, charge ratelimit.Charge, space int64, now time.Time) (ratelimit.Windows, ratelimit.Result) {
	var keys []key
	var counts, spaces []int64
	for i, limit := range charge.Limits.All {
		keys = append(keys, key{limit.Scope, limit.CountID(charge.Caller), limit.Period, limit.End(now).Unix()})
		counts = append(counts, c[keys[i]])
		spaces = append(spaces, space)
	}
	w.Counts = ratelimit.NewCounts(counts...)
	w.Space = ratelimit.NewCounts(spaces...)

	w, result := ratelimit.TakeCaller(w, charge, false, now)
	for i, k := range keys {
		c[k] = w.Counts.At(i)
	}
	return w, result
}
