package lockapi

import (
	"errors"
	"strconv"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/ratelimit"
)

const (
	// heartbeat is how often the oldest request in a queue polls the store to show that the queue is still alive. A
	// reservation lasts one second, so polling at this interval finds it in time even if the store's notification is
	// lost.
	heartbeat = 750 * time.Millisecond

	// Without store notifications, the oldest request polls more often, at an interval within these bounds. The
	// interval is shortest just after the lock changes hands.
	minFallbackInterval = 10 * time.Millisecond
	maxFallbackInterval = 250 * time.Millisecond

	// recheckPause is the longest a request sleeps before rechecking its connection and credential. It's also the
	// heartbeat interval if the store doesn't support wait queues.
	recheckPause = 2 * time.Second

	// recoveryPause is the retry interval while the store is recovering its leases.
	recoveryPause = 100 * time.Millisecond

	// longPoll is the minimum wait that earns a free retry: if a request waits this long without getting the lock, the
	// client's next request isn't counted against the quota.
	longPoll = 20 * time.Second
)

// waiter holds the state of an acquire that is waiting for its lock.
type waiter struct {
	locks   Locks
	c       *fiber.Ctx
	record  *request.Record
	entry   *queueEntry
	timeout time.Duration // how long the client wants to wait
	charge  ratelimit.Charge
	command lockcore.Command

	isInProcess bool // true for a request from Gateway.Locks

	last      store.Decision // the store's latest decision; zero after a store failure
	isOver    bool           // true once the final poll has been sent or a release has ended the wait
	due       time.Time      // time of the next poll; applies only while this request is the oldest in its queue
	changedAt time.Time      // when this request first saw the current lease
}

// acquire retries the command while another owner holds the lock, until it succeeds or the wait times out.
func (w *waiter) acquire(caller *request.Caller) (store.Decision, error) {
	d, err := w.pollWithRetry(caller, w.entry.firstPollKind())
	if err != nil {
		return d, err
	}

	w.c.Set("Preference-Applied", "wait="+strconv.Itoa(int(w.timeout/time.Second)))
	for err == nil && d.Lease.Verdict == lockcore.LockHeld && !w.isOver {
		due := w.sleepUntilDue()
		if w.isStopping() {
			refusal := lockHeld(d)
			refusal.RetryAfter = 1 // the retry will reach another gateway
			return d, refusal
		}
		if admission.HasDisconnected(w.c.Context()) {
			return d, nil // stop polling: a disconnected client must not get the lock
		}

		// Recheck the credential, which may have expired or been revoked during the wait.
		if *caller, err = w.locks.caller(w.c); err == nil && due {
			d, err = w.repeat(caller)
		}
	}

	if err == nil && d.Turn.Position > 0 {
		w.c.Set(headerPosition, strconv.Itoa(d.Turn.Position))
	}
	return d, err
}

// sleepUntilDue sleeps for at most recheckPause and reports whether it's time to poll the store: a poll was triggered,
// the request must send its queue's heartbeat, or the wait has timed out. It also returns true for a canceled wait, which
// beginPoll then ends.
func (w *waiter) sleepUntilDue() bool {
	pause := recheckPause
	if w.entry.position().oldest {
		pause = min(time.Until(w.due), pause)
	}
	w.sleep(pause)

	heartbeatDue := w.entry.position().oldest && !time.Now().Before(w.due)
	return w.entry.mustPoll.Load() || heartbeatDue || w.timeLeft() <= 0 || w.entry.isCanceled.Load()
}

// repeat polls the store again without counting the request.
func (w *waiter) repeat(caller *request.Caller) (store.Decision, error) {
	d, err := w.pollWithRetry(caller, pollRepeated)
	if err != nil {
		return d, err
	}

	d.Quota.Limit = w.charge.Limit                                        // charge.Repeat cleared the limit, but the response must report it
	return d, w.locks.ApplyDecision(w.c.Context(), caller, &w.charge, &d) // refresh the headers; a new quota window may have begun
}

// pollWithRetry gets a decision from the store, retrying while the store is recovering its leases.
func (w *waiter) pollWithRetry(caller *request.Caller, kind pollKind) (store.Decision, error) {
	for {
		d, err := w.poll(caller, kind)
		if !w.shouldRetry(err) {
			return d, err
		}
		if w.sleep(recoveryPause); w.isStopping() || admission.HasDisconnected(w.c.Context()) {
			return d, err
		}
	}
}

// shouldRetry reports whether the request should keep waiting after err.
func (w *waiter) shouldRetry(err error) bool {
	return errors.Is(err, store.ErrRecovering) && w.timeLeft() > 0
}

// poll calls the store once, as soon as the pollGate allows.
func (w *waiter) poll(caller *request.Caller, kind pollKind) (store.Decision, error) {
	end, err := w.beginPoll(caller, kind)
	defer end()
	if err != nil {
		return store.Decision{}, err
	}

	at := w.prepare()
	d, err := w.send(caller, kind)
	w.entry.line.polls.flushIfStuck(err)
	if err == nil {
		w.recordDecision(d, at)
	} else if !w.shouldRetry(err) {
		w.last = store.Decision{} // the request's state in the store is now unknown
	}
	return d, err
}

// send sends the command to the store. Only a request's first poll is counted.
func (w *waiter) send(caller *request.Caller, kind pollKind) (store.Decision, error) {
	if kind != pollRepeated {
		return w.locks.Count(w.c.Context(), caller, w.charge, w.command)
	}

	d, err := w.locks.Attempt(w.record, w.charge.Repeat(), w.command)
	if err != nil {
		return d, request.Unavailable(err)
	}
	return d, nil
}

// prepare updates the command for the next poll and returns the request's queue position.
func (w *waiter) prepare() queuePosition {
	w.entry.isUrgent.Store(false)
	w.entry.mustPoll.Store(false) // this poll satisfies any pending trigger
	at := w.entry.position()
	left := w.timeLeft()
	w.isOver = left <= 0

	// If the store doesn't support wait queues, the gateway enforces the order itself: only its oldest request may take
	// a free lock.
	w.command.Waiting = lockcore.Queued
	if w.locks.Lines == nil {
		if at.oldest {
			w.command.Waiting = lockcore.First
		}
		return at
	}

	ticket := w.last.Turn.Ticket
	// A store with wait queues orders requests itself, but lockcore.First still has a use: it flags the lease as having
	// waiters. The store then announces the release even to a request that didn't fit in the queue. Setting the flag
	// costs a write, so wait until the request has a ticket.
	if at.oldest && ticket != 0 {
		w.command.Waiting = lockcore.First
	}

	w.command.Poll = lockcore.Poll{
		Gateway: w.entry.queueID(),
		Ticket:  ticket,
		Left:    (max(left, 0) + time.Millisecond - 1).Truncate(time.Millisecond), // rounded up, because 0 marks the last command
		Others:  at.others,
		// A request whose ticket isn't known yet may be ahead of this one. Claim to be the oldest only once all tickets
		// are known, or the store would mark that request as absent.
		Oldest: at.oldest && at.allKnown,
		Long:   w.hasWaitedLong(),
	}
	return at
}

// recordDecision saves a store decision and schedules the next poll. The second argument is the request's queue
// position at the time of the poll.
func (w *waiter) recordDecision(d store.Decision, at queuePosition) {
	if d.Turn.Ticket != 0 {
		w.entry.setTicket(d.Turn.Ticket)
	}
	if placeWasLost := w.last.Turn.Placed && d.Turn.Returned; placeWasLost {
		w.entry.triggerNextPoll() // the store may have lost the whole queue, so the next request must rejoin too
	}

	if d.Lease.FencingToken != w.last.Lease.FencingToken {
		w.changedAt = time.Now()
	}
	w.last = d
	w.isOver = w.isOver || d.Turn.Ended

	w.due = time.Now()
	// A request that isn't in the store's queue skips the pause and polls as soon as it becomes the oldest.
	if at.oldest || d.Turn.Placed {
		w.due = w.due.Add(w.pause(d))
	}
}

// pause returns how long the oldest request in a queue waits before polling again. The wait never extends past the time
// when the lock becomes available.
func (w *waiter) pause(d store.Decision) time.Duration {
	pause := heartbeat
	switch {
	case w.locks.Lines == nil:
		pause = recheckPause
	case !w.locks.Lines.Notified():
		pause = min(max(time.Since(w.changedAt)/4, minFallbackInterval), maxFallbackInterval)
	}

	if !d.Lease.Held() { // refused even though the lock is free, so retry soon
		return min(pause, recoveryPause)
	}
	return min(pause, d.Lease.AvailableAt().Sub(d.At))
}

// leave ends the wait, both locally and in the store.
func (w *waiter) leave() {
	refused := w.last.Lease.Verdict == lockcore.LockHeld
	if refused && !w.entry.isCanceled.Load() {
		w.entry.keepLocalTicket()
	}
	if leavesEarly := refused && !w.isOver && w.last.Turn.Placed; leavesEarly {
		w.giveUpPlace()
		return
	}

	w.entry.leave()
	if granted := !refused && w.last.Lease.Held(); granted {
		w.locks.Queues.triggerPoll(w.entry.id, w.entry.waiter) // other requests with this lock token get the same lease
	}
}

// giveUpPlace withdraws a request from the store's queue before its wait has timed out.
//
// This is best effort. If the command isn't delivered, the store still marks the waiter as absent later: either when
// the next request in the local queue polls, or when that queue's heartbeats stop.
func (w *waiter) giveUpPlace() {
	// Stay in the local queue while waiting for a permit. If the store reserves the lock for this request meanwhile,
	// the request is still notified and can pass the lock on to the next waiter.
	end, mayPoll := w.beginLeave()
	defer end()
	others := w.entry.leave()

	// If the client has sent another request with the same lock token, it inherits this request's place in the queue.
	if repeated := w.locks.Queues.triggerPoll(w.entry.id, w.entry.waiter); repeated || !mayPoll {
		return
	}

	_, _ = w.locks.Attempt(w.record, w.charge.Repeat(), lockcore.Command{
		Op:     lockcore.Release,
		Key:    w.command.Key,
		Slots:  w.command.Slots,
		Waiter: w.command.Waiter,
		Poll:   lockcore.Poll{Gateway: w.entry.queueID(), Others: others, Long: w.hasWaitedLong()},
	})
	w.locks.Queues.triggerPoll(w.entry.id, w.entry.waiter) // if the client retried meanwhile, make that request restore the place
}

// sleep waits for d. It returns early if the request is woken, its wait times out, or the gateway shuts down.
func (w *waiter) sleep(d time.Duration) {
	start := time.Now()
	select {
	case <-w.entry.wake:
	case <-time.After(min(d, w.timeLeft())):
	case <-w.record.HostStopping:
	case <-w.queuesClosed():
	}
	w.record.Waited += time.Since(start)
	w.record.WasBlocked = true
}

// timeLeft returns how much longer the client wants to wait.
func (w *waiter) timeLeft() time.Duration { return w.timeout - time.Since(w.record.Time) }

func (w *waiter) hasWaitedLong() bool { return time.Since(w.record.Time) >= longPoll }

func (w *waiter) isStopping() bool {
	return request.IsClosed(w.queuesClosed()) || w.record.IsHostStopping()
}

// queuesClosed returns the channel that sends waiters to another gateway. It's nil for an in-process waiter, which
// has no other gateway to try.
func (w *waiter) queuesClosed() <-chan struct{} {
	if w.isInProcess {
		return nil
	}
	return w.locks.Queues.closed.Done()
}
