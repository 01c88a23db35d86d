package slots

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func address(i int) netip.Addr {
	return netip.AddrFrom4([4]byte{10, byte(i >> 16), byte(i >> 8), byte(i)}) //nolint:gosec // the truncation is intended
}

// attempt is a request that has asked for a slot.
type attempt struct {
	cancel func()
	result chan Slot // receives the zero Slot if the request was not granted one
}

// ask requests a slot for a request of the given age. The request queues if it can't have one yet.
func (s *Slots) ask(client int, age time.Duration) *attempt {
	a := &attempt{result: make(chan Slot, 1)}
	go func() {
		slot, _ := s.Acquire(address(client), time.Now().Add(-age), func(abort func()) error {
			a.cancel = abort
			return nil
		})
		a.result <- slot
	}()
	synctest.Wait()
	return a
}

func (a *attempt) hasResult() bool {
	synctest.Wait()
	return len(a.result) > 0
}

// oneSlot is an upstream whose only slot is taken.
type oneSlot struct {
	*Slots
	held    Slot
	waiting map[string]*attempt
}

// withOneSlot runs test with a new oneSlot on synctest's fake clock.
func withOneSlot(t *testing.T, test func(*testing.T, *oneSlot)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		s := &oneSlot{Slots: New(1), waiting: map[string]*attempt{}}
		s.held, _ = s.TryAcquire(address(0))
		defer func() {
			for _, a := range s.waiting {
				a.cancel()
			}
		}()
		test(t, s)
	})
}

func (s *oneSlot) send(client int, age time.Duration, name string) {
	s.waiting[name] = s.ask(client, age)
}

// pass releases the slot, and returns the name of the request that gets it.
func (s *oneSlot) pass(outcome Outcome) string {
	s.held.Release(outcome)
	for name, a := range s.waiting {
		if a.hasResult() {
			s.held = <-a.result
			delete(s.waiting, name)
			return name
		}
	}
	return "none"
}

// wantNext releases the slot once per name, and checks that the named requests get it in that order.
func (s *oneSlot) wantNext(t *testing.T, want ...string) {
	t.Helper()
	var got []string
	for range want {
		got = append(got, s.pass(Finished))
	}
	if !slices.Equal(got, want) {
		t.Errorf("the slot went to the requests %q, want %q", got, want)
	}
}

func TestSlots_LimitsEachClientToItsShare(t *testing.T) {
	for _, c := range []struct{ limit, clients, each, left int }{
		{limit: 1, clients: 1, each: 1, left: 0}, // a small limit can be used completely
		{limit: 4, clients: 1, each: 3, left: 1},
		{limit: 512, clients: 1, each: 384, left: 128},
		{limit: 512, clients: 2, each: 219, left: 73},
		{limit: 512, clients: 10, each: 49, left: 17},
	} {
		t.Run(fmt.Sprintf("%d slots, %d clients", c.limit, c.clients), func(t *testing.T) {
			s := New(c.limit)
			for range c.limit {
				for client := range c.clients {
					s.TryAcquire(address(client))
				}
			}

			each, left := s.shares.Clients[address(0)], c.limit-s.Used()
			if each < c.each-1 || each > c.each+1 || left > c.left+1 {
				t.Errorf("%d clients of %d slots: the first has %d, and %d are left; want %d and %d", c.clients, c.limit, each, left, c.each, c.left)
			}
			if _, ok := s.TryAcquire(address(1000)); ok != (c.left > 0) {
				t.Errorf("%d clients sharing %d slots: a new client got a slot: %t, want %t", c.clients, c.limit, ok, !ok)
			}
		})
	}
}

func TestSlots_ClientsTakeTurns(t *testing.T) {
	withOneSlot(t, func(t *testing.T, s *oneSlot) {
		s.send(1, 0, "greedy 2")
		s.send(1, 0, "greedy 3")
		s.send(1, time.Second, "greedy 1") // it already waited elsewhere, so it's the oldest
		s.send(2, 0, "modest")

		s.wantNext(t, "greedy 1", "modest", "greedy 2", "greedy 3", "none")
		if left := len(s.shares.Clients) + len(s.queues) + s.rotation.Len() + s.Used(); left > 0 {
			t.Errorf("all requests have ended, and %d entries are left, want none", left)
		}
	})
}

// A client that has used up its share waits even though slots are free, and doesn't hold up other clients.
func TestSlots_ClientAtItsShareWaitsWithoutBlockingOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := New(8)
		var own Slot
		for range 6 {
			own = <-s.ask(1, 0).result
		}
		seventh, other := s.ask(1, 0), s.ask(2, 0)
		if seventh.hasResult() || !other.hasResult() {
			t.Fatalf("a seventh request got a slot: %t, and another client's: %t; want only the latter", seventh.hasResult(), other.hasResult())
		}

		(<-other.result).Release(Finished)
		if seventh.hasResult() {
			t.Error("another client's slot went to one that has used up its share")
		}

		own.Release(Finished)
		if !seventh.hasResult() {
			t.Error("the client did not get its own slot again")
		}
	})
}

func TestSlots_CancelledRequestGetsNoSlot(t *testing.T) {
	withOneSlot(t, func(t *testing.T, s *oneSlot) {
		cancelled := s.ask(1, 0)
		s.send(1, 0, "next")
		cancelled.cancel()
		if slot := <-cancelled.result; slot != (Slot{}) {
			t.Error("a request was cancelled while it waited, and got a slot")
		}

		if _, ok := s.Acquire(address(1), time.Now(), func(func()) error { return errors.New("cancelled") }); ok {
			t.Error("a request was cancelled before it waited, and got a slot")
		}
		s.wantNext(t, "next", "none")
	})
}
