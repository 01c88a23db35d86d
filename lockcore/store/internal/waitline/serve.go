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

// Script is the Lua version of the rule. It runs after lockcore.Script.
//
//go:embed waitline.lua
var Script string

// Records are what one decision reads and changes. A record that doesn't exist is zero.
type Records struct {
	Leases           []lockcore.Lease // records of the locks that Keys returns, in that order
	Line             string           // record of the line that Name returns
	LastFencingToken int64            // last fencing token that the project was given
	Held             int64            // number of the project's leases that haven't ended; only Acquire needs it
	Quota            ratelimit.Windows
}

// Outcome is a decision, and what the store has to do about it.
type Outcome struct {
	Records            // the store saves the records that have changed, and deletes a Line that is empty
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

// CountWaiters sets the number of waiters of each lock in a list. recordOf returns the record of the line with a name. It's
// called once per line, however many slots share that line.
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

// Serve is store.Apply for a store with lines. It chooses the lock that the command is about, applies the quota rule
// and the lease rule to it, and then updates the line and reserves free locks for waiters.
func Serve(before Records, charge ratelimit.Charge, command lockcore.Command, now time.Time) Outcome {
	v := visit{command: command, locks: slots.RangeOf(command.Key, command.Slots), now: now, ms: now.UnixMilli(), own: -1}
	v.Records = before
	v.Leases = slices.Clone(before.Leases)
	if command.Job.Marked {
		v.Leases = v.Leases[:1] // the line must not hand out the mark
	}
	v.line = open(before.Line, v.ms)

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
		v.settle(chosen)
		return v.Outcome
	}

	// The mark joins v.Leases only after settle, which would otherwise treat it as a lock that waiters can get.
	jobMark := v.stepMark(before.Leases[1])
	v.settle(chosen)
	v.Leases = append(v.Leases, jobMark)
	return v.Outcome
}

// stepMark applies the command to a job's mark, and returns the mark's new record.
func (v *visit) stepMark(before lockcore.Lease) lockcore.Lease {
	endsOwnLease := v.Decision.Ended.Held() && !v.Decision.Ended.Reserved()
	after, result := marks.Step(lockcore.State{Lease: before, LastFencingToken: v.LastFencingToken}, v.command, endsOwnLease, v.now)
	v.LastFencingToken = after.LastFencingToken
	v.Decision.Mark = result
	return after.Lease
}

// visit is the state of one command while Serve applies it to the line.
type visit struct {
	Outcome
	command lockcore.Command
	locks   slots.Range
	now     time.Time
	ms      int64 // now, in milliseconds since 1970
	line    line
	own     int           // index of the caller's place, or -1
	report  lockcore.Turn // becomes the Turn of the decision
}

// polls reports whether the command is an acquire that waits in the line. The method leaves reports whether it's a
// release with which a waiter leaves the line early.
func (v *visit) polls() bool  { return v.command.Poll.Gateway != 0 && v.command.Op == lockcore.Acquire }
func (v *visit) leaves() bool { return v.command.Poll.Gateway != 0 && v.command.Op == lockcore.Release }

// choose returns the index of the lock that the command is about, with the state and the command to pass to
// lockcore.Step.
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
		step.Owner = uuid.Nil // without an owner, Step refuses the acquire whatever the state of the lock
		step.Waiting = lockcore.Queued
	case v.polls():
		v.enter()
		chosen, step.Waiting = v.pick()
	case step.Op == lockcore.Acquire && step.Slots > 0:
		chosen, step.Waiting = v.pick()
	}

	state.Lease = v.Leases[chosen]
	// The caller takes the lock that is reserved for it. End the reservation first, so that Step finds the lock free
	// and the project's limit of leases doesn't count it twice.
	if v.report.Claimed {
		state.Lease = lapsed(state.Lease, v.now)
		state.Leases--
	}
	return chosen, state, step
}

// pick chooses the lock of an acquire: the caller's own lease, else its reservation, else a free lock that no waiter in
// front of it gets. If there is none, the caller is Queued for the lock that becomes free first.
func (v *visit) pick() (int, lockcore.Waiting) {
	isOwn := func(l lockcore.Lease) bool { return l.Owner == v.command.Owner && !isFree(l, v.now) }
	if i := slices.IndexFunc(v.Leases, isOwn); i >= 0 {
		return i, lockcore.First
	}
	if i := v.reservation(); i >= 0 {
		v.report.Claimed = true
		return i, lockcore.First
	}

	// Deal the free locks to the waiters in the order of the line. The caller gets the first one that isn't dealt to a
	// waiter in front of it.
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

// dropReservation lets the caller's reservation lapse, if it has one.
func (v *visit) dropReservation() {
	if i := v.reservation(); i >= 0 {
		v.Leases[i] = lapsed(v.Leases[i], v.now)
	}
}

// findsWaitEnded reports whether the command repeats a request whose wait a release has ended.
func (v *visit) findsWaitEnded() bool {
	isRepeat := v.command.Poll.Ticket != 0
	i := v.line.find(v.command.Waiter)
	return isRepeat && i >= 0 && v.line.places[i].state == ended
}

// endWait ends the wait that has the same lock token as this release, and reports whether there was one. If another
// slot is reserved for the waiter, its waiting request lets that reservation lapse.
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

	// A waiter that has a place keeps its ticket. One whose place was lost returns with the ticket that it brings
	// along, and a new one gets a ticket at the back.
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

// dropStale makes places absent if they are in front of the caller's, and have the same gateway and slots. The caller
// is that gateway's oldest request, so the requests of those places have ended without telling the store.
func (v *visit) dropStale() {
	own := v.line.places[v.own]
	for i := range v.own {
		p := &v.line.places[i]
		if p.gateway == own.gateway && p.first == own.first && p.last == own.last {
			p.makeAbsent(v.ms)
		}
	}
}

// leave makes the caller's place absent, and lets its reservation lapse. It can't end a real lease, because choose
// passes only a NoOp to Step.
func (v *visit) leave() {
	if i := v.line.find(v.command.Waiter); i >= 0 {
		p := &v.line.places[i]
		if p.gateway != v.command.Poll.Gateway { // a newer request with this lock token waits at another gateway
			return
		}
		p.makeAbsent(v.ms)
		if v.command.Poll.Long && p.state != ended {
			p.state = earnedFree
		}
	}
	v.dropReservation()
}

// settle updates the line after Step has decided about the chosen lock.
func (v *visit) settle(chosen int) {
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

	// A plain release also ends any wait that has its lock token. Then any lock that is free goes to the next waiter.
	endsWait := !waits && v.command.Op == lockcore.Release && v.endWait()
	if waits || endsWait || result.Verdict == lockcore.Released {
		v.reserveFreeLocks()
	}

	// The line has changed only if the caller waits, or if a waiter has to be notified.
	if waits || len(v.Notices) > 0 {
		v.line.trim(v.ms)
		v.Line = v.line.encode()
		v.LineEnd = time.UnixMilli(v.line.end()).UTC()
	}

	v.describe(chosen)
}

// describe adds to the decision what the caller needs to know about the line.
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

// updateOwnPlace removes the caller's place unless the caller was refused. It pauses the place if the poll's time is
// up.
func (v *visit) updateOwnPlace(refused bool) {
	if !refused {
		v.line.places = slices.Delete(v.line.places, v.own, v.own+1)
		return
	}

	v.report.Position = v.line.position(v.own, v.ms)
	switch p := &v.line.places[v.own]; {
	case p.until > v.ms: // the poll goes on
	case v.command.Poll.Long:
		p.state = earnedFree
	default:
		p.state = finished
	}
}

// heartbeat returns the new entry of the caller's gateway.
func (v *visit) heartbeat(keepsPlace bool) gateway {
	poll := v.command.Poll
	g := gateway{id: poll.Gateway, seen: v.ms, waiters: uint32(poll.Others)} //nolint:gosec // bounded by the connections
	if keepsPlace && poll.Left.Milliseconds() > 0 {
		g.waiters++
	}
	return g
}

// reserveFreeLocks reserves each free lock for the first present place that can use it. That place becomes absent, so a
// waiter that doesn't take its lock delays the others only once.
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
