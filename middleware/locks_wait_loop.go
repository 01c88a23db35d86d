package middleware

import (
	"errors"
	"strconv"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

const (
	// heartbeat is how often the oldest request of a queue asks the store. That's the queue's sign of life, and it finds a
	// reservation within its second even if the notification was lost.
	heartbeat = 750 * time.Millisecond

	// Without notifications it asks more often, and most often while the lock changes hands.
	shortestUnnotified = 10 * time.Millisecond
	longestUnnotified  = 250 * time.Millisecond

	// recheckPause is how long any request sleeps before it checks its client and its credential. With a store that has no
	// lines, it's also the heartbeat.
	recheckPause = 2 * time.Second

	// recoveryPause is the time between two attempts while the store recovers its leases.
	recoveryPause = 100 * time.Millisecond

	// longPoll is how long a request has to wait in vain to make the next one free.
	longPoll = 20 * time.Second
)

// waiter is an acquire that waits for its lock.
type waiter struct {
	locks   Locks
	c       *fiber.Ctx
	record  *Record
	seat    *seat
	longest time.Duration // how long the client wants to wait
	charge  ratelimit.Charge
	command lockcore.Command

	last      store.Decision // zero if the store has failed
	isOver    bool           // the last command was sent after the time was up, or a release has ended the wait
	due       time.Time      // of the next command, if this is the oldest request by then
	changedAt time.Time      // when it first saw the current lease
}

// acquire repeats the command while another owner holds the lock, until the client gets it or its time is up.
func (w *waiter) acquire(caller *Caller) (store.Decision, error) {
	d, err := w.ask(func() (store.Decision, error) { return w.locks.Count(w.c.Context(), caller, w.charge, w.command) })
	if err != nil {
		return d, err
	}
	w.c.Set("Preference-Applied", "wait="+strconv.Itoa(int(w.longest/time.Second)))
	for err == nil && d.Lease.Verdict == lockcore.LockHeld && !w.isOver {
		due := w.untilDue()
		if w.isStopping() {
			refusal := lockHeld(d)
			refusal.RetryAfter = 1 // at another gateway
			return d, refusal
		}
		if hasLeft(w.c.Context()) {
			return d, nil // it must not get the lock
		}
		// By now, the key may have expired or been revoked.
		if *caller, err = w.locks.caller(w.c); err == nil && due {
			d, err = w.repeat(caller)
		}
	}
	if err == nil && d.Turn.Position > 0 {
		w.c.Set(headerPosition, strconv.Itoa(d.Turn.Position))
	}
	return d, err
}

// untilDue waits for a while, and reports whether to ask the store again.
func (w *waiter) untilDue() bool {
	pause := recheckPause
	if w.seat.standing().oldest {
		pause = min(time.Until(w.due), pause)
	}
	w.sleep(pause)
	heartbeatDue := w.seat.standing().oldest && !time.Now().Before(w.due)
	return w.seat.summoned.Load() || heartbeatDue || w.left() <= 0
}

// repeat asks the store again, without counting the request.
func (w *waiter) repeat(caller *Caller) (store.Decision, error) {
	d, err := w.ask(func() (store.Decision, error) { return w.locks.attempt(w.record, w.charge.Repeat(), w.command) })
	if err != nil {
		return d, unavailable(err)
	}
	d.Quota.Limit = w.charge.Limit
	setQuotaHeaders(w.c.Context(), w.charge.Counter, d) // a new minute may have begun
	w.locks.record(w.record, caller, d)
	return d, nil
}

// ask gets a decision from the store. It waits while the store recovers its leases.
func (w *waiter) ask(decide func() (store.Decision, error)) (store.Decision, error) {
	for {
		at := w.prepare()
		d, err := decide()
		if err == nil {
			w.note(d, at)
			return d, nil
		}
		if !errors.Is(err, store.ErrRecovering) || w.left() <= 0 {
			w.last = store.Decision{}
			return d, err
		}
		if w.sleep(recoveryPause); w.isStopping() || hasLeft(w.c.Context()) {
			return d, err
		}
	}
}

// prepare brings the command up to date.
func (w *waiter) prepare() standing {
	w.seat.summoned.Store(false) // this command sees all that has happened so far
	at, left := w.seat.standing(), w.left()
	w.isOver = left <= 0
	w.command.Waiting = lockcore.Queued
	if w.locks.Lines == nil {
		if at.oldest {
			w.command.Waiting = lockcore.First
		}
		return at
	}

	ticket := w.last.Turn.Ticket
	// The line ignores First, except that it marks the lease, so that an older gateway announces its release too. That
	// costs a write, which a short wait is spared.
	if at.oldest && ticket != 0 {
		w.command.Waiting = lockcore.First
	}
	w.command.Poll = lockcore.Poll{
		Gateway: w.seat.queueID(),
		Ticket:  ticket,
		Left:    (max(left, 0) + time.Millisecond - 1).Truncate(time.Millisecond),
		Others:  at.others,
		// A request that doesn't know its ticket yet may own an earlier place, which must stay present.
		Oldest: at.oldest && at.allKnown,
		Long:   w.hasWaitedLong(),
	}
	return at
}

// note takes in a decision. at is where the request stood when it asked.
func (w *waiter) note(d store.Decision, at standing) {
	if d.Turn.Ticket != 0 {
		w.seat.setTicket(d.Turn.Ticket)
	}
	if placeWasLost := w.last.Turn.Placed && d.Turn.Returned; placeWasLost {
		w.seat.summonNext() // the store may have lost the whole line
	}
	if d.Lease.FencingToken != w.last.Lease.FencingToken {
		w.changedAt = time.Now()
	}
	w.last = d
	w.isOver = w.isOver || d.Turn.Ended

	w.due = time.Now()
	// A request without a place asks as soon as it has become the oldest.
	if at.oldest || d.Turn.Placed {
		w.due = w.due.Add(w.pause(d))
	}
}

// pause returns the time from one command of the oldest request to its next.
func (w *waiter) pause(d store.Decision) time.Duration {
	pause := heartbeat
	switch {
	case w.locks.Lines == nil:
		pause = recheckPause
	case !w.locks.Lines.Notified():
		pause = min(max(time.Since(w.changedAt)/4, shortestUnnotified), longestUnnotified)
	}
	if !d.Lease.Held() { // the store can't keep the line right now
		return min(pause, recoveryPause)
	}
	return min(pause, d.Lease.AvailableAt().Sub(d.At))
}

// leave ends the wait, at this gateway and in the line.
func (w *waiter) leave() {
	refused := w.last.Lease.Verdict == lockcore.LockHeld
	if refused && w.locks.Lines == nil {
		w.seat.keepLocalTicket()
	}
	others := w.seat.leave()
	leavesEarly := refused && !w.isOver && w.last.Turn.Placed
	granted := !refused && w.last.Lease.Held()
	if !leavesEarly && !granted {
		return
	}
	// If the client has repeated its request, that one takes over the place, or gets the same lease.
	if repeated := w.locks.Queues.summon(w.seat.id, w.seat.waiter); repeated || granted {
		return
	}
	// If this fails, the next request in the queue makes the place absent, or the queue's silence does.
	_, _ = w.locks.attempt(w.record, w.charge.Repeat(), lockcore.Command{
		Op:     lockcore.Release,
		Key:    w.command.Key,
		Slots:  w.command.Slots,
		Waiter: w.command.Waiter,
		Poll:   lockcore.Poll{Gateway: w.seat.queueID(), Others: others, Long: w.hasWaitedLong()},
	})
	w.locks.Queues.summon(w.seat.id, w.seat.waiter) // a request that has arrived meanwhile needs the place again
}

// sleep ends early if the request is woken, with the wait, and with the gateway.
func (w *waiter) sleep(d time.Duration) {
	start := time.Now()
	select {
	case <-w.seat.wake:
	case <-time.After(min(d, w.left())):
	case <-w.record.hostStopping:
	case <-w.locks.Queues.closed.Done():
	}
	w.record.waited += time.Since(start)
}

func (w *waiter) left() time.Duration { return w.longest - time.Since(w.record.Time) }

func (w *waiter) hasWaitedLong() bool { return time.Since(w.record.Time) >= longPoll }

func (w *waiter) isStopping() bool {
	return w.locks.Queues.closed.Err() != nil || w.record.isHostStopping()
}
