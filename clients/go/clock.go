package locks

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"
)

// tick is how often a lease checks the clocks. A single long timer wouldn't work, because timers pause while the
// machine is asleep.
const tick = 500 * time.Millisecond

// instant is a point in time read from two clocks. Neither is enough on its own: the monotonic clock stops while a
// Linux machine is asleep, and the wall clock can be set back.
type instant struct{ monotonic, wall time.Time }

func (c *Client) now() instant {
	return instant{monotonic: time.Now(), wall: c.wallClock().Round(0)} // Round(0) strips the monotonic reading
}

// since returns the time elapsed since t, according to whichever clock has advanced further.
func (c *Client) since(t instant) time.Duration {
	now := c.now()
	return max(now.monotonic.Sub(t.monotonic), now.wall.Sub(t.wall))
}

// sleep waits until d has elapsed or ctx is done, and reports whether ctx is still active.
func sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()

	select {
	case <-timer.C:
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}

// linger returns a context that outlives ctx by d. If ctx is already done, d is measured from now.
func linger(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	later, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		sleep(later, d)
		cancel(fmt.Errorf("timed out %v after the cancellation", d))
	})
	return later, func() {
		stop()
		cancel(nil)
	}
}

// jitter randomly adjusts d by up to 10%, so that workers that started together don't stay in lockstep.
func jitter(d time.Duration) time.Duration { return between(d*9/10, d*11/10) }

func between(shortest, longest time.Duration) time.Duration {
	return shortest + rand.N(longest-shortest+1) //nolint:gosec // delays aren't secret
}

// retryDelay returns how long to wait after a failed request: 100 ms to 1 s. It adds the response's Retry-After,
// unless that would leave no time for another attempt.
func retryDelay(err error, left time.Duration) time.Duration {
	delay := between(100*time.Millisecond, time.Second)
	if e, ok := errors.AsType[*Error](err); ok && e.retryAfter+delay < left {
		delay += e.retryAfter
	}
	return delay
}
