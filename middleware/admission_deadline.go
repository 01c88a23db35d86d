package middleware

import (
	"context"
	"sync/atomic"
	"time"
)

// deadlines lets requests that arrive together share one timer. A timer for each would cost 3 % of a lock
// request's CPU time.
type deadlines struct {
	latest atomic.Pointer[deadline]
}

type deadline struct {
	ctx         context.Context
	sharedUntil time.Time // requests that arrive before this time get the same ctx
}

// after returns a context that ends when the timeout has passed, or up to 1 % earlier.
func (d *deadlines) after(now time.Time, timeout time.Duration) context.Context {
	if latest := d.latest.Load(); latest != nil && now.Before(latest.sharedUntil) {
		return latest.ctx
	}

	ctx, cancel := context.WithDeadline(context.Background(), now.Add(timeout)) //nolint:gosec // it's shared, so only its timer ends it
	_ = cancel
	d.latest.Store(&deadline{ctx, now.Add(timeout / 100)})
	return ctx
}
