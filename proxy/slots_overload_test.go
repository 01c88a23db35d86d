package proxy

import (
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// oneSlot is an upstream whose only slot is taken. It records the order in which the waiting requests get that slot.
type oneSlot struct {
	*slots
	holder netip.Addr
	order  []string
}

func newOneSlot() *oneSlot {
	s := &oneSlot{slots: newSlots(1), holder: address(0)}
	s.tryAcquire(s.holder)
	return s
}

// send queues requests of a client.
func (s *oneSlot) send(client int, names ...string) {
	for _, name := range names {
		go func() {
			s.acquire(address(client), func(func()) error { return nil })
			s.holder = address(client)
			s.order = append(s.order, name)
		}()
		synctest.Wait()
	}
}

// sendFromMany queues one request of each client from 1 to n, with the client's number as its name.
func (s *oneSlot) sendFromMany(n int) {
	for client := 1; client <= n; client++ {
		s.send(client, fmt.Sprint(client))
	}
}

func (s *oneSlot) lose(requests int) {
	for range requests {
		s.noteLoss()
	}
}

// wantNext passes the slot on once for each name.
func (s *oneSlot) wantNext(t *testing.T, want ...string) {
	t.Helper()
	s.order = nil
	for range want {
		s.release(s.holder)
		synctest.Wait()
	}
	if !slices.Equal(s.order, want) {
		t.Errorf("the slot went to the requests %q, want %q", s.order, want)
	}
}

// drain serves the remaining requests, so that their goroutines end.
func (s *oneSlot) drain() {
	for s.used() > 0 {
		s.release(s.holder)
		synctest.Wait()
	}
}

func TestOverload_NeedsThreeLossesWithinASecond(t *testing.T) {
	for name, c := range map[string]struct {
		pauses []time.Duration // one after each loss
		want   string
	}{
		"no loss":                {nil, "old"},
		"two losses":             {[]time.Duration{0, 0}, "old"},
		"three losses":           {[]time.Duration{0, 0, 999 * time.Millisecond}, "new"},
		"a second ago":           {[]time.Duration{0, 0, time.Second}, "old"},
		"too far apart":          {[]time.Duration{600 * time.Millisecond, 600 * time.Millisecond, 0}, "old"},
		"three after an old one": {[]time.Duration{time.Hour, 0, 0, 0}, "new"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newOneSlot()
				defer s.drain()
				s.send(1, "old", "new")

				for _, pause := range c.pauses {
					s.lose(1)
					time.Sleep(pause)
				}
				s.wantNext(t, c.want)
			})
		})
	}
}

func TestOverload_IgnoresLossesWhileNoRequestWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newOneSlot()
		s.lose(3)
		s.send(1, "old", "new")
		s.wantNext(t, "old", "new")
	})
}

func TestOverload_ClientsStillRotate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newOneSlot()
		s.send(1, "a1", "a2", "a3", "a4")
		s.send(2, "quiet")
		time.Sleep(time.Minute)
		s.send(3, "b1", "b2")

		s.lose(3)
		s.wantNext(t, "a4", "quiet", "b2", "a3")

		time.Sleep(time.Second) // the overload is over
		s.wantNext(t, "b1", "a1", "a2")
	})
}

func TestOverload_SkipsClientsWithoutFreshRequests(t *testing.T) {
	const overHalfASecond = 501 * time.Millisecond
	for name, c := range map[string]struct {
		clients, losses int
		waited          time.Duration // time between the clients' first requests, and a second one of client 50
		want            []string
	}{
		"many clients":  {102, 3, overHalfASecond, []string{"fresh", "1", "2"}},
		"100 clients":   {100, 3, overHalfASecond, []string{"1", "2"}},
		"half a second": {102, 3, 500 * time.Millisecond, []string{"1", "2"}},
		"no overload":   {102, 2, overHalfASecond, []string{"1", "2"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newOneSlot()
				defer s.drain()
				s.sendFromMany(c.clients)
				time.Sleep(c.waited)
				s.send(50, "fresh")

				s.lose(c.losses)
				s.wantNext(t, c.want...)
			})
		})
	}
}

func TestOverload_NoSlotStaysFreeForAClientWithoutAShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &oneSlot{slots: newSlots(4)}
		greedy := address(1000)
		for range 3 {
			s.tryAcquire(greedy)
		}
		s.holder = address(0)
		s.tryAcquire(s.holder)

		s.sendFromMany(101)
		time.Sleep(time.Minute)
		s.send(1000, "fresh")

		s.lose(3)
		s.wantNext(t, "1")

		s.release(greedy) // lets drain serve that client too
		synctest.Wait()
		for len(s.queues) > 0 {
			s.release(s.holder)
			synctest.Wait()
		}
	})
}

// simulation sends requests through slots to an upstream, on the clock of synctest.
type simulation struct {
	slots    int
	work     time.Duration // time for which a request holds its slot
	requests int
	interval time.Duration // time between two requests
	clients  int
	patience time.Duration // time after which a client leaves
}

// run returns the number of requests whose clients got a response. As the supervisor does, it notices only after a
// while that a client has left.
func (c simulation) run() int {
	s := newSlots(c.slots)
	var served atomic.Int64
	var all sync.WaitGroup
	for i := range c.requests {
		all.Go(func() {
			sent := time.Now()
			client := address(i % c.clients)
			granted := s.acquire(client, func(abort func()) error {
				time.AfterFunc(c.patience+2*minPoll, abort)
				return nil
			})
			if !granted {
				s.noteLoss()
				return
			}

			time.Sleep(c.work)
			if time.Since(sent) <= c.patience {
				served.Add(1)
			}
			s.release(client)
		})
		time.Sleep(c.interval)
	}

	all.Wait()
	return int(served.Load())
}

// The queue is long for half a minute, but no client leaves.
func TestOverload_SlowUpstreamServesAllPatientClients(t *testing.T) {
	for _, clients := range []int{1, 10, 200} {
		synctest.Test(t, func(t *testing.T) {
			c := simulation{slots: 4, work: time.Second, requests: 400, interval: 150 * time.Millisecond, clients: clients, patience: 80 * time.Second}
			if served := c.run(); served != c.requests {
				t.Errorf("%d clients got responses to %d requests, want all %d", clients, served, c.requests)
			}
		})
	}
}

func TestOverload_UpstreamDeliversItsCapacity(t *testing.T) {
	for _, clients := range []int{1, 20, 150, 6000} {
		synctest.Test(t, func(t *testing.T) {
			// For a minute, 200 requests a second go to an upstream that serves at most 100.
			c := simulation{slots: 4, work: 40 * time.Millisecond, requests: 12_000, interval: 5 * time.Millisecond, clients: clients, patience: 3 * time.Second}
			capacity := 6000
			if clients == 1 {
				capacity = capacity * 3 / 4 // its share of the slots
			}

			if served := c.run(); served < capacity*9/10 {
				t.Errorf("%d clients got %d responses, want 90 %% of the upstream's capacity of %d", clients, served, capacity)
			}
		})
	}
}
