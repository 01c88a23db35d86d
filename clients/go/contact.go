package locks

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// maxOutage is how long a failed request is repeated, if the caller has set no limit.
const maxOutage = time.Minute

// retrier records whether one call has ever reached the gateway.
//
// At first, a response from something else, such as a proxy's 404, means that the URL is wrong. Once the call has
// reached the gateway, the URL is right, and such a response is an outage.
type retrier struct {
	reached bool

	// canReport reports whether a run's result could still be reported under its lease. It's nil until a job's work has
	// returned. Giving up then would cost a run, so a refused key counts as an outage: it may be replaced in time.
	canReport func() bool
}

// shouldGiveUp reports whether repeating a request that has failed with this error is pointless.
func (c *retrier) shouldGiveUp(err error) bool {
	if isFromGateway(err) {
		c.reached = true
		waitsForKey := isKeyRefused(err) && c.canReport != nil && c.canReport()
		return isPermanent(err) && !waitsForKey
	}
	return !c.reached && isPermanent(err)
}

// retry calls send until it succeeds, retrying is pointless, or the time until has come.
func (c *retrier) retry(ctx context.Context, until time.Time, send func() error) error {
	for {
		err := send()
		if err == nil || c.shouldGiveUp(err) || hasCode(err, codeHeld) || isLost(err) {
			return err
		}

		delay := retryDelay(err, time.Until(until))
		if delay > time.Until(until) {
			return err
		}
		if !sleep(ctx, delay) {
			return fmt.Errorf("%w: %w", err, ctx.Err())
		}
	}
}

// isFromGateway reports whether the error is a gateway's response. Proxies may have error codes too, but don't
// return the request id.
func isFromGateway(err error) bool {
	e, ok := errors.AsType[*Error](err)
	if !ok {
		return false
	}

	switch e.Code {
	case codeInvalid, codeHeld, codeLost, codeChanged, codeLeaseLimit, codeRateLimit, "unauthorized", "forbidden", "lock_service_unavailable":
		return true
	}
	return e.Code != "" && e.RequestID != ""
}
