package locks

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"
)

const (
	// longestWait is how long the gateway may hold back a response until the lock is free.
	longestWait = 25 * time.Second

	// longestPoll is the time between two attempts if the gateway can't wait. The holder may
	// release the lock long before it expires.
	longestPoll = 5 * time.Second

	// overtime is how long a response may take after the wait is over, and abandonTimeout is for the
	// release that follows if it doesn't come. Together they stay below 3 seconds.
	overtime       = 2 * time.Second
	abandonTimeout = 700 * time.Millisecond

	// acquireLinger is how long a response may take after a cancellation. A release that is sent
	// before the response has come could overtake the acquire, and leave the lock taken.
	acquireLinger = time.Second

	// longestLookup is how long a wait without a limit accepts an unknown host name. It may be a
	// typo, but Docker also removes the name of a container while it restarts.
	longestLookup = 10 * time.Second
)

// acquisition is a lease that is being acquired.
type acquisition struct {
	*Lease
	started   time.Time
	sent      time.Time // time of the last request
	requestID string    // stays the same until a response says that another worker holds the lock
	waiting   bool      // requests may wait at the gateway
	hasWaited bool      // a request has asked for that
	inDoubt   bool      // a request without a response may have acquired the lock
	reason    error     // why there is no lease yet
	failures  int       // failed requests in a row; a held lock isn't a failure
	hostKnown bool      // an attempt has failed for another reason than an unknown host name
	job       *jobState // from the response to the last acquire; nil if the gateway doesn't keep marks

	// On the gateway's clock:
	grantedAt   time.Time // time of the last response
	waitedSince time.Time // start of this call
}

// acquire waits for the lock. It doesn't start to renew it.
func (c *Client) acquire(ctx context.Context, key string, opts []Option) (*acquisition, error) {
	a := &acquisition{Lease: newLease(c, key, opts), started: time.Now()}
	if c.err != nil {
		return a, c.err
	}
	if err := a.validate(); err != nil {
		return a, inLock(key, err)
	}
	// Usually the first request doesn't wait, so that the caller knows at once who holds the lock. But many
	// jobs start at the same time, and have to share the quota.
	a.waiting = a.period > 0 && a.onWait == nil && len(enclosingTokens(ctx, key)) == 0
	a.newRequest()
	err := a.run(ctx)
	if err != nil && a.inDoubt {
		a.abandon(ctx)
	}
	return a, inLock(key, err)
}

// abandon releases the lock in case it was acquired. If that fails, the lock expires. The release also ends a request
// that still waits at the gateway, because a load balancer hides that the client has left.
func (a *acquisition) abandon(ctx context.Context) {
	ctx = context.WithoutCancel(ctx)
	if a.slots > 0 && a.Slot == 0 {
		if a.mayStillWait() {
			a.endWaitForSlots(ctx)
		}
		a.abandonSlot(ctx)
		return
	}
	r := a.request(http.MethodDelete, newUUID())
	r.timeout = abandonTimeout
	_ = a.client.send(ctx, r, nil)
}

// mayStillWait reports whether a request may be waiting at the gateway. Its time is rounded up by less than a second.
func (a *acquisition) mayStillWait() bool { return a.hasWaited && a.left() > -time.Second }

func (a *acquisition) newRequest() {
	a.requestID, a.acquired = newUUID(), a.client.now()
}

func (a *acquisition) run(ctx context.Context) error {
	for ctx.Err() == nil {
		err := a.attempt(ctx)
		if err == nil {
			return ctx.Err()
		}
		delay := a.note(err)
		if ctx.Err() != nil {
			break
		}
		if a.isFinal(err) {
			return err
		}
		if hasCode(err, codeHeld) && a.isNested(ctx) {
			return fmt.Errorf("%w: %w", ErrNested, err)
		}
		isNews := a.reason == nil || a.reason.Error() != err.Error()
		if isNews && a.onWait != nil {
			a.onWait(err)
		}
		a.reason = err
		sleep(ctx, min(delay, a.left()))
	}
	if a.reason == nil {
		return ctx.Err()
	}
	return fmt.Errorf("%w: %w", a.reason, ctx.Err())
}

// isFinal reports whether to give up after this error.
func (a *acquisition) isFinal(err error) bool {
	misspelled := !a.hostKnown && a.wait == noLimit && time.Since(a.started) >= longestLookup
	return a.contact.isHopeless(err) || a.isDoneAtLimit(err) || misspelled || a.left() <= 0
}

// left returns how much longer to wait for the lock.
func (a *acquisition) left() time.Duration { return a.wait - time.Since(a.started) }

// nextWait returns how long the next request may wait at the gateway, which takes only whole seconds.
func (a *acquisition) nextWait() time.Duration {
	isShort := 0 < a.wait && a.wait < time.Second
	if isShort && !a.hasWaited && a.left() > 0 { // without a place in the line, it would never get a busy lock
		return time.Second
	}
	return min(a.left(), longestWait).Round(time.Second)
}

func (a *acquisition) attempt(ctx context.Context) error {
	a.sent = time.Now()
	r, afterCancel := a.request(http.MethodPost, a.requestID), acquireLinger
	r.timeout = responseTimeout
	if wait := a.nextWait(); a.waiting && wait > 0 {
		a.hasWaited = true
		r.header["Prefer"] = "wait=" + strconv.Itoa(int(wait/time.Second))
		r.timeout += wait
		afterCancel /= 10 // it only has to arrive: the release that follows ends its wait
	}
	lingering, cancel := linger(ctx, afterCancel)
	defer cancel()
	err := a.send(lingering, r)
	// After a long wait, much of the lease may be over.
	for err == nil && a.client.since(a.renewed) > a.ttl/3 {
		err = a.send(ctx, a.request(http.MethodPatch, newUUID()))
	}
	return err
}

// withinWait shortens the timeout of a request, so that it ends soon after the wait.
func (a *acquisition) withinWait(timeout time.Duration) time.Duration {
	return max(time.Millisecond, min(timeout-overtime, a.left())+overtime)
}

// send sends a request that acquires or renews the lease, within the time to wait.
func (a *acquisition) send(ctx context.Context, r request) error {
	r.timeout = a.withinWait(r.timeout)
	waited := time.Since(a.started)
	send := a.extend
	if r.method == http.MethodPost && a.slots > 0 {
		send = a.takeSlot
	}
	granted, err := send(ctx, r)
	if a.waiting { // the request may have waited at the gateway
		waited = time.Since(a.started)
	}
	if refusal, ok := errors.AsType[*Error](err); ok && refusal.job != nil {
		granted = grant{at: refusal.job.Now, job: refusal.job}
	}
	if r.method == http.MethodPost {
		a.job = granted.job
	}
	a.grantedAt = granted.at
	a.waitedSince = granted.at.Add(-waited)
	if err != nil {
		return err
	}
	a.FencingToken = granted.fencingToken
	a.inDoubt = true
	a.contact.reached = true
	return nil
}

// note records why an attempt failed, and returns the time until the next one.
func (a *acquisition) note(err error) time.Duration {
	a.hostKnown = a.hostKnown || !isUnknownHost(err)
	if held, ok := errors.AsType[*HeldError](err); ok {
		return a.noteHeld(held)
	}
	a.failures++
	a.inDoubt = a.inDoubt || !hadNoEffect(err)
	if a.waiting && (a.inDoubt || time.Since(a.sent) >= time.Second) {
		a.contact.reached = true // a first request that waits has no response to show for it
	}
	return retryDelay(err, a.left()) + time.Duration(min(a.failures-1, 4))*time.Second
}

func (a *acquisition) noteHeld(held *HeldError) time.Duration {
	// During its shutdown, the gateway responds at once.
	again := !a.waiting || held.waited && time.Since(a.sent) >= time.Second
	a.waiting, a.inDoubt, a.failures = true, false, 0
	a.newRequest()
	if again {
		return 0
	}
	return jitter(min(max(held.response.retryAfter, time.Second), longestPoll))
}
