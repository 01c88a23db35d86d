package waitline

import (
	_ "embed"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/protocol/mark"
	"github.com/project-locks/gateway/internal/protocol/slots"
	"github.com/project-locks/gateway/internal/storage/backend"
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
		return slots.RangeOf(c.Key, c.Slots).LineName()
	}
	return ""
}

// NameOf returns the name of a lock's wait queue.
func NameOf(key string) string { return slots.RangeOf(key, 0).LineName() }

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

// Waiters implements backend.Backend, given the lock's encoded wait queue.
func Waiters(record, key string, now time.Time) (all []backend.Waiter) {
	_, slot := slots.Split(key)
	ms := now.UnixMilli()
	l := open(record, ms)

	for i := range l.places {
		p := &l.places[i]
		if p.canUse(slot) && (l.isPresent(p, ms) || p.isBetweenPolls(ms)) {
			all = append(all, backend.Waiter{Fingerprint: p.waiter, Since: time.UnixMicro(p.ticket).UTC()})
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
	s := serveState{command: command, locks: slots.RangeOf(command.Key, command.Slots), now: now, ms: now.UnixMilli(), own: -1}
	s.Records = before
	s.Leases = slices.Clone(before.Leases)
	if command.Job.Marked {
		s.Leases = s.Leases[:1] // the job's mark isn't a lock, so keep it from being offered to a waiter
	}
	if !s.leavesLineAlone(q) {
		s.line = q.edit(s.ms)
	}

	chosen, state, step := s.choose()

	// A poll that continues a long wait isn't counted, but its response still shows the project's real limit.
	limit := charge.Limit
	if s.report.Free {
		charge.Limit = ratelimit.Unlimited
	}
	after, d := store.Apply(store.Records{Lock: state, Quota: before.Quota}, charge, step, now)
	d.Quota.Limit = limit
	if !d.Quota.Admitted {
		return Outcome{Records: before, Decision: d}
	}

	d.Lease.Verdict = correctTakeover(d.Lease.Verdict, state.Lease)
	s.Leases[chosen] = after.Lock.Lease
	s.LastFencingToken = after.Lock.LastFencingToken
	s.Quota = after.Quota
	s.Decision = d

	if !command.Job.Marked {
		s.settle(chosen, q)
		return s.Outcome
	}

	// s.settle offers every free entry in s.Leases to the waiters, so append the job's mark only afterward.
	jobMark := s.stepMark(before.Leases[1])
	s.settle(chosen, q)
	s.Leases = append(s.Leases, jobMark)
	return s.Outcome
}

// stepMark applies the command to a job's mark and returns the mark's new record.
func (s *serveState) stepMark(before lockcore.Lease) lockcore.Lease {
	endsOwnLease := s.Decision.Ended.Held() && !s.Decision.Ended.Reserved()
	after, result := marks.Step(lockcore.State{Lease: before, LastFencingToken: s.LastFencingToken}, s.command, endsOwnLease, s.now)
	s.LastFencingToken = after.LastFencingToken
	s.Decision.Mark = result
	return after.Lease
}

// serveState holds the working state of one Serve call.
type serveState struct {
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
func (s *serveState) polls() bool {
	return s.command.Poll.Gateway != 0 && s.command.Op == lockcore.Acquire
}
func (s *serveState) leaves() bool {
	return s.command.Poll.Gateway != 0 && s.command.Op == lockcore.Release
}

// leavesLineAlone reports whether the command is a release that neither frees a lock nor ends a wait, so that the queue
// needn't be decoded. When a crowd gives up, that's true of every waiter without a place.
func (s *serveState) leavesLineAlone(q *Queue) bool {
	if s.command.Op != lockcore.Release || s.leaves() {
		return false
	}
	isHeldByOther := !isFree(s.Leases[0], s.now) && s.Leases[0].Owner != s.command.Owner
	return isHeldByOther && !q.mayContain(s.command.Waiter)
}

// choose returns the index of the lock to act on, along with the state and command to pass to lockcore.Step.
func (s *serveState) choose() (int, lockcore.State, lockcore.Command) {
	state := lockcore.State{LastFencingToken: s.LastFencingToken, Leases: s.Held}
	chosen := 0
	step := s.command

	switch {
	case s.leaves():
		s.leave()
		step = lockcore.Command{Op: lockcore.NoOp}
	case s.polls() && s.findsWaitEnded():
		s.report.Ended = true
		s.dropReservation()
		step.Owner = uuid.Nil // makes Step refuse the acquire regardless of the lock's state
		step.Waiting = lockcore.Queued
	case s.polls():
		s.enter()
		chosen, step.Waiting = s.pick()
	case step.Op == lockcore.Acquire && step.Slots > 0:
		chosen, step.Waiting = s.pick()
	}

	state.Lease = s.Leases[chosen]
	// The caller is claiming its reservation. End the reservation first, so that Step sees a free lock and doesn't
	// count it twice against the project's lease limit.
	if s.report.Claimed {
		state.Lease = lapsed(state.Lease, s.now)
		state.Leases--
	}
	return chosen, state, step
}

// pick chooses the lock for an acquire. It prefers the caller's own lease, then its reservation, then a free lock that
// no earlier waiter is entitled to. If there is no such lock, pick returns the one that expires soonest, along with
// lockcore.Queued.
func (s *serveState) pick() (int, lockcore.Waiting) {
	isOwn := func(l lockcore.Lease) bool { return l.Owner == s.command.Owner && !isFree(l, s.now) }
	if i := slices.IndexFunc(s.Leases, isOwn); i >= 0 {
		return i, lockcore.First
	}
	if i := s.reservation(); i >= 0 {
		s.report.Claimed = true
		return i, lockcore.First
	}

	// Assign the free locks to waiters in queue order. The caller gets the first lock that doesn't go to a waiter ahead of it.
	inFront := slotAssigner{line: &s.line, ms: s.ms}
	soonest := 0
	for i, lease := range s.Leases {
		if lease.ExpiresAt.Before(s.Leases[soonest].ExpiresAt) {
			soonest = i
		}
		if !isFree(lease, s.now) {
			continue
		}
		if next := inFront.next(s.locks.First + i); next < 0 || next >= s.own {
			return i, lockcore.First
		}
	}
	return soonest, lockcore.Queued
}

// reservation returns the index of the lock that is reserved for the caller, or -1.
func (s *serveState) reservation() int {
	return slices.IndexFunc(s.Leases, func(l lockcore.Lease) bool { return isReservedFor(l, s.command.Waiter, s.now) })
}

// dropReservation expires the caller's reservation, if any.
func (s *serveState) dropReservation() {
	if i := s.reservation(); i >= 0 {
		s.Leases[i] = lapsed(s.Leases[i], s.now)
	}
}

// findsWaitEnded reports whether the command is a repeat poll for a wait that was ended by a release.
func (s *serveState) findsWaitEnded() bool {
	isRepeat := s.command.Poll.Ticket != 0
	i := s.line.find(s.command.Waiter)
	return isRepeat && i >= 0 && s.line.places[i].state == ended
}

// endWait ends the wait that uses this release's lock token and reports whether there was one. A release covers only
// one slot. If the waiter has a reservation on another slot, its pending acquire drops that reservation later.
func (s *serveState) endWait() bool {
	i := s.line.find(s.command.Waiter)
	if i < 0 || s.line.places[i].state == ended {
		return false
	}

	p := &s.line.places[i]
	p.state = ended
	p.makeAbsent(s.ms)
	s.dropReservation()
	s.Notices = append(s.Notices, Notice{Key: s.command.Key, Waiter: p.waiter})
	return true
}

// enter adds or updates the caller's place.
func (s *serveState) enter() {
	poll, l := s.command.Poll, &s.line
	p := place{
		waiter:  s.command.Waiter,
		until:   s.ms + poll.Left.Milliseconds(),
		ticket:  poll.Ticket,
		gateway: poll.Gateway,
		first:   uint8(s.locks.First), //nolint:gosec // at most slots.Max
		last:    uint8(s.locks.Last),  //nolint:gosec // at most slots.Max
	}

	s.own = l.find(p.waiter)
	if s.own >= 0 && l.places[s.own].state == ended { // the new wait starts at the back
		l.places = slices.Delete(l.places, s.own, s.own+1)
		s.own = -1
	}

	// A waiter that is already in the queue keeps its ticket. One that lost its place rejoins with the ticket in its
	// poll. A new waiter goes to the back.
	if s.own >= 0 {
		old := l.places[s.own]
		s.report.Free = poll.Ticket == 0 && old.state == earnedFree && old.isPaused(s.ms)
		p.ticket = old.ticket
		l.places[s.own] = p
	} else {
		s.report.Returned = poll.Ticket != 0
		if poll.Ticket == 0 {
			p.ticket = l.newTicket(s.now.UnixMicro())
		}
		s.own = l.insert(p)
	}

	s.report.Ticket = p.ticket
	if poll.Oldest {
		s.dropStale()
	}
}

// dropStale cleans up after requests that ended without notifying the store. It runs when the caller is its gateway's
// oldest request for this slot range. Any earlier place with the same gateway and range must then be stale, so
// dropStale marks it as absent.
func (s *serveState) dropStale() {
	own := s.line.places[s.own]
	for i := range s.own {
		p := &s.line.places[i]
		if p.gateway == own.gateway && p.first == own.first && p.last == own.last {
			p.makeAbsent(s.ms)
		}
	}
}

// leave marks the caller's place as absent and expires its reservation. Leaving never ends a real lease, because
// s.choose replaces the release command with a NoOp.
func (s *serveState) leave() {
	if i := s.line.find(s.command.Waiter); i >= 0 {
		p := &s.line.places[i]
		if p.gateway != s.command.Poll.Gateway { // a newer request with this lock token is waiting at another gateway
			return
		}
		p.makeAbsent(s.ms)
		if s.command.Poll.Long && p.state != ended {
			p.state = earnedFree
		}
	}
	s.dropReservation()
}

// settle updates the queue after Step has run on the chosen lock.
func (s *serveState) settle(chosen int, q *Queue) {
	result := &s.Decision.Lease
	refused := result.Verdict == lockcore.LockHeld
	hasPlace := s.own >= 0
	if hasPlace {
		s.updateOwnPlace(refused)
	}

	waits := s.polls() || s.leaves()
	if waits {
		s.line.recordHeartbeat(s.heartbeat(hasPlace && refused))
	}

	// A plain release also ends any wait that uses its lock token. Free locks then go to the next waiters.
	endsWait := !waits && s.command.Op == lockcore.Release && s.endWait()
	if waits || endsWait || result.Verdict == lockcore.Released {
		s.reserveFreeLocks()
	}

	if waits { // other requests never add a place
		s.line.trim(s.ms)
	}

	// The queue changes only if the caller is a waiter or a waiter has to be notified.
	if waits || len(s.Notices) > 0 {
		q.save(s.line)
	}

	s.describe(chosen)
}

// describe fills in the queue-related fields of the decision.
func (s *serveState) describe(chosen int) {
	result := &s.Decision.Lease
	if s.polls() && result.Verdict == lockcore.LockHeld {
		s.report.Placed = !s.report.Ended && s.line.find(s.command.Waiter) >= 0
		*result = store.Observe(s.Leases[chosen], s.now) // if the lock was free, it may be reserved by now
		result.Verdict = lockcore.LockHeld
	}

	if s.command.Op == lockcore.Read && s.command.CountWaiters && result.Held() {
		result.Waiting = s.line.waiting(s.locks.First, s.ms)
	}
	if s.command.Op == lockcore.Acquire && s.command.Slots > 0 {
		s.report.Slot = s.locks.First + chosen
	}
	s.report.Claimed = s.report.Claimed && result.Held()
	s.Decision.Turn = s.report
}

// updateOwnPlace removes the caller from the queue, unless it was refused because the lock is held. A refused caller
// keeps its place, which is paused if the poll has timed out.
func (s *serveState) updateOwnPlace(refused bool) {
	if !refused {
		s.line.places = slices.Delete(s.line.places, s.own, s.own+1)
		return
	}

	s.report.Position = s.line.position(s.own, s.ms)
	switch p := &s.line.places[s.own]; {
	case p.until > s.ms: // still polling
	case s.command.Poll.Long:
		p.state = earnedFree
	default:
		p.state = finished
	}
}

// heartbeat returns a new heartbeat for the caller's gateway.
func (s *serveState) heartbeat(keepsPlace bool) gateway {
	poll := s.command.Poll
	g := gateway{id: poll.Gateway, seen: s.ms, waiters: uint32(poll.Others)} //nolint:gosec // bounded by the connections
	if keepsPlace && poll.Left.Milliseconds() > 0 {
		g.waiters++
	}
	return g
}

// reserveFreeLocks reserves each free lock for the first present waiter that can use it. It then marks that waiter as
// absent. If the waiter never claims the lock, it is skipped next time instead of delaying the others again.
func (s *serveState) reserveFreeLocks() {
	waiters := slotAssigner{line: &s.line, ms: s.ms}
	for i, lease := range s.Leases {
		if !isFree(lease, s.now) {
			continue
		}
		slot := s.locks.First + i
		next := waiters.next(slot)
		if next < 0 {
			continue
		}

		p := &s.line.places[next]
		p.makeAbsent(s.ms)
		state := reserve(lockcore.State{Lease: lease, LastFencingToken: s.LastFencingToken}, p.waiter, s.now)
		s.Leases[i] = state.Lease
		s.LastFencingToken = state.LastFencingToken
		s.Notices = append(s.Notices, Notice{Key: slots.Key(s.locks.Base, slot), Waiter: p.waiter})
		s.report.Reservations++
	}
}
