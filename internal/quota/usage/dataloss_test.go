package usage

import (
	"testing"
	"time"
)

// failOver returns a gateway that has seen 10 requests of a writer, and then a store that has lost 3 of them. The
// writer's next tick is a second away.
func failOver(t *testing.T, s *server) (reader *Meter) {
	t.Helper()
	writer := s.gateway()
	reader = s.gateway()
	for _, requests := range []int{7, 3} {
		admit(writer, billing, ada, requests)
		sleep(writeInterval)
	}
	sleep(writeInterval - time.Second)
	wantRequests(t, reader, Query{}, 10, "")

	s.rollBack(1)
	wantRequests(t, reader, Query{}, 7, "ask again in a minute")
	return reader
}

// loseForGood returns a gateway that has just seen the store lose 3 of 10 requests, whose writer has stopped.
func loseForGood(t *testing.T, s *server) (reader *Meter) {
	t.Helper()
	s.serve(7)
	s.serve(3)
	reader = s.gateway()
	wantRequests(t, reader, Query{}, 10, "")

	s.rollBack(1)
	for range 2 {
		wantRequests(t, reader, Query{}, 7, "ask again in a minute")
	}
	return reader
}

func TestLowerSums_LeaveNoGapIfTheyAreWrittenAgain(t *testing.T) {
	for name, afterwards := range map[string]func(*testing.T, *Meter){
		"the reader runs on": func(*testing.T, *Meter) { sleep(2 * replayWindow) },
		"the reader stops":   func(t *testing.T, reader *Meter) { reader.Close(t.Context()) },
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, s *server) {
				reader := failOver(t, s)
				sleep(time.Second)
				afterwards(t, reader)
				s.forget(reader)
				wantRequests(t, s.gateway(), Query{}, 10, "")
			})
		})
	}
}

func TestLowerSums_BecomeAGapIfTheyStayLower(t *testing.T) {
	for name, afterwards := range map[string]func(*testing.T, *Meter){
		"after a minute": func(*testing.T, *Meter) { sleep(replayWindow + 2*writeInterval) },
		"at the stop":    func(t *testing.T, reader *Meter) { reader.Close(t.Context()) },
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, s *server) {
				reader := loseForGood(t, s)
				afterwards(t, reader)
				s.forget(reader)
				wantRequests(t, s.gateway(), Query{}, 7, "is missing: the store has lost it.")
			})
		})
	}
}

func TestLowerSums_OfAnEarlierDayAreAGapAtOnce(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		s.serve(7)
		s.serve(3)
		time.Sleep(48 * time.Hour)
		reader := s.gateway()
		s.rollBack(1)
		wantRequests(t, reader, Query{}, 7, "is missing: the store has lost it.")

		admit(reader, billing, ada, 100) // the month's total no longer shows the loss
		sleep(2 * replayWindow)
		wantRequests(t, s.gateway(), Query{}, 107, "to 2000-01-01 23:59:59 UTC is missing")
	})
}
