package ownership

import (
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/lockcore"
)

const (
	// maxSkew is how far a gateway's clock is assumed to be from the store's at most, if no event compares the two.
	maxSkew = 5 * time.Second
	// maxSampleAge is how long a comparison of two clocks is trusted, because they drift.
	maxSampleAge = 10 * time.Minute
	// maxDrift is how much two clocks may drift apart in a second.
	maxDrift = 100 * time.Microsecond
)

// clocks compares gateways' clocks with the store's, using a lock's events: an acquire or a renewal has both times.
type clocks []*audit.Entry

// requestTime is when a request was in progress, on the store's clock.
type requestTime struct {
	start, end time.Time
	tolerance  time.Duration // how far both may be off
}

// timeOf converts a request's times, using the most precise comparison of its gateway's clock with the store's.
func (c clocks) timeOf(e *audit.Entry) requestTime {
	best := requestTime{e.Time, e.End(), maxSkew}
	for _, sample := range c {
		age := sample.Time.Sub(e.Time).Abs()
		if sample.Gateway != e.Gateway || age > maxSampleAge {
			continue
		}

		// The store decided at some moment during the sample: at its end after a wait, or at its start if the response was
		// slow. The event doesn't say which, so assume the smallest difference between the clocks that fits.
		decided, isExact := decidedAt(sample)
		least := decided.Sub(sample.End())
		most := decided.Sub(sample.Time)
		offset := min(max(least, 0), most)

		tolerance := max(offset-least, most-offset) + time.Millisecond + age/time.Second*maxDrift // the store's time is in milliseconds

		// Even a long request can prove that the clocks differ, so it's no worse than having no sample.
		tolerance = min(tolerance, maxSkew)
		if isExact && tolerance <= best.tolerance {
			best = requestTime{e.Time.Add(offset), e.End().Add(offset), tolerance}
		}
	}
	return best
}

// isBefore reports whether one request had certainly ended when another one arrived.
func (c clocks) isBefore(first, second *audit.Entry) bool {
	if first.Gateway == second.Gateway {
		return first.End().Before(second.Time)
	}

	a, b := c.timeOf(first), c.timeOf(second)
	return b.start.Sub(a.end) > a.tolerance+b.tolerance
}

// decidedAt returns the store's time of a successful acquire or renewal. For other requests, and if the lease's deadline
// has cut the TTL short, it returns the gateway's time.
func decidedAt(e *audit.Entry) (at time.Time, isExact bool) {
	expiry := e.ExpiresAt.Time()
	if !e.Extends() || expiry.Sub(e.AcquiredAt.Time()) >= lockcore.MaxLifetime {
		return e.End(), false
	}
	return expiry.Add(-e.TTL()), true
}
