package lockapi

import (
	"math"
	"time"

	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/request"
)

const (
	// defaultPollLimit suits stores that decode and encode a wait queue once per batch, like the local file.
	// It lets one full batch run while the next one fills, so it doesn't reduce the store's throughput.
	defaultPollLimit = 1024

	// maxLeaveDelay limits how long a departing request waits for its turn to notify the store. A longer wait could
	// stall a shutdown.
	maxLeaveDelay = time.Second
)

// pollLimiter is implemented by stores that need a limit other than defaultPollLimit.
type pollLimiter interface {
	PollLimit() int
}

// pollLimit returns the maximum number of in-flight polls per shared queue.
func (l Locks) pollLimit() int {
	switch lines := l.Lines.(type) {
	case nil:
		return math.MaxInt // the store has no wait queues, so polls are as cheap as ordinary acquires
	case pollLimiter:
		return lines.PollLimit()
	default:
		return defaultPollLimit
	}
}

// beginPoll blocks until the request may poll the store, or returns an error if the request must be refused. Always
// call the returned function, even after an error.
func (w *waiter) beginPoll(caller *request.Caller, kind pollKind) (end func(), err error) {
	permit := w.entry.line.polls.request(kind, w.locks.pollLimit())
	if permit.isGranted() && !w.entry.isCanceled.Load() {
		return permit.release, nil
	}

	end, _ = w.delay(permit, func() bool { return w.isStopping() || w.entry.isCanceled.Load() })

	// The credential may have expired or been revoked during the delay.
	if *caller, err = w.locks.caller(w.c); err != nil {
		return end, err
	}
	switch {
	case w.entry.isCanceled.Load():
		return end, w.refuseDelayed(caller, kind, textWaitEnded)
	case admission.HasDisconnected(w.c.Context()):
		return end, w.refuseDelayed(caller, kind, textDisconnected)
	case w.isStopping():
		return end, w.refuseDelayed(caller, kind, textStopping)
	}
	return end, nil
}

// refuseDelayed returns the error for a request whose delayed poll won't be sent.
func (w *waiter) refuseDelayed(caller *request.Caller, kind pollKind, text string) error {
	if isCounted := kind == pollRepeated; !isCounted {
		_, err := w.locks.countAndRefuse(w.c, caller, w.charge, text)
		return err
	}

	refusal := lockHeld(w.last)
	refusal.Text = text
	refusal.RetryAfter = 1
	return refusal
}

// beginLeave blocks until the request may tell the store that it is leaving the queue. It returns false if that takes
// longer than maxLeaveDelay. Always call the returned function, even after a timeout.
func (w *waiter) beginLeave() (end func(), ok bool) {
	permit := w.entry.line.polls.request(pollLeaving, w.locks.pollLimit())
	if permit.isGranted() {
		return permit.release, true
	}

	start := time.Now()
	defer time.AfterFunc(maxLeaveDelay, w.entry.wakeUp).Stop()
	return w.delay(permit, func() bool { return time.Since(start) >= maxLeaveDelay })
}

// delay blocks until the poll may start. It calls givesUp whenever the request is woken and when a shutdown begins. If
// givesUp returns true, delay stops waiting and returns false. Always call the returned function.
//
// Two kinds of poll may start without a permit:
//   - A poll that claims a reserved lock, because the reservation lasts only a second.
//   - A poll from a queue's oldest request, because it serves as the queue's heartbeat.
func (w *waiter) delay(permit *pollPermit, givesUp func() bool) (end func(), ok bool) {
	start := time.Now()
	defer func() { w.record.Waited += time.Since(start) }()
	w.record.WasBlocked = true

	closed, hostStopping := w.queuesClosed(), w.record.HostStopping
	for !givesUp() {
		if w.entry.isUrgent.Load() && !w.entry.isCanceled.Load() {
			return permit.release, true
		}
		var bypass chan struct{}
		if w.entry.position().oldest {
			bypass = w.entry.queue.bypass
		}

		select {
		case <-permit.granted:
			return permit.release, true
		case bypass <- struct{}{}:
			permit.release()
			return func() { <-bypass }, true
		case <-w.entry.wake:
		case <-closed:
			closed = nil
		case <-hostStopping:
			hostStopping = nil
		}
	}
	return permit.release, false
}
