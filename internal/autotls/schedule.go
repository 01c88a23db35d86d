package autotls

import (
	"crypto/x509"
	"errors"
	"time"
)

const (
	mergeInterval    = time.Minute
	storeOutageGrace = time.Minute // how long to wait for the store before ordering without it

	orderHold     = 2 * time.Minute // lifetime of a claim; if its gateway crashes, the others wait this long
	successHold   = time.Hour       // prevents a renewal loop if a clock is wrong or the CA always advises renewal
	maxHold       = 24 * time.Hour  // upper limit for the Retry-After of a 429
	plausibleTime = 25 * time.Hour  // times further in the future must come from a bad clock

	// Bounds on both the backoff after a failed order and the interval between requests for renewal advice.
	minPause = time.Minute
	maxPause = 6 * time.Hour

	headStart   = 10 * time.Second // extra delay for the gateway whose order failed, so that others go first
	adviceRetry = time.Hour        // delay after a failed request for renewal advice

	orderTimeout  = orderHold - 10*time.Second // leaves time to tell the other gateways
	adviceTimeout = 10 * time.Second
)

// plan is this gateway's private renewal state for one name.
type plan struct {
	leaf   *x509.Certificate // the current certificate; nil if there is none
	isBusy bool              // whether a call to the CA is in flight

	advice advice    // renewal advice for leaf; zero until the CA provides it
	askAt  time.Time // time of the next request for advice

	skippedPause time.Time // PausedUntil value that was skipped on startup or reload

	// The hold and pause set by this gateway's last order. They're kept locally because another gateway can overwrite
	// the shared values. If two gateways' clocks differed by days, each would ignore the other's values, and they would
	// take turns ordering with no delay.
	ownHold, ownPause time.Time
}

// advice is the CA's recommendation on when to renew a certificate (ACME Renewal Information, RFC 9773).
type advice struct {
	start, end time.Time // the suggested window
	renewAt    time.Time // a random time in the window
	askAt      time.Time // when to ask again, from Retry-After; zero if the header is absent
}

// setLeaf resets the plan for a new certificate.
func (p *plan) setLeaf(leaf *x509.Certificate) {
	*p = plan{leaf: leaf, isBusy: p.isBusy, ownHold: p.ownHold}
}

// dueAt returns when to renew: two thirds of the way through the certificate's lifetime, or earlier if the CA advises it.
func (p *plan) dueAt() time.Time {
	if p.leaf == nil {
		return time.Time{}
	}

	usual := renewalTime(p.leaf)
	if advised := p.advice.renewAt; !advised.IsZero() && advised.Before(usual) {
		return advised
	}
	return usual
}

// orderAt returns the earliest time at which this gateway may order, given the name's shared entry.
func (p *plan) orderAt(e entry) time.Time {
	if e.PausedUntil.Equal(p.skippedPause) {
		e.PausedUntil = time.Time{}
	}
	return latest(p.dueAt(), e.nextAttempt(), ifPlausible(p.ownHold), ifPlausible(p.ownPause))
}

// skipPause skips the entry's current pause. Pauses after later failures still apply.
func (p *plan) skipPause(e entry) {
	p.skippedPause = e.PausedUntil
	p.ownPause = time.Time{}
}

// recordOwnOrder records the hold and pause that resulted from this gateway's order.
func (p *plan) recordOwnOrder(e entry) {
	p.ownHold = e.HeldUntil

	// The failure may have a local cause, such as a firewall, so give the other gateways a head start. Otherwise this
	// one would always win the claim if it's closer to the store or its clock is slightly ahead.
	if e.Failures > 0 {
		p.ownPause = e.nextAttempt().Add(capToLifetime(headStart, p.leaf))
	}
}

// needsAdvice reports whether the CA's advice could still bring the renewal forward.
func (p *plan) needsAdvice() bool { return time.Now().Before(p.dueAt()) }

// recordAdvice records the outcome of a request for advice.
func (p *plan) recordAdvice(given advice, err error) {
	pause := maxPause
	limited, isLimited := errors.AsType[rateLimitError](err)
	switch {
	case isLimited:
		pause = limited.retryAfter
	case err != nil && !errors.Is(err, errors.ErrUnsupported):
		pause = adviceRetry
	case !given.askAt.IsZero():
		pause = time.Until(given.askAt)
	}
	p.askAt = time.Now().Add(min(max(pause, minPause), maxPause))

	// If the window hasn't changed, keep the renewal time that was already picked. Picking a new random time on every
	// request would bias renewal toward the start of the window.
	isSameWindow := given.start.Equal(p.advice.start) && given.end.Equal(p.advice.end)
	if err == nil && !isSameWindow {
		p.advice = given
	}
}

// nextAttempt returns when the entry's hold and pause are both over.
func (e entry) nextAttempt() time.Time {
	return latest(ifPlausible(e.HeldUntil), ifPlausible(e.PausedUntil))
}

// isClaimed reports whether a gateway is ordering a certificate for the name.
func (e entry) isClaimed() bool { return e.IsOrdering && time.Now().Before(ifPlausible(e.HeldUntil)) }

// claimed returns e updated for an order that starts now.
func (e entry) claimed() entry {
	e.IsOrdering = true
	e.HeldUntil = time.Now().UTC().Add(orderHold)
	return e
}

// released returns e updated for an order that ended without a certificate.
func (e entry) released() entry {
	e.IsOrdering = false
	e.HeldUntil = time.Time{}
	return e
}

// succeeded returns the entry for a newly obtained certificate.
func (e entry) succeeded(chainAndKey string, leaf *x509.Certificate) entry {
	return entry{
		PEM: chainAndKey, Expires: leaf.NotAfter, Obtained: nowButAfter(e.Obtained),
		HeldUntil: time.Now().UTC().Add(capToLifetime(successHold, leaf)),
	}
}

// failed returns e updated for an order that just failed. leaf is the name's current certificate, or nil.
func (e entry) failed(err error, leaf *x509.Certificate) entry {
	now := time.Now().UTC()
	e = e.released()
	if limited, ok := errors.AsType[rateLimitError](err); ok {
		e.HeldUntil = now.Add(min(limited.retryAfter, maxHold))
	}

	const enoughDoublings = 10
	pause := min(minPause<<min(max(e.Failures, 0), enoughDoublings), maxPause)
	e.PausedUntil = now.Add(capToLifetime(pause, leaf))
	e.Failures++
	e.Cause = causeOf(err)
	return e
}

// ifPlausible returns t, or the zero time if t is too far in the future to have come from a correct clock.
func ifPlausible(t time.Time) time.Time {
	if time.Until(t) > plausibleTime {
		return time.Time{}
	}
	return t
}

// capToLifetime caps wait at 1/24 of the certificate's lifetime, so that even a short-lived certificate gets several
// renewal attempts.
func capToLifetime(wait time.Duration, leaf *x509.Certificate) time.Duration {
	if leaf == nil {
		return wait
	}
	return min(wait, max(lifetime(leaf)/24, time.Second))
}

func lifetime(leaf *x509.Certificate) time.Duration { return leaf.NotAfter.Sub(leaf.NotBefore) }

func renewalTime(leaf *x509.Certificate) time.Time { return leaf.NotAfter.Add(-lifetime(leaf) / 3) }

// overdueTime returns when an unrenewed certificate is reported as a problem, even if no order has failed.
func overdueTime(leaf *x509.Certificate) time.Time { return leaf.NotAfter.Add(-lifetime(leaf) / 6) }
