package ownership

import (
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/lockcore"
)

const (
	// maxSkew is the assumed maximum skew between a gateway's clock and the store's when no event is available to measure it.
	maxSkew = 5 * time.Second
	// maxSampleAge is how long a skew measurement is trusted, since clocks drift.
	maxSampleAge = 10 * time.Minute
	// maxDrift is how much two clocks may drift apart in a second.
	maxDrift = 100 * time.Microsecond
)

// clocks estimates the skew between each gateway and the store from a lock's events. Acquires and renewals carry
// timestamps from both clocks.
type clocks []*audit.Entry

// requestTime is the interval during which a request was in flight, on the store's clock.
type requestTime struct {
	start, end time.Time
	tolerance  time.Duration // maximum error in start and end
}

// timeOf converts a request's times to the store's clock, using the most precise skew sample for its gateway.
func (c clocks) timeOf(e *audit.Entry) requestTime {
	best := requestTime{e.Time, e.End(), maxSkew}
	for _, sample := range c {
		age := sample.Time.Sub(e.Time).Abs()
		if sample.Gateway != e.Gateway || age > maxSampleAge {
			continue
		}

		// The store made its decision at some point during the sample request: near the end if the request waited, or
		// near the start if the response was slow. The event doesn't say which, so assume the smallest skew that fits.
		decided, isExact := decidedAt(sample)
		least := decided.Sub(sample.End())
		most := decided.Sub(sample.Time)
		offset := min(max(least, 0), most)

		tolerance := max(offset-least, most-offset) + time.Millisecond + age/time.Second*maxDrift // the store's time is in milliseconds

		// Cap the tolerance so that a slow sample request is still preferred to no sample. Even an imprecise sample can
		// show that the clocks differ.
		tolerance = min(tolerance, maxSkew)
		if isExact && tolerance <= best.tolerance {
			best = requestTime{e.Time.Add(offset), e.End().Add(offset), tolerance}
		}
	}
	return best
}

// isBefore reports whether first definitely ended before second arrived.
func (c clocks) isBefore(first, second *audit.Entry) bool {
	if first.Gateway == second.Gateway {
		return first.End().Before(second.Time)
	}

	a, b := c.timeOf(first), c.timeOf(second)
	return b.start.Sub(a.end) > a.tolerance+b.tolerance
}

// decidedAt returns when a successful acquire or renewal happened on the store's clock. It falls back to the gateway's
// clock for other requests, or if the lease's maximum lifetime cut the TTL short.
func decidedAt(e *audit.Entry) (at time.Time, isExact bool) {
	expiry := e.ExpiresAt.Time()
	if !e.Extends() || expiry.Sub(e.AcquiredAt.Time()) >= lockcore.MaxLifetime {
		return e.End(), false
	}
	return expiry.Add(-e.TTL()), true
}
