package line

import (
	_ "embed"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/mark"
	"github.com/project-locks/gateway/internal/slots"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/internal/marks"
	"github.com/project-locks/gateway/ratelimit"
)

// Script is the Lua version of the rule. It runs after lockcore.Script.
//
//go:embed line.lua
var Script string

// Records are what one decision reads and changes. A record that doesn't exist is zero.
type Records struct {
	Leases           []lockcore.Lease // of the command's Keys
	Line             string           // the record with the command's Name
	LastFencingToken int64            // of the project
	Held             int64            // leases of the project that haven't ended; for Acquire
	Quota            ratelimit.Windows
}

// Outcome is a decision, and what the store has to do about it.
type Outcome struct {
	Records            // the store saves those that differ, and deletes a Line that is empty
	LineEnd  time.Time // when a changed Line can be deleted
	Notices  []Notice  // the store announces them to all gateways
	Decision store.Decision
}

// Keys returns the locks that a command reads. The mark of a job comes last.
func Keys(c lockcore.Command) []string {
	if c.Job.Marked {
		return []string{c.Key, c.Key + mark.Suffix}
	}
	if c.Slots == 0 {
		return []string{c.Key}
	}
	return slots.RangeOf(c.Key, c.Slots).Keys()
}

// Name returns the name of the line that a command reads, or "" if it ignores the line.
func Name(c lockcore.Command) string {
	frees := c.Op == lockcore.Release || c.Op == lockcore.ForceRelease
	counts := c.Op == lockcore.Read && c.CountWaiters
	if frees || counts || c.Poll.Gateway != 0 {
		return slots.RangeOf(c.Key, c.Slots).Line()
	}
	return ""
}

// NameOf returns the name of a lock's line.
func NameOf(key string) string { return slots.RangeOf(key, 0).Line() }

// Waiting returns the number of waiters for a lock, given the record of its line.
func Waiting(record, key string, now time.Time) int {
	_, slot := slots.Split(key)
	l := open(record, now.UnixMilli())
	return l.waiting(slot, now.UnixMilli())
}

// Waiters implements store.LineReader, given the record of a lock's line.
func Waiters(record, key string, now time.Time) (all []store.Waiter) {
	_, slot := slots.Split(key)
	ms := now.UnixMilli()
	l := open(record, ms)

	for i := range l.places {
		p := &l.places[i]
		if p.canUse(slot) && (l.isPresent(p, ms) || p.isBetweenPolls(ms)) {
			all = append(all, store.Waiter{Fingerprint: p.waiter, Since: time.UnixMicro(p.ticket).UTC()})
		}
	}
	return all
}

// Serve is store.Apply for a store with lines.
func Serve(before Records, charge ratelimit.Charge, command lockcore.Command, now time.Time) Outcome {
	t := turn{command: command, locks: slots.RangeOf(command.Key, command.Slots), now: now, ms: now.UnixMilli(), own: -1}
	t.Records = before
	t.Leases = slices.Clone(before.Leases)
	if command.Job.Marked {
		t.Leases = t.Leases[:1] // the line must not hand out the mark
	}
	t.line = open(before.Line, t.ms)

	chosen, state, step := t.choose()
	limit := charge.Limit
	if t.report.Free {
		charge.Limit = ratelimit.Unlimited
	}
	after, d := store.Apply(store.Records{Lock: state, Quota: before.Quota}, charge, step, now)
	d.Quota.Limit = limit
	if !d.Quota.Admitted {
		return Outcome{Records: before, Decision: d}
	}
	d.Lease.Verdict = correct(d.Lease.Verdict, state.Lease)
	t.Leases[chosen] = after.Lock.Lease
	t.LastFencingToken = after.Lock.LastFencingToken
	t.Quota = after.Quota
	t.Decision = d
	if !command.Job.Marked {
		t.settle(chosen)
		return t.Outcome
	}
	jobMark := t.stepMark(before.Leases[1])
	t.settle(chosen)
	t.Leases = append(t.Leases, jobMark)
	return t.Outcome
}

// stepMark returns what becomes of a job's mark.
func (t *turn) stepMark(before lockcore.Lease) lockcore.Lease {
	endsOwnLease := t.Decision.Ended.Held() && !t.Decision.Ended.Reserved()
	after, result := marks.Step(lockcore.State{Lease: before, LastFencingToken: t.LastFencingToken}, t.command, endsOwnLease, t.now)
	t.LastFencingToken = after.LastFencingToken
	t.Decision.Mark = result
	return after.Lease
}

// turn is a command on its way through the line.
type turn struct {
	Outcome
	command lockcore.Command
	locks   slots.Range
	now     time.Time
	ms      int64
	line    line
	own     int // index of the caller's place, or -1
	report  lockcore.Turn
}

func (t *turn) polls() bool  { return t.command.Poll.Gateway != 0 && t.command.Op == lockcore.Acquire }
func (t *turn) leaves() bool { return t.command.Poll.Gateway != 0 && t.command.Op == lockcore.Release }

// choose returns the index of the lock that the command is about, and what Step gets to see of both.
func (t *turn) choose() (int, lockcore.State, lockcore.Command) {
	state := lockcore.State{LastFencingToken: t.LastFencingToken, Leases: t.Held}
	chosen, step := 0, t.command

	switch {
	case t.leaves():
		t.leave()
		step = lockcore.Command{Op: lockcore.NoOp}
	case t.polls() && t.findsWaitEnded():
		t.report.Ended = true
		t.dropReservation()
		step.Owner = uuid.Nil // with that, Step refuses it whatever the state of the lock
		step.Waiting = lockcore.Queued
	case t.polls():
		t.enter()
		chosen, step.Waiting = t.pick()
	case step.Op == lockcore.Acquire && step.Slots > 0:
		chosen, step.Waiting = t.pick()
	}

	state.Lease = t.Leases[chosen]
	if t.report.Claimed {
		state.Lease = lapsed(state.Lease, t.now)
		state.Leases--
	}
	return chosen, state, step
}

// pick chooses the lock of an acquire: the caller's own lease, else its reservation, else a free lock that no waiter in
// front of it gets. If there is none, the caller is Queued for the lock that becomes free first.
func (t *turn) pick() (int, lockcore.Waiting) {
	isOwn := func(l lockcore.Lease) bool { return l.Owner == t.command.Owner && !isFree(l, t.now) }
	if i := slices.IndexFunc(t.Leases, isOwn); i >= 0 {
		return i, lockcore.First
	}
	if i := t.reservation(); i >= 0 {
		t.report.Claimed = true
		return i, lockcore.First
	}

	inFront := dealer{line: &t.line, ms: t.ms}
	soonest := 0
	for i, lease := range t.Leases {
		if lease.ExpiresAt.Before(t.Leases[soonest].ExpiresAt) {
			soonest = i
		}
		if !isFree(lease, t.now) {
			continue
		}
		if next := inFront.next(t.locks.First + i); next < 0 || next >= t.own {
			return i, lockcore.First
		}
	}
	return soonest, lockcore.Queued
}

// reservation returns the index of the lock that is reserved for the caller, or -1.
func (t *turn) reservation() int {
	return slices.IndexFunc(t.Leases, func(l lockcore.Lease) bool { return isReservedFor(l, t.command.Waiter, t.now) })
}

// dropReservation lets the caller's reservation lapse, if it has one.
func (t *turn) dropReservation() {
	if i := t.reservation(); i >= 0 {
		t.Leases[i] = lapsed(t.Leases[i], t.now)
	}
}

// findsWaitEnded reports whether the command repeats a request whose wait a release has ended.
func (t *turn) findsWaitEnded() bool {
	isRepeat := t.command.Poll.Ticket != 0
	i := t.line.find(t.command.Waiter)
	return isRepeat && i >= 0 && t.line.places[i].state == ended
}

// endWait ends the wait of a release's lock token, and reports whether it had one. If another slot is reserved for it, the
// waiting request lets that lapse.
func (t *turn) endWait() bool {
	i := t.line.find(t.command.Waiter)
	if i < 0 || t.line.places[i].state == ended {
		return false
	}

	p := &t.line.places[i]
	p.state = ended
	p.makeAbsent(t.ms)
	t.dropReservation()
	t.Notices = append(t.Notices, Notice{Key: t.command.Key, Waiter: p.waiter})
	return true
}

// enter adds or updates the caller's place.
func (t *turn) enter() {
	poll, l := t.command.Poll, &t.line
	p := place{
		waiter:  t.command.Waiter,
		until:   t.ms + poll.Left.Milliseconds(),
		ticket:  poll.Ticket,
		gateway: poll.Gateway,
		first:   uint8(t.locks.First), //nolint:gosec // at most slots.Max
		last:    uint8(t.locks.Last),  //nolint:gosec // likewise
	}

	t.own = l.find(p.waiter)
	if t.own >= 0 && l.places[t.own].state == ended { // the new wait starts at the back
		l.places = slices.Delete(l.places, t.own, t.own+1)
		t.own = -1
	}

	if t.own >= 0 {
		old := l.places[t.own]
		t.report.Free = poll.Ticket == 0 && old.state == earnedFree && old.isPaused(t.ms)
		p.ticket = old.ticket
		l.places[t.own] = p
	} else {
		t.report.Returned = poll.Ticket != 0
		if poll.Ticket == 0 {
			p.ticket = l.newTicket(t.now.UnixMicro())
		}
		t.own = l.insert(p)
	}

	t.report.Ticket = p.ticket
	if poll.Oldest {
		t.dropStale()
	}
}

// dropStale makes the places absent that the caller's gateway has in front of it. Their requests have ended without
// telling the store.
func (t *turn) dropStale() {
	own := t.line.places[t.own]
	for i := range t.own {
		p := &t.line.places[i]
		if p.gateway == own.gateway && p.first == own.first && p.last == own.last {
			p.makeAbsent(t.ms)
		}
	}
}

// leave makes the caller's place absent, and lets its reservation lapse. It can't end a real lease, because Step gets no command.
func (t *turn) leave() {
	if i := t.line.find(t.command.Waiter); i >= 0 {
		p := &t.line.places[i]
		if p.gateway != t.command.Poll.Gateway { // a newer request of this lock token waits there
			return
		}
		p.makeAbsent(t.ms)
		if t.command.Poll.Long && p.state != ended {
			p.state = earnedFree
		}
	}
	t.dropReservation()
}

// settle updates the line after Step has decided about the chosen lock.
func (t *turn) settle(chosen int) {
	result := &t.Decision.Lease
	refused := result.Verdict == lockcore.LockHeld
	hasPlace := t.own >= 0
	if hasPlace {
		t.updateOwnPlace(refused)
	}

	waits := t.polls() || t.leaves()
	if waits {
		t.line.see(t.signOfLife(hasPlace && refused))
	}

	endsWait := !waits && t.command.Op == lockcore.Release && t.endWait()
	if waits || endsWait || result.Verdict == lockcore.Released {
		t.reserveFreeLocks()
	}
	if waits || len(t.Notices) > 0 {
		t.line.trim(t.ms)
		t.Line = t.line.encode()
		t.LineEnd = time.UnixMilli(t.line.end()).UTC()
	}

	t.describe(chosen)
}

// describe adds to the decision what the caller learns of the line.
func (t *turn) describe(chosen int) {
	result := &t.Decision.Lease
	if t.polls() && result.Verdict == lockcore.LockHeld {
		t.report.Placed = !t.report.Ended && t.line.find(t.command.Waiter) >= 0
		*result = store.Observe(t.Leases[chosen], t.now) // if the lock was free, it may be reserved by now
		result.Verdict = lockcore.LockHeld
	}
	if t.command.Op == lockcore.Read && t.command.CountWaiters && result.Held() {
		result.Waiting = t.line.waiting(t.locks.First, t.ms)
	}
	if t.command.Op == lockcore.Acquire && t.command.Slots > 0 {
		t.report.Slot = t.locks.First + chosen
	}
	t.report.Claimed = t.report.Claimed && result.Held()
	t.Decision.Turn = t.report
}

// updateOwnPlace removes the place of a waiter that has its result, and pauses that of one whose time is up.
func (t *turn) updateOwnPlace(refused bool) {
	if !refused {
		t.line.places = slices.Delete(t.line.places, t.own, t.own+1)
		return
	}
	t.report.Position = t.line.position(t.own, t.ms)
	switch p := &t.line.places[t.own]; {
	case p.until > t.ms:
	case t.command.Poll.Long:
		p.state = earnedFree
	default:
		p.state = finished
	}
}

func (t *turn) signOfLife(keepsPlace bool) gateway {
	poll := t.command.Poll
	g := gateway{id: poll.Gateway, seen: t.ms, waiters: uint32(poll.Others)} //nolint:gosec // bounded by the connections
	if keepsPlace && poll.Left.Milliseconds() > 0 {
		g.waiters++
	}
	return g
}

// reserveFreeLocks gives each free lock to the first present place that can use it. That place becomes absent, so a
// waiter that doesn't claim its lock delays the others only once.
func (t *turn) reserveFreeLocks() {
	waiters := dealer{line: &t.line, ms: t.ms}
	for i, lease := range t.Leases {
		if !isFree(lease, t.now) {
			continue
		}
		slot := t.locks.First + i
		next := waiters.next(slot)
		if next < 0 {
			continue
		}
		p := &t.line.places[next]
		p.makeAbsent(t.ms)
		state := reserve(lockcore.State{Lease: lease, LastFencingToken: t.LastFencingToken}, p.waiter, t.now)
		t.Leases[i] = state.Lease
		t.LastFencingToken = state.LastFencingToken
		t.Notices = append(t.Notices, Notice{Key: slots.Key(t.locks.Base, slot), Waiter: p.waiter})
		t.report.Reservations++
	}
}
