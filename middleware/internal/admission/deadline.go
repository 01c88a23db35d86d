package admission

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/project-locks/gateway/internal/wait/deadline"
)

// deadlines lets requests that arrive close together share one timer. A timer per request would cost 3% of a lock
// request's CPU time.
type deadlines struct {
	latest atomic.Pointer[sharedDeadline]
}

type sharedDeadline struct {
	ctx         context.Context
	sharedUntil time.Time // requests that arrive before this time get the same ctx
}

// after returns a context that expires after timeout, or up to 1% earlier. The context can't be canceled, so a store
// only has to honor its deadline; see the deadline package.
func (d *deadlines) after(now time.Time, timeout time.Duration) context.Context {
	if latest := d.latest.Load(); latest != nil && now.Before(latest.sharedUntil) {
		return latest.ctx
	}

	ctx := deadline.At(now.Add(timeout))
	d.latest.Store(&sharedDeadline{ctx, now.Add(timeout / 100)})
	return ctx
}
