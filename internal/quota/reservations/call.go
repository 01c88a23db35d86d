package reservations

import (
	"slices"

	"github.com/project-locks/gateway/internal/quota/ratestore"
	"github.com/project-locks/gateway/ratelimit"
)

// maxTotals is the maximum number of totals per call. It keeps a script from blocking the store for long.
const maxTotals = 100

// call accumulates the changes that one store call makes to a project's totals. Each total appears once.
type call struct {
	totals []ratelimit.Total
	ends   []ratelimit.End
}

// find returns the index of total, or -1.
func (c *call) find(total *ratelimit.Total) int {
	for i := range c.totals {
		if ratestore.IsSameTotal(&c.totals[i], total) {
			return i
		}
	}
	return -1
}

// include returns the index of total in the call, adding it if it's missing. A newly added total gets its Floor from
// usage, which may be nil.
func (c *call) include(total ratelimit.Total, usage Usage) int {
	if position := c.find(&total); position >= 0 {
		return position
	}

	total.Amount = 0
	total.Floor = 0
	if usage != nil {
		total.Floor = usage.Floor(total)
	}
	c.totals = append(c.totals, total)
	return len(c.totals) - 1
}

// end records that the call should release the reservation described by e. It skips the release if e.Until is 0, the
// value used when the store may not hold the reservation.
func (c *call) end(e ratelimit.End) {
	if e.Until == 0 {
		return
	}

	i := slices.IndexFunc(c.ends, func(other ratelimit.End) bool { return other.Position == e.Position && other.Until == e.Until })
	if i < 0 {
		c.ends = append(c.ends, e)
		return
	}
	c.ends[i].Amount += e.Amount
	c.ends[i].Used += e.Used
}
