package autotls

import (
	"crypto/x509"
	"errors"
	"time"
)

const (
	mergeInterval    = time.Minute
	storeOutageGrace = time.Minute // time without the store, after which a gateway orders by itself

	orderHold     = 2 * time.Minute // also how long a gateway that crashes during an order stops the others
	successHold   = time.Hour       // stops a loop if a clock is wrong, or the authority wants every certificate replaced
	maxHold       = 24 * time.Hour  // upper limit for the Retry-After of a 429
	plausibleTime = 25 * time.Hour  // a time that is further ahead comes from a wrong clock

	// These limit the pause after failures, and the time between two requests for advice.
	minPause = time.Minute
	maxPause = 6 * time.Hour

	headStart   = 10 * time.Second // how much longer the gateway whose order has failed waits than the others
	adviceRetry = time.Hour        // pause after a failed request for advice

	orderTimeout  = orderHold - 10*time.Second // leaves time to tell the other gateways
	adviceTimeout = 10 * time.Second
)

// plan is what only this gateway knows about the renewal of one name.
type plan struct {
	leaf   *x509.Certificate // the current certificate; nil if there is none
	isBusy bool              // true during a call to the authority

	advice advice    // the advice about leaf; zero until the authority has given some
	askAt  time.Time // time of the next request for advice

	skippedPause time.Time // the shared pause that a start or a reload has ended

	// What this gateway's last order has set. If clocks differ by days, gateways ignore each other's times, and would
	// otherwise take turns at ordering without any pause.
	ownHold, ownPause time.Time
}

// advice is what the authority says about renewing a certificate (ACME Renewal Information, RFC 9773).
type advice struct {
	start, end time.Time // the suggested window
	renewAt    time.Time // a random time in the window
	askAt      time.Time // the time in Retry-After; zero without that header
}

// setLeaf starts the plan for another certificate.
func (p *plan) setLeaf(leaf *x509.Certificate) {
	*p = plan{leaf: leaf, isBusy: p.isBusy, ownHold: p.ownHold}
}

// dueAt returns when the name needs a new certificate: after two thirds of the lifetime, or earlier on advice.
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

// orderAt returns the earliest time at which this gateway orders, given what the gateways share about the name.
func (p *plan) orderAt(e entry) time.Time {
	if e.PausedUntil.Equal(p.skippedPause) {
		e.PausedUntil = time.Time{}
	}
	return latest(p.dueAt(), e.nextAttempt(), ifPlausible(p.ownHold), ifPlausible(p.ownPause))
}

// skipPause ends the pause that an entry has now, but not the one after a later failure.
func (p *plan) skipPause(e entry) {
	p.skippedPause = e.PausedUntil
	p.ownPause = time.Time{}
}

// recordOwnOrder records the entry that this gateway's order has left.
func (p *plan) recordOwnOrder(e entry) {
	p.ownHold = e.HeldUntil

	// The cause of a failure may be this gateway's own, like a firewall. Without a head start for the others, it would win
	// the race for the claim every time if it's nearer to the store, or if its clock is a little ahead.
	if e.Failures > 0 {
		p.ownPause = e.nextAttempt().Add(capToLifetime(headStart, p.leaf))
	}
}

// needsAdvice reports whether advice could still make the renewal earlier.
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

	// Drawing again from the same window would favor early times.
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

// claimed returns the entry of a name whose order begins now.
func (e entry) claimed() entry {
	e.IsOrdering = true
	e.HeldUntil = time.Now().UTC().Add(orderHold)
	return e
}

// released returns the entry of a name whose order has ended without a certificate.
func (e entry) released() entry {
	e.IsOrdering = false
	e.HeldUntil = time.Time{}
	return e
}

// succeeded returns the entry of a name that has just got a certificate.
func (e entry) succeeded(chainAndKey string, leaf *x509.Certificate) entry {
	return entry{
		PEM: chainAndKey, Expires: leaf.NotAfter, Obtained: nowButAfter(e.Obtained),
		HeldUntil: time.Now().UTC().Add(capToLifetime(successHold, leaf)),
	}
}

// failed returns the entry of a name whose order has just failed. leaf is the name's current certificate, or nil.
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

// ifPlausible returns t, or the zero time if t is further ahead than any gateway with a correct clock would set it.
func ifPlausible(t time.Time) time.Time {
	if time.Until(t) > plausibleTime {
		return time.Time{}
	}
	return t
}

// capToLifetime shortens a wait to a 24th of the certificate's lifetime, so that a short-lived one gets several attempts too.
func capToLifetime(wait time.Duration, leaf *x509.Certificate) time.Duration {
	if leaf == nil {
		return wait
	}
	return min(wait, max(lifetime(leaf)/24, time.Second))
}

func lifetime(leaf *x509.Certificate) time.Duration { return leaf.NotAfter.Sub(leaf.NotBefore) }

func renewalTime(leaf *x509.Certificate) time.Time { return leaf.NotAfter.Add(-lifetime(leaf) / 3) }

// overdueTime returns when a missing renewal becomes a problem, even if no order has failed.
func overdueTime(leaf *x509.Certificate) time.Time { return leaf.NotAfter.Add(-lifetime(leaf) / 6) }
