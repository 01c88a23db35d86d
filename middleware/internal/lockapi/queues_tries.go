package lockapi

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/internal/protocol/slots"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/ratelimit"
)

// triesPerPoll scales the poll limit for tries, which are cheaper because they don't rewrite the wait queue.
const triesPerPoll = 2

// try is an acquire that doesn't wait for its lock. Clients send one before they start waiting, so a crowd of waiters
// arrives as a burst of tries. Like polls, tries are paced while the lock has waiters at this gateway.
type try struct {
	key        ticketKey
	permit     *pollPermit
	isCanceled atomic.Bool // true if a release with the same lock token arrived after the try
}

// beginTry requests a permit for a try. It returns nil if the lock has no waiters at this gateway.
func (q *Queues) beginTry(key ticketKey, pollLimit func() int) *try {
	q.mu.Lock()
	defer q.mu.Unlock()
	line := q.lines[key.line]
	if line == nil {
		return nil
	}

	t := &try{key: key, permit: line.tries.request(pollNew, triesPerPoll*pollLimit())}
	q.tries[key] = append(q.tries[key], t)
	return t
}

func (q *Queues) endTry(t *try, result error) {
	t.permit.gate.flushIfStuck(result)
	t.permit.release()

	q.mu.Lock()
	defer q.mu.Unlock()
	q.tries[t.key] = slices.DeleteFunc(q.tries[t.key], func(other *try) bool { return other == t })
	if len(q.tries[t.key]) == 0 {
		delete(q.tries, t.key)
	}
}

func (q *Queues) cancelTries(key ticketKey) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, t := range q.tries[key] {
		t.isCanceled.Store(true)
	}
}

// tryOnce counts and applies an acquire without waiting for the lock. Any delay is outside the store's timeout, and
// lasts only until the store has decided or failed the earlier tries.
func (l Locks) tryOnce(c *fiber.Ctx, caller *request.Caller, charge ratelimit.Charge, command lockcore.Command) (d store.Decision, err error) {
	var t *try
	if l.Lines != nil {
		line := lineID{charge.Project, slots.RangeOf(command.Key, command.Slots).LineName()}
		t = l.Queues.beginTry(ticketKey{line, command.Waiter}, l.pollLimit)
	}
	if t == nil {
		return l.Count(c.Context(), caller, charge, command)
	}

	defer func() { l.Queues.endTry(t, err) }()
	if t.permit.isGranted() || !request.MayWait(c.Context()) {
		return l.Count(c.Context(), caller, charge, command)
	}

	start := time.Now()
	<-t.permit.granted
	request.RecordOf(c.Context()).Waited += time.Since(start)

	// The credential may have expired or been revoked during the delay.
	if *caller, err = l.caller(c); err != nil {
		return d, err
	}
	switch {
	case t.isCanceled.Load():
		return l.countAndRefuse(c, caller, charge, textWaitEnded)
	case admission.HasDisconnected(c.Context()):
		return l.refuseDisconnected(c, caller, charge)
	}
	return l.Count(c.Context(), caller, charge, command)
}
