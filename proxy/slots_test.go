package proxy

import (
	"fmt"
	"net/netip"
	"testing"
	"testing/synctest"

	"github.com/project-locks/gateway/internal/edge/clientconn"
)

func address(i int) netip.Addr { return netip.MustParseAddr(fmt.Sprintf("192.0.%d.%d", i/256, i%256)) }

// attempt is an exchange that has asked for a slot.
type attempt struct {
	cancel func()
	result chan bool // whether it got one
}

func (s *slots) wait(client netip.Addr) attempt {
	w := attempt{result: make(chan bool, 1)}
	go func() {
		w.result <- s.acquire(client, func(abort func()) error {
			w.cancel = abort
			return nil
		})
	}()
	synctest.Wait()
	return w
}

func TestSlots_Share(t *testing.T) {
	for _, c := range []struct{ limit, clients, each, left int }{
		{1, 1, 1, 0}, // a small limit can be used completely
		{4, 1, 3, 1},
		{512, 1, 384, 128},
		{512, 2, 219, 73},
		{512, 10, 49, 17},
	} {
		s := newSlots(c.limit)
		for range c.limit {
			for client := range c.clients {
				s.shares.Take(address(client))
			}
		}
		if got := s.shares.Clients[address(0)]; got < c.each-1 || got > c.each+1 || s.shares.Limit-s.shares.Used > c.left+1 || c.left > 0 && !s.shares.Take(address(1000)) {
			t.Errorf("%d clients of %d slots: the first has %d, and %d are left; want %d and %d", c.clients, c.limit, got, s.shares.Limit-s.shares.Used, c.each, c.left)
		}
	}
}

func TestSlots_ClientsTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlots(1)
		holder := s.wait(address(0))
		greedy := []attempt{s.wait(address(1)), s.wait(address(1)), s.wait(address(1))}
		modest := s.wait(address(2))
		client := address(0)
		for i, next := range []struct {
			attempt
			client netip.Addr
		}{{holder, client}, {greedy[0], address(1)}, {modest, address(2)}, {greedy[1], address(1)}, {greedy[2], address(1)}} {
			if i > 0 {
				s.release(client)
			}
			synctest.Wait()
			if len(next.result) != 1 {
				t.Fatalf("number %d did not get its turn", i)
			}
			client = next.client
		}
		s.release(client)
		if len(s.shares.Clients)+len(s.queues)+s.rotation.Len()+s.shares.Used > 0 {
			t.Errorf("left over: %+v", s)
		}
	})
}

// A client that has used up its share waits, although slots are free, and others don't wait for it.
func TestSlots_ShareOfWaitingClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlots(8)
		for range 6 {
			s.wait(address(1))
		}
		seventh := s.wait(address(1))
		other := s.wait(address(2))
		if len(seventh.result) != 0 || len(other.result) != 1 {
			t.Fatalf("the seventh has %d results, the other client %d", len(seventh.result), len(other.result))
		}
		s.release(address(2))
		synctest.Wait()
		if len(seventh.result) != 0 {
			t.Error("another client's slot went to one that has used up its share")
		}
		s.release(address(1))
		if synctest.Wait(); len(seventh.result) != 1 {
			t.Error("the client did not get its own slot again")
		}
	})
}

func TestSlots_Cancel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSlots(1)
		s.wait(address(0))
		cancelled, next := s.wait(address(1)), s.wait(address(1))
		cancelled.cancel()
		if <-cancelled.result {
			t.Error("got a slot")
		}
		if got, want := s.used(), 1; got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
		s.release(address(0))
		if !<-next.result {
			t.Error("got no slot")
		}
	})
}

func TestSlots_IPv6NetworkIsOneClient(t *testing.T) {
	s := newSlots(4)
	got := ""
	for _, text := range []string{"2001:db8:0:1::1", "2001:db8:0:1::2", "2001:db8:0:1:ffff::", "2001:db8:0:1::3", "2001:db8:0:2::1"} {
		got += fmt.Sprint(s.shares.Take(clientconn.Client(netip.MustParseAddr(text))), " ")
	}
	if got != "true true true false true " {
		t.Error(got)
	}
}
