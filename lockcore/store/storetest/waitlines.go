package storetest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/protocol/slots"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// lineTests are the tests for wait queues. They check that the Go and Lua versions agree.
var lineTests = []test{
	{"a release reserves the lock for the first waiter", testReservation},
	{"a free lock is for the waiter in front", testFreeLockInOrder},
	{"only a real expiry is a takeover", testReservationTakeover},
	{"a dead gateway's waiters time out together", testDeadGateway},
	{"a lock token keeps its place at any gateway", testKeptPlace},
	{"a waiter that leaves passes its turn on", testLeave},
	{"a release ends the wait of its lock token", testEndedWait},
	{"a release lets its reservation lapse", testEndedReservation},
	{"a release of one slot ends the wait for all", testEndedWaitForSlots},
	{"a reservation from the future has lapsed", testFutureReservation},
	{"the oldest request ends its gateway's stale places", testStalePlaces},
	{"a waiter puts a lost place back", testReturn},
	{"waiters can be read in their order", testWaiters},
	{"a full line", testFullLine},
	{"a long wait makes one poll free", testFreePoll},
	{"a reservation at the lease limit", testReservationAtLimit},
	{"slots", testSlots},
	{"slots share a line", testSlotsInLine},
	{"free slots go to those who can use them", testSeveralFreeSlots},
	{"parallel acquires of slots", testParallelSlots},
	{"random histories with lines match the rule", testRandomLines},
}

// poller is a client that waits for the lock "key".
type poller struct {
	d       *driver
	command lockcore.Command
}

// poller returns client number n, which waits at the given gateway.
func (d *driver) poller(n int, gateway uint32) *poller {
	return &poller{d, lockcore.Command{
		Op: lockcore.Acquire, Key: "key", TTL: time.Minute,
		Owner:  uuid.MustParse(fmt.Sprintf("aaaaaaaa-aaaa-4aaa-8aaa-%012d", n)),
		Waiter: fmt.Sprintf("f%015d", n),
		Poll:   lockcore.Poll{Gateway: gateway, Left: 55 * time.Second},
	}}
}

// expect polls the store, checks the verdict and saves the ticket. Only a request's first command counts against the quota.
func (p *poller) expect(want lockcore.Verdict) store.Decision {
	p.d.t.Helper()
	charge := ratelimit.Charge{Project: p.d.project, Limit: p.d.limit}
	if p.command.Poll.Ticket != 0 {
		charge = charge.Repeat()
	}

	got := p.d.run(charge, p.command)
	if got.Lease.Verdict != want {
		p.d.t.Fatalf("waiter %s at T%+v: %v, want %v", p.command.Waiter, p.d.now.Sub(locktest.T), got.Lease.Verdict, want)
	}
	p.command.Poll.Ticket = got.Turn.Ticket
	return got
}

func (p *poller) waits() store.Decision {
	p.d.t.Helper()
	return p.expect(lockcore.LockHeld)
}

func (p *poller) expectPosition(want int) {
	p.d.t.Helper()
	if got := p.waits().Turn.Position; got != want {
		p.d.t.Fatalf("waiter %s has position %d, want %d", p.command.Waiter, got, want)
	}
}

// takesReserved polls the store and checks that the lock was reserved for this waiter.
func (p *poller) takesReserved(want lockcore.Verdict) store.Decision {
	p.d.t.Helper()
	got := p.expect(want)
	if !got.Turn.Claimed {
		p.d.t.Fatalf("waiter %s had no reservation", p.command.Waiter)
	}
	return got
}

// end makes the poll time out without getting the lock. The next command starts a new poll.
func (p *poller) end(long bool) {
	p.d.t.Helper()
	poll := p.command.Poll
	p.command.Poll.Left = 0
	p.command.Poll.Long = long
	p.waits()
	p.command.Poll = lockcore.Poll{Gateway: poll.Gateway, Left: poll.Left}
}

func (p *poller) leave() {
	p.d.t.Helper()
	p.d.run(ratelimit.Peek(p.d.project, ratelimit.Locks), lockcore.Command{
		Op: lockcore.Release, Key: p.command.Key, Slots: p.command.Slots, Waiter: p.command.Waiter,
		Poll: lockcore.Poll{Gateway: p.command.Poll.Gateway, Long: p.command.Poll.Long},
	})
}

func (p *poller) release(slot int) {
	p.d.t.Helper()
	if got := p.d.decideKey(p.d.project, slots.Key("key", slot), lockcore.Release, p.command.Owner, 0); !got.Ended.Held() {
		p.d.t.Fatalf("waiter %s doesn't hold slot %d", p.command.Waiter, slot)
	}
}

// givesUp sends a release, as a client does when it stops waiting.
func (p *poller) givesUp(slot int) {
	p.d.t.Helper()
	release := lockcore.Command{Op: lockcore.Release, Key: slots.Key("key", slot), Owner: p.command.Owner, Waiter: p.command.Waiter}
	if got := p.d.run(ratelimit.Charge{Project: p.d.project, Limit: p.d.limit}, release).Lease.Verdict; got != lockcore.OwnershipLost {
		p.d.t.Fatalf("the release of waiter %s: %v, although it has no lock", p.command.Waiter, got)
	}
}

// findsEnded polls again after the client has given up and checks that the wait has ended.
func (p *poller) findsEnded() {
	p.d.t.Helper()
	ticket := p.command.Poll.Ticket
	if got := p.waits().Turn; !got.Ended || got.Placed {
		p.d.t.Fatalf("waiter %s has given up, but got %+v", p.command.Waiter, got)
	}
	p.command.Poll.Ticket = ticket
}

// queue acquires the lock with the test token Me, then enqueues a waiter at each of the given gateways. It returns the
// waiters in order.
func (d *driver) queue(ttl time.Duration, gateways ...uint32) (waiters []*poller) {
	d.t.Helper()
	d.expect(lockcore.Granted, lockcore.Acquire, locktest.Me, ttl)
	for i, gateway := range gateways {
		waiters = append(waiters, d.poller(i, gateway))
		waiters[i].expectPosition(i + 1)
	}
	return waiters
}

func (d *driver) expectWaiting(key string, want int) {
	d.t.Helper()
	charge := ratelimit.Peek(d.project, ratelimit.Locks)
	read := d.run(charge, lockcore.Command{Op: lockcore.Read, Key: key, CountWaiters: true}).Lease
	listed := d.run(charge, lockcore.Command{Op: lockcore.List, Key: key, Limit: 1, CountWaiters: true}).Page.Locks
	if read.Waiting != want || len(listed) != 1 || listed[0].Result != read {
		d.t.Fatalf("read %+v and listed %+v, want %d waiters", read, listed, want)
	}
}

func testReservation(t *testing.T, d *driver) {
	w := d.queue(time.Minute, 1, 2, 1)
	d.expectWaiting("key", 3)
	released := d.decide(lockcore.Release, locktest.Me, 0)

	reservation := d.expect(lockcore.LockHeld, lockcore.Acquire, locktest.Me, ttl)
	if !reservation.Reserved() || !reservation.ExpiresAt.Equal(d.now) || reservation.FencingToken <= released.Ended.FencingToken {
		t.Fatalf("after the release: %+v", reservation)
	}
	d.expectWaiting("key", 2)
	w[2].expectPosition(2)

	for _, next := range w {
		lease := next.takesReserved(lockcore.Granted).Lease
		if lease.FencingToken <= reservation.FencingToken || lease.Leases != 1 || !lease.ExpiresAt.Equal(d.now.Add(time.Minute)) {
			t.Fatalf("claimed %+v", lease)
		}
		next.release(0)
	}
	d.expectHeld(false)
}

func testFreeLockInOrder(t *testing.T, d *driver) {
	w := d.queue(ttl, 1, 2)
	d.at(5 * time.Second)
	w[0].waits()
	d.at(6 * time.Second)
	if got := w[1].waits(); !got.Lease.Reserved() || got.Turn.Reservations != 1 {
		t.Fatalf("the second waiter found the lock free, and got %+v", got)
	}
	w[0].takesReserved(lockcore.TakenOver)
}

func testReservationTakeover(_ *testing.T, d *driver) {
	w := d.queue(time.Minute, 1)
	d.expect(lockcore.Released, lockcore.Release, locktest.Me, 0)
	d.at(time.Second)
	d.expect(lockcore.Granted, lockcore.Acquire, locktest.Other, ttl) // not a takeover, because only a reservation expired

	d.at(6 * time.Second)
	w = append(w, d.poller(1, 1), d.poller(2, 1))
	for _, waiter := range w {
		waiter.waits()
	}
	d.at(7 * time.Second)
	w[2].waits() // this poll reserves the lock for the first waiter
	w[0].leave() // the reservation passes to the second waiter
	d.at(8 * time.Second)
	w[2].expect(lockcore.TakenOver)
}

func testDeadGateway(_ *testing.T, d *driver) {
	w := d.queue(time.Minute, 1, 1, 1, 1, 2)
	d.expect(lockcore.Released, lockcore.Release, locktest.Me, 0)
	d.at(time.Second)
	w[4].expectPosition(4) // this poll also reserves the lock for the second waiter
	d.at(2 * time.Second)
	w[4].expect(lockcore.Granted)
}

func testKeptPlace(_ *testing.T, d *driver) {
	w := d.queue(time.Hour, 1, 2, 2)
	w[0].end(false)
	w[1].end(false)
	w[2].expectPosition(3) // the first two still count, because they're about to poll again

	d.at(65*time.Second - time.Millisecond)
	w[2].expectPosition(1)
	w[0].command.Poll.Gateway = 3
	w[0].expectPosition(1)
	d.at(65 * time.Second)
	w[1].expectPosition(3)
}

func testLeave(_ *testing.T, d *driver) {
	w := d.queue(time.Minute, 1, 1, 1, 1)
	w[1].leave()
	d.expectWaiting("key", 3) // this also shows that the real lease is still there
	d.expect(lockcore.Released, lockcore.Release, locktest.Me, 0)
	w[0].leave()
	w[2].takesReserved(lockcore.Granted)
	w[2].leave()
	d.expectWaiting("key", 1)

	moved := d.poller(3, 2)
	moved.waits()
	w[2].release(0)
	w[3].leave()
	moved.takesReserved(lockcore.Granted)
}

func testEndedWait(_ *testing.T, d *driver) {
	w := d.queue(time.Minute, 1, 2, 2)
	w[0].givesUp(0)
	w[1].expectPosition(1)
	w[0].findsEnded()
	w[0].command.Poll.Ticket = 0 // a new request
	w[0].expectPosition(3)

	for _, waiter := range w {
		waiter.givesUp(0)
	}
	d.expect(lockcore.Released, lockcore.Release, locktest.Me, 0)
	d.at(50 * time.Second)
	w[1].command.Poll.Long = true
	w[1].leave()
	w[1].findsEnded()
	w[1].findsEnded() // a second request with the same lock token
	d.expectHeld(false)

	d.expect(lockcore.Granted, lockcore.Acquire, w[2].command.Owner, ttl)
	w[2].findsEnded() // refused even though this lock token now holds the lock
}

func testEndedReservation(_ *testing.T, d *driver) {
	w := d.queue(time.Minute, 1, 1, 1)
	d.expect(lockcore.Released, lockcore.Release, locktest.Me, 0)
	w[0].givesUp(0)
	w[1].takesReserved(lockcore.Granted)
	w[1].release(0)
	w[2].givesUp(0)
	d.expectHeld(false)
	w[2].findsEnded()
}

func testEndedWaitForSlots(_ *testing.T, d *driver) {
	holder := d.slotPoller(12, 0, 2)
	first := d.slotPoller(1, 1, 2)
	second := d.slotPoller(2, 1, 2)
	d.slotPoller(11, 0, 2).expectSlot(lockcore.Granted, 1)
	holder.expectSlot(lockcore.Granted, 2)
	first.waits()
	second.waits()

	holder.release(2)
	first.givesUp(1)
	first.findsEnded() // this poll also hands slot 2 to the next waiter
	second.takesReserved(lockcore.Granted)
}

func testFutureReservation(t *testing.T, d *driver) {
	d.at(time.Hour)
	d.queue(time.Minute, 1)
	d.expect(lockcore.Released, lockcore.Release, locktest.Me, 0)
	d.decideKey(d.project, "real", lockcore.Acquire, locktest.Me, ttl)

	d.at(0)
	read := d.decide(lockcore.Read, uuid.Nil, 0)
	if wentBack := read.At.Equal(d.now); read.Lease.Held() == wentBack { // the local store's clock never goes back
		t.Fatalf("at T%+v, the lock is %+v", read.At.Sub(locktest.T), read.Lease)
	}
	if !read.Lease.Held() {
		d.poller(1, 1).expect(lockcore.Granted)
	}
	if got := d.decideKey(d.project, "real", lockcore.Acquire, locktest.Other, ttl).Lease; got.Verdict != lockcore.LockHeld {
		t.Fatalf("a real lease from the future was replaced by %+v", got)
	}
}

func testStalePlaces(_ *testing.T, d *driver) {
	w := d.queue(time.Minute, 1, 2, 1, 1)
	w[2].command.Poll.Oldest = true
	w[2].expectPosition(2)
	w[3].expectPosition(3)
}

func testReturn(t *testing.T, d *driver) {
	w := d.queue(time.Minute, 1)
	early := d.poller(1, 2)
	early.command.Poll.Ticket = w[0].command.Poll.Ticket - 1
	if got := early.waits().Turn; !got.Returned || !got.Placed || got.Position != 1 {
		t.Errorf("a waiter with an earlier ticket: %+v", got)
	}
	if got := w[0].waits().Turn; got.Returned || got.Position != 2 {
		t.Errorf("a waiter with a place: %+v", got)
	}
}

func testWaiters(t *testing.T, d *driver) {
	reader := d.builtIn()
	w := d.queue(time.Minute, 1, 2, 1)
	w[0].end(false) // still listed, because it's about to poll again
	w[1].givesUp(0)

	for key, want := range map[string][]backend.Waiter{
		"key": {
			{Fingerprint: w[0].command.Waiter, Since: d.now},
			{Fingerprint: w[2].command.Waiter, Since: d.now.Add(2 * time.Microsecond)},
		},
		"key.slot-1": nil,
	} {
		got, err := reader.Waiters(t.Context(), backend.LockID{Project: d.project, Key: key}, d.now)
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%s has the waiters %v, %v; want %v", key, got, err, want)
		}
	}
}

func testFullLine(t *testing.T, d *driver) {
	d.expect(lockcore.Granted, lockcore.Acquire, locktest.Me, time.Hour)
	var w []*poller
	for i := range 258 {
		w = append(w, d.poller(i, 1))
		w[i].command.Poll.Others = i
		d.at(time.Duration(i) * time.Microsecond)
		if got := w[i].waits().Turn; got.Placed != (i < 256) || got.Ticket != d.now.UnixMicro() {
			t.Fatalf("waiter %d: %+v", i, got)
		}
	}
	d.expectWaiting("key", 258)

	ticket := w[257].command.Poll.Ticket
	w[257].end(true)
	w[257].command.Poll.Gateway = 2
	d.at(time.Second)
	if got := w[257].waits().Turn; got.Ticket != ticket || !got.Free || got.Placed {
		t.Errorf("the next poll of a waiter without a place: %+v", got)
	}

	w[100].leave()
	if !w[257].waits().Turn.Placed {
		t.Error("an absent place keeps a waiter out")
	}
	if !w[256].waits().Turn.Placed || w[257].waits().Turn.Placed {
		t.Error("a later ticket keeps an earlier one out")
	}
}

func testFreePoll(t *testing.T, d *driver) {
	d.limit = 4
	w := d.queue(time.Hour, 1, 1, 1)
	w[0].end(true)
	w[1].end(true)
	w[2].end(false)

	d.at(5*time.Second - time.Millisecond)
	w[0].command.Poll.Gateway = 2
	if got := w[0].waits(); !got.Turn.Free || got.Quota.Used != 4 || got.Quota.Limit != 4 {
		t.Errorf("the poll after a long one: %+v", got)
	}
	d.poller(0, 1).expect(lockcore.NoResult) // only one poll is free
	w[2].expect(lockcore.NoResult)           // its poll was short
	d.poller(3, 1).expect(lockcore.NoResult) // this waiter isn't in the queue
	d.at(5 * time.Second)
	w[1].expect(lockcore.NoResult) // it's too late for the free poll
	d.expectWaiting("key", 1)
}

func testReservationAtLimit(_ *testing.T, d *driver) {
	w := d.queue(time.Minute, 1, 1, 1)
	for _, waiter := range w {
		waiter.command.MaxLeases = 1
	}

	d.expect(lockcore.Released, lockcore.Release, locktest.Me, 0)
	w[0].takesReserved(lockcore.Granted) // the reservation doesn't count as a second lease
	w[0].release(0)
	d.decideKey(d.project, "other", lockcore.Acquire, locktest.Me, ttl)
	w[1].expect(lockcore.LimitReached)
	w[2].expect(lockcore.LimitReached)
	d.expectHeld(false)
}

// slotPoller returns client number n, which asks for one of count slots. If gateway is 0, the client doesn't wait.
func (d *driver) slotPoller(n int, gateway uint32, count int) *poller {
	p := d.poller(n, gateway)
	p.command.Slots = count
	return p
}

func (p *poller) expectSlot(want lockcore.Verdict, slot int) {
	p.d.t.Helper()
	if got := p.expect(want).Turn.Slot; got != slot {
		p.d.t.Fatalf("waiter %s has slot %d, want %d", p.command.Waiter, got, slot)
	}
}

func testSlots(t *testing.T, d *driver) {
	first, second, third := d.slotPoller(1, 0, 2), d.slotPoller(2, 0, 2), d.slotPoller(3, 0, 2)
	second.command.TTL = ttl
	first.expectSlot(lockcore.Granted, 1)
	second.expectSlot(lockcore.Granted, 2)
	if got := third.waits().Lease; !got.ExpiresAt.Equal(d.now.Add(ttl)) {
		t.Errorf("refused with %+v, want the lease that ends first", got)
	}

	d.expectHeld(false) // the base key is a separate lock
	d.slotPoller(4, 0, 3).expectSlot(lockcore.Granted, 3)
	first.release(1)
	second.expectSlot(lockcore.Extended, 2) // it keeps its own slot, although another is free
	third.expectSlot(lockcore.Granted, 1)
}

func testSlotsInLine(_ *testing.T, d *driver) {
	holders := []*poller{d.slotPoller(11, 0, 3), d.slotPoller(12, 0, 3), d.slotPoller(13, 0, 3)}
	for _, holder := range holders {
		holder.expect(lockcore.Granted)
	}

	narrow := d.slotPoller(1, 1, 1)
	exact := d.poller(2, 2)
	wide := d.slotPoller(3, 1, 3)
	exact.command.Key = "key.slot-2"
	wide.command.Poll.Oldest = true // oldest only among its gateway's requests for the same slot range
	narrow.expectPosition(1)
	exact.expectPosition(1)
	wide.expectPosition(3)
	d.expectWaiting("key.slot-2", 2)

	for i, holder := range holders {
		holder.release(i + 1)
	}
	d.slotPoller(4, 0, 3).waits()
	wide.expectSlot(lockcore.Granted, 3)
	exact.takesReserved(lockcore.Granted)
	narrow.expectSlot(lockcore.Granted, 1)
}

func testSeveralFreeSlots(_ *testing.T, d *driver) {
	for n := range 3 {
		holder := d.slotPoller(10+n, 0, 3)
		holder.command.TTL = ttl
		holder.expect(lockcore.Granted)
	}

	d.at(ttl)
	exact := d.poller(1, 1)
	narrow := d.slotPoller(2, 1, 1)
	unlucky := d.slotPoller(3, 1, 1)
	wide := d.slotPoller(4, 1, 3)
	last := d.slotPoller(5, 1, 3)
	exact.command.Key = "key.slot-3"
	for _, waiter := range []*poller{exact, narrow, unlucky, wide, last} {
		waiter.waits()
	}

	d.at(ttl + lockcore.Grace)
	last.waits() // this poll finds all three slots free
	unlucky.waits()
	exact.takesReserved(lockcore.TakenOver)
	narrow.takesReserved(lockcore.TakenOver)
	wide.expectSlot(lockcore.TakenOver, 2)
}

func testParallelSlots(t *testing.T, d *driver) {
	const clients, count = 40, 5
	decisions := make([]store.Decision, clients)
	parallel(clients, func(i int) {
		decisions[i] = d.run(ratelimit.Charge{Project: d.project, Limit: d.limit}, d.slotPoller(i, 1, count).command)
	})

	var holders []*poller
	for i, got := range decisions {
		if locktest.Owns(got.Lease.Verdict) {
			holders = append(holders, d.slotPoller(i, 1, count))
			holders[len(holders)-1].command.Key = slots.Key("key", got.Turn.Slot)
		}
	}
	if len(holders) != count {
		t.Fatalf("%d holders of %d slots", len(holders), count)
	}

	parallel(count, func(i int) {
		d.decideKey(d.project, holders[i].command.Key, lockcore.Release, holders[i].command.Owner, 0)
	})
	d.expectWaiting("key.slot-1", clients-2*count) // each slot is reserved for a different waiter
}
