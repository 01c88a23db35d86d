package waitline

import (
	_ "embed"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/locks/mark"
	"github.com/project-locks/gateway/internal/locks/slots"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/internal/marks"
	"github.com/project-locks/gateway/ratelimit"
)

// Script is the Lua version of the wait queue logic. It runs after lockcore.Script.
//
//go:embed waitline.lua
var Script string

// Records holds the state that one decision reads and updates. A missing record is represented by its zero value.
type Records struct {
	Leases           []lockcore.Lease // one per key returned by Keys, in the same order
	Line             string           // encoded wait queue, identified by Name
	LastFencingToken int64            // last fencing token issued to the project
	Held             int64            // number of active leases in the project; needed only for Acquire
	Quota            ratelimit.Windows
}

// Outcome is a decision together with the changes that the store must apply.
type Outcome struct {
	Records            // new state; the store saves what changed and deletes Line if it's empty
	LineEnd  time.Time // expiry time of the queue record; set only if the record changed
	Notices  []Notice  // notices to broadcast to all gateways
	Decision store.Decision
}

// Keys returns the keys of the locks that a command reads. A job's mark comes last.
func Keys(c lockcore.Command) []string {
	if c.Job.Marked {
		return []string{c.Key, c.Key + mark.Suffix}
	}
	if c.Slots == 0 {
		return []string{c.Key}
	}
	return slots.RangeOf(c.Key, c.Slots).Keys()
}

// Name returns the name of the queue that a command reads, or "" if it doesn't use one.
func Name(c lockcore.Command) string {
	frees := c.Op == lockcore.Release || c.Op == lockcore.ForceRelease
	counts := c.Op == lockcore.Read && c.CountWaiters
	if frees || counts || c.Poll.Gateway != 0 {
		return slots.RangeOf(c.Key, c.Slots).Line()
	}
	return ""
}

// NameOf returns the name of a lock's wait queue.
func NameOf(key string) string { return slots.RangeOf(key, 0).Line() }

// CountWaiters fills in the Waiting field of each lock. It calls recordOf to look up a queue's record by name. Each
// queue is looked up only once, even if several slots share it.
func CountWaiters(locks []store.Lock, recordOf func(name string) string, now time.Time) {
	ms := now.UnixMilli()
	lines := map[string]*line{}
	for i, lock := range locks {
		name := NameOf(lock.Key)
		if lines[name] == nil {
			lines[name] = new(open(recordOf(name), ms))
		}
		_, slot := slots.Split(lock.Key)
		locks[i].Waiting = lines[name].waiting(slot, ms)
	}
}

// Waiters implements store.LineReader, given the lock's encoded wait queue.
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

// Serve is like store.Apply, but for stores with wait queues. It chooses the lock to act on, runs the quota and lease
// logic, then updates the queue and reserves free locks for waiters.
func Serve(before Records, charge ratelimit.Charge, command lockcore.Command, now time.Time) Outcome {
	q := NewQueue(before.Line)
	o := q.Serve(before, charge, command, now)
	o.Line, o.LineEnd = q.Record()
	return o
}

// Serve is like the [Serve] function, but uses q instead of before.Line. Call [Queue.Record] to get the updated queue.
func (q *Queue) Serve(before Records, charge ratelimit.Charge, command lockcore.Command, now time.Time) Outcome {
	v := visit{command: command, locks: slots.RangeOf(command.Key, command.Slots), now: now, ms: now.UnixMilli(), own: -1}
	v.Records = before
	v.Leases = slices.Clone(before.Leases)
	if command.Job.Marked {
		v.Leases = v.Leases[:1] // the job's mark isn't a lock, so keep it from being offered to a waiter
	}
	if !v.leavesLineAlone(q) {
		v.line = q.edit(v.ms)
	}

	chosen, state, step := v.choose()

	// A poll that continues a long wait isn't counted, but its response still shows the project's real limit.
	limit := charge.Limit
	if v.report.Free {
		charge.Limit = ratelimit.Unlimited
	}
	after, d := store.Apply(store.Records{Lock: state, Quota: before.Quota}, charge, step, now)
	d.Quota.Limit = limit
	if !d.Quota.Admitted {
		return Outcome{Records: before, Decision: d}
	}

	d.Lease.Verdict = correct(d.Lease.Verdict, state.Lease)
	v.Leases[chosen] = after.Lock.Lease
	v.LastFencingToken = after.Lock.LastFencingToken
	v.Quota = after.Quota
	v.Decision = d

	if !command.Job.Marked {
		v.settle(chosen, q)
		return v.Outcome
	}

	// v.settle offers every free entry in v.Leases to the waiters, so append the job's mark only afterward.
	jobMark := v.stepMark(before.Leases[1])
	v.settle(chosen, q)
	v.Leases = append(v.Leases, jobMark)
	return v.Outcome
}

// stepMark applies the command to a job's mark and returns the mark's new record.
func (v *visit) stepMark(before lockcore.Lease) lockcore.Lease {
	endsOwnLease := v.Decision.Ended.Held() && !v.Decision.Ended.Reserved()
	after, result := marks.Step(lockcore.State{Lease: before, LastFencingToken: v.LastFencingToken}, v.command, endsOwnLease, v.now)
	v.LastFencingToken = after.LastFencingToken
	v.Decision.Mark = result
	return after.Lease
}

// visit holds the working state of one Serve call.
type visit struct {
	Outcome
	command lockcore.Command
	locks   slots.Range
	now     time.Time
	ms      int64 // now, in Unix milliseconds
	line    line
	own     int           // index of the caller's place, or -1
	report  lockcore.Turn // returned as Decision.Turn
}

// polls reports whether the command is an acquire that waits in the queue. The leaves method reports whether
// it's a release that takes a waiter out of the queue early.
func (v *visit) polls() bool  { return v.command.Poll.Gateway != 0 && v.command.Op == lockcore.Acquire }
func (v *visit) leaves() bool { return v.command.Poll.Gateway != 0 && v.command.Op == lockcore.Release }

// leavesLineAlone reports whether the command is a release that neither frees a lock nor ends a wait, so that the queue
// needn't be decoded. When a crowd gives up, that's true of every waiter without a place.
func (v *visit) leavesLineAlone(q *Queue) bool {
	if v.command.Op != lockcore.Release || v.leaves() {
		return false
	}
	isHeldByOther := !isFree(v.Leases[0], v.now) && v.Leases[0].Owner != v.command.Owner
	return isHeldByOther && !q.mayContain(v.command.Waiter)
}

// choose returns the index of the lock to act on, along with the state and command to pass to lockcore.Step.
func (v *visit) choose() (int, lockcore.State, lockcore.Command) {
	state := lockcore.State{LastFencingToken: v.LastFencingToken, Leases: v.Held}
	chosen := 0
	step := v.command

	switch {
	case v.leaves():
		v.leave()
		step = lockcore.Command{Op: lockcore.NoOp}
	case v.polls() && v.findsWaitEnded():
		v.report.Ended = true
		v.dropReservation()
		step.Owner = uuid.Nil // makes Step refuse the acquire regardless of the lock's state
		step.Waiting = lockcore.Queued
	case v.polls():
		v.enter()
		chosen, step.Waiting = v.pick()
	case step.Op == lockcore.Acquire && step.Slots > 0:
		chosen, step.Waiting = v.pick()
	}

	state.Lease = v.Leases[chosen]
	// The caller is claiming its reservation. End the reservation first, so that Step sees a free lock and doesn't
	// count it twice against the project's lease limit.
	if v.report.Claimed {
		state.Lease = lapsed(state.Lease, v.now)
		state.Leases--
	}
	return chosen, state, step
}

// pick chooses the lock for an acquire. It prefers the caller's own lease, then its reservation, then a free lock that
// no earlier waiter is entitled to. If there is no such lock, pick returns the one that expires soonest, along with
// lockcore.Queued.
func (v *visit) pick() (int, lockcore.Waiting) {
	isOwn := func(l lockcore.Lease) bool { return l.Owner == v.command.Owner && !isFree(l, v.now) }
	if i := slices.IndexFunc(v.Leases, isOwn); i >= 0 {
		return i, lockcore.First
	}
	if i := v.reservation(); i >= 0 {
		v.report.Claimed = true
		return i, lockcore.First
	}

	// Assign the free locks to waiters in queue order. The caller gets the first lock that doesn't go to a waiter ahead of it.
	inFront := slotAssigner{line: &v.line, ms: v.ms}
	soonest := 0
	for i, lease := range v.Leases {
		if lease.ExpiresAt.Before(v.Leases[soonest].ExpiresAt) {
			soonest = i
		}
		if !isFree(lease, v.now) {
			continue
		}
		if next := inFront.next(v.locks.First + i); next < 0 || next >= v.own {
			return i, lockcore.First
		}
	}
	return soonest, lockcore.Queued
}

// reservation returns the index of the lock that is reserved for the caller, or -1.
func (v *visit) reservation() int {
	return slices.IndexFunc(v.Leases, func(l lockcore.Lease) bool { return isReservedFor(l, v.command.Waiter, v.now) })
}

// dropReservation expires the caller's reservation, if any.
func (v *visit) dropReservation() {
	if i := v.reservation(); i >= 0 {
		v.Leases[i] = lapsed(v.Leases[i], v.now)
	}
}

// findsWaitEnded reports whether the command is a repeat poll for a wait that was ended by a release.
func (v *visit) findsWaitEnded() bool {
	isRepeat := v.command.Poll.Ticket != 0
	i := v.line.find(v.command.Waiter)
	return isRepeat && i >= 0 && v.line.places[i].state == ended
}

// endWait ends the wait that uses this release's lock token and reports whether there was one. A release covers only
// one slot. If the waiter has a reservation on another slot, its pending acquire drops that reservation later.
func (v *visit) endWait() bool {
	i := v.line.find(v.command.Waiter)
	if i < 0 || v.line.places[i].state == ended {
		return false
	}

	p := &v.line.places[i]
	p.state = ended
	p.makeAbsent(v.ms)
	v.dropReservation()
	v.Notices = append(v.Notices, Notice{Key: v.command.Key, Waiter: p.waiter})
	return true
}

// enter adds or updates the caller's place.
func (v *visit) enter() {
	poll, l := v.command.Poll, &v.line
	p := place{
		waiter:  v.command.Waiter,
		until:   v.ms + poll.Left.Milliseconds(),
		ticket:  poll.Ticket,
		gateway: poll.Gateway,
		first:   uint8(v.locks.First), //nolint:gosec // at most slots.Max
		last:    uint8(v.locks.Last),  //nolint:gosec // at most slots.Max
	}

	v.own = l.find(p.waiter)
	if v.own >= 0 && l.places[v.own].state == ended { // the new wait starts at the back
		l.places = slices.Delete(l.places, v.own, v.own+1)
		v.own = -1
	}

	// A waiter that is already in the queue keeps its ticket. One that lost its place rejoins with the ticket in its
	// poll. A new waiter goes to the back.
	if v.own >= 0 {
		old := l.places[v.own]
		v.report.Free = poll.Ticket == 0 && old.state == earnedFree && old.isPaused(v.ms)
		p.ticket = old.ticket
		l.places[v.own] = p
	} else {
		v.report.Returned = poll.Ticket != 0
		if poll.Ticket == 0 {
			p.ticket = l.newTicket(v.now.UnixMicro())
		}
		v.own = l.insert(p)
	}

	v.report.Ticket = p.ticket
	if poll.Oldest {
		v.dropStale()
	}
}

// dropStale cleans up after requests that ended without notifying the store. It runs when the caller is its gateway's
// oldest request for this slot range. Any earlier place with the same gateway and range must then be stale, so
// dropStale marks it as absent.
func (v *visit) dropStale() {
	own := v.line.places[v.own]
	for i := range v.own {
		p := &v.line.places[i]
		if p.gateway == own.gateway && p.first == own.first && p.last == own.last {
			p.makeAbsent(v.ms)
		}
	}
}

// leave marks the caller's place as absent and expires its reservation. Leaving never ends a real lease, because
// v.choose replaces the release command with a NoOp.
func (v *visit) leave() {
	if i := v.line.find(v.command.Waiter); i >= 0 {
		p := &v.line.places[i]
		if p.gateway != v.command.Poll.Gateway { // a newer request with this lock token is waiting at another gateway
			return
		}
		p.makeAbsent(v.ms)
		if v.command.Poll.Long && p.state != ended {
			p.state = earnedFree
		}
	}
	v.dropReservation()
}

// settle updates the queue after Step has run on the chosen lock.
func (v *visit) settle(chosen int, q *Queue) {
	result := &v.Decision.Lease
	refused := result.Verdict == lockcore.LockHeld
	hasPlace := v.own >= 0
	if hasPlace {
		v.updateOwnPlace(refused)
	}

	waits := v.polls() || v.leaves()
	if waits {
		v.line.see(v.heartbeat(hasPlace && refused))
	}

	// A plain release also ends any wait that uses its lock token. Free locks then go to the next waiters.
	endsWait := !waits && v.command.Op == lockcore.Release && v.endWait()
	if waits || endsWait || result.Verdict == lockcore.Released {
		v.reserveFreeLocks()
	}

	if waits { // other requests never add a place
		v.line.trim(v.ms)
	}

	// The queue changes only if the caller is a waiter or a waiter has to be notified.
	if waits || len(v.Notices) > 0 {
		q.save(v.line)
	}

	v.describe(chosen)
}

// describe fills in the queue-related fields of the decision.
func (v *visit) describe(chosen int) {
	result := &v.Decision.Lease
	if v.polls() && result.Verdict == lockcore.LockHeld {
		v.report.Placed = !v.report.Ended && v.line.find(v.command.Waiter) >= 0
		*result = store.Observe(v.Leases[chosen], v.now) // if the lock was free, it may be reserved by now
		result.Verdict = lockcore.LockHeld
	}

	if v.command.Op == lockcore.Read && v.command.CountWaiters && result.Held() {
		result.Waiting = v.line.waiting(v.locks.First, v.ms)
	}
	if v.command.Op == lockcore.Acquire && v.command.Slots > 0 {
		v.report.Slot = v.locks.First + chosen
	}
	v.report.Claimed = v.report.Claimed && result.Held()
	v.Decision.Turn = v.report
}

// updateOwnPlace removes the caller from the queue, unless it was refused because the lock is held. A refused caller
// keeps its place, which is paused if the poll has timed out.
func (v *visit) updateOwnPlace(refused bool) {
	if !refused {
		v.line.places = slices.Delete(v.line.places, v.own, v.own+1)
		return
	}

	v.report.Position = v.line.position(v.own, v.ms)
	switch p := &v.line.places[v.own]; {
	case p.until > v.ms: // still polling
	case v.command.Poll.Long:
		p.state = earnedFree
	default:
		p.state = finished
	}
}

// heartbeat returns a new heartbeat for the caller's gateway.
func (v *visit) heartbeat(keepsPlace bool) gateway {
	poll := v.command.Poll
	g := gateway{id: poll.Gateway, seen: v.ms, waiters: uint32(poll.Others)} //nolint:gosec // bounded by the connections
	if keepsPlace && poll.Left.Milliseconds() > 0 {
		g.waiters++
	}
	return g
}

// reserveFreeLocks reserves each free lock for the first present waiter that can use it. It then marks that waiter as
// absent. If the waiter never claims the lock, it is skipped next time instead of delaying the others again.
func (v *visit) reserveFreeLocks() {
	waiters := slotAssigner{line: &v.line, ms: v.ms}
	for i, lease := range v.Leases {
		if !isFree(lease, v.now) {
			continue
		}
		slot := v.locks.First + i
		next := waiters.next(slot)
		if next < 0 {
			continue
		}

		p := &v.line.places[next]
		p.makeAbsent(v.ms)
		state := reserve(lockcore.State{Lease: lease, LastFencingToken: v.LastFencingToken}, p.waiter, v.now)
		v.Leases[i] = state.Lease
		v.LastFencingToken = state.LastFencingToken
		v.Notices = append(v.Notices, Notice{Key: slots.Key(v.locks.Base, slot), Waiter: p.waiter})
		v.report.Reservations++
	}
}
