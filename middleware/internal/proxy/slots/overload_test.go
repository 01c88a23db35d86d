package slots

import (
	"testing"
	"time"
)

// use simulates a request from client that waits for the slot and then holds it. Afterward, client 0 takes the slot back.
func (s *oneSlot) use(client int, wait, hold time.Duration, outcome Outcome) {
	s.send(client, wait, "user")
	s.pass(Unused)
	time.Sleep(hold)
	s.held.Release(outcome)
	s.held, _ = s.TryAcquire(address(0))
}

// waste makes each client waste a slot: its request waits 9 s and is lost at an age of 10 s. Once enough slots are
// wasted, ages from 4.5 to 15 s become risky.
func (s *oneSlot) waste(clients ...int) {
	for _, client := range clients {
		s.use(client, 9*time.Second, time.Second, Lost)
	}
}

func TestRiskyRange_DependsOnRecentWastedSlots(t *testing.T) {
	finish := func(s *oneSlot, n int) {
		for range n {
			s.use(1, time.Second, 0, Finished)
		}
	}
	thrice := func(wait, hold time.Duration, outcome Outcome) func(*oneSlot) {
		return func(s *oneSlot) {
			for range 3 {
				s.use(1, wait, hold, outcome)
			}
		}
	}

	for name, c := range map[string]struct {
		before func(*oneSlot)
		want   string
	}{
		"two wasted slots":       {func(s *oneSlot) { s.waste(1, 1) }, "old"},
		"three wasted slots":     {func(s *oneSlot) { s.waste(1, 1, 1) }, "new"},
		"three among 16":         {func(s *oneSlot) { s.waste(1, 1); finish(s, 13); s.waste(1) }, "new"},
		"three among 17":         {func(s *oneSlot) { s.waste(1, 1); finish(s, 14); s.waste(1) }, "old"},
		"waited over a third":    {thrice(4*time.Second, 7*time.Second, Lost), "new"},
		"waited a third":         {thrice(4*time.Second, 8*time.Second, Lost), "old"},
		"never sent":             {thrice(9*time.Second, time.Second, Unused), "old"},
		"shrunk to nearly 8 s":   {func(s *oneSlot) { s.waste(1, 1, 1); time.Sleep(69 * time.Second) }, "new"},
		"shrunk past 8 s":        {func(s *oneSlot) { s.waste(1, 1, 1); time.Sleep(71 * time.Second) }, "old"},
		"widened, and not moved": {func(s *oneSlot) { s.waste(1, 1, 1); s.use(1, time.Minute, 0, Lost) }, "new"},
		"one other client":       {func(s *oneSlot) { s.waste(2, 2, 2, 2) }, "old"},
		"two other clients":      {func(s *oneSlot) { s.waste(2, 2, 2, 3) }, "new"},
		"two, an hour apart":     {func(s *oneSlot) { s.waste(2, 2, 2); time.Sleep(time.Hour); s.waste(3) }, "old"},
	} {
		t.Run(name, func(t *testing.T) {
			withOneSlot(t, func(t *testing.T, s *oneSlot) {
				c.before(s)
				s.send(1, 8*time.Second, "old")
				s.send(1, 0, "new")
				s.wantNext(t, c.want)
			})
		})
	}
}

func TestRiskyRange_RiskyRequestsGoLast(t *testing.T) {
	withOneSlot(t, func(t *testing.T, s *oneSlot) {
		s.waste(8, 8, 8, 9)
		s.send(1, 14*time.Second, "14 s")
		s.send(2, 20*time.Second, "20 s")
		s.send(2, 5*time.Second, "5 s")
		s.send(2, 4*time.Second, "4 s")
		s.send(2, time.Second, "1 s")
		s.send(3, 9*time.Second, "9 s")
		s.send(4, 2*time.Second, "2 s")
		s.wantNext(t, "20 s", "2 s", "4 s", "1 s", "5 s", "9 s", "14 s")
	})
}

func TestRiskyRange_ClientWithBacklogWidensOnlyItsOwnRange(t *testing.T) {
	withOneSlot(t, func(t *testing.T, s *oneSlot) {
		s.waste(9, 9, 9) // a second client would make this range apply to everyone
		s.send(1, 9*time.Second, "wasted")
		s.wantNext(t, "wasted")

		s.send(2, 8*time.Second, "other's old")
		s.send(2, 0, "other's new")
		s.send(1, 8*time.Second, "own old")
		s.send(1, 0, "own new")
		if got := s.pass(Lost); got != "other's old" {
			t.Errorf("a client wasted a slot, and the next went to the %s request, want the other's old one", got)
		}
		s.wantNext(t, "own new")
	})
}

func TestRiskyRange_RiskyRequestGoesBeforeClientOverItsShare(t *testing.T) {
	withOneSlot(t, func(t *testing.T, s *oneSlot) {
		s.waste(8, 8, 8, 9)
		s.shares.Limit = 4
		for range 3 {
			s.shares.Clients[address(1)]++
			s.shares.Used++
		}

		s.send(1, 0, "over its share")
		s.send(2, 8*time.Second, "risky")
		s.wantNext(t, "risky")
	})
}

func TestRiskyRange_RetryDoesNotCountAsBacklog(t *testing.T) {
	withOneSlot(t, func(t *testing.T, s *oneSlot) {
		s.waste(9, 9, 9)
		s.send(1, 9*time.Second, "wasted")
		s.wantNext(t, "wasted")

		time.Sleep(time.Second)
		s.send(2, 8*time.Second, "other's old")
		s.send(1, 0, "retry")
		if got := s.pass(Lost); got != "retry" {
			t.Errorf("a second client wasted a slot, and the next went to the %s request, want the retry", got)
		}
	})
}

func TestRiskyRange_SkippedClientIsConsideredAgain(t *testing.T) {
	withOneSlot(t, func(t *testing.T, s *oneSlot) {
		s.waste(8, 8, 8, 9)
		s.send(1, 13*time.Second, "grows old")
		s.send(2, 5*time.Second, "stays risky")
		s.send(3, 0, "first")
		s.send(3, time.Second, "second")
		s.wantNext(t, "second")

		s.send(2, 0, "fresh")
		s.wantNext(t, "fresh")

		time.Sleep(1950 * time.Millisecond) // the range now ends just below 14.95 s
		s.wantNext(t, "grows old")
	})
}
