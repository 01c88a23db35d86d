package usage

import (
	"testing"
	"time"
)

// failOver returns a gateway that read 10 requests written by another gateway and then saw the store lose 3 of them.
// The writer's next tick is a second away.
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
	wantRequests(t, reader, Query{}, 7, "try again in a minute")
	return reader
}

// losePermanently returns a gateway that has just seen the store lose 3 of 10 requests. Their writer has stopped.
func losePermanently(t *testing.T, s *server) (reader *Meter) {
	t.Helper()
	s.serve(7)
	s.serve(3)
	reader = s.gateway()
	wantRequests(t, reader, Query{}, 10, "")

	s.rollBack(1)
	for range 2 {
		wantRequests(t, reader, Query{}, 7, "try again in a minute")
	}
	return reader
}

func TestLostUsage_LeavesNoGapIfRewritten(t *testing.T) {
	for name, afterwards := range map[string]func(*testing.T, *Meter){
		"the reader keeps running": func(*testing.T, *Meter) { sleep(2 * replayWindow) },
		"the reader stops":         func(t *testing.T, reader *Meter) { reader.Close(t.Context()) },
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

func TestLostUsage_BecomesGapIfNotRewritten(t *testing.T) {
	for name, afterwards := range map[string]func(*testing.T, *Meter){
		"after a minute": func(*testing.T, *Meter) { sleep(replayWindow + 2*writeInterval) },
		"at shutdown":    func(t *testing.T, reader *Meter) { reader.Close(t.Context()) },
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, s *server) {
				reader := losePermanently(t, s)
				afterwards(t, reader)
				s.forget(reader)
				wantRequests(t, s.gateway(), Query{}, 7, "is missing: the store lost it.")
			})
		})
	}
}

func TestLostUsage_FromEarlierDayBecomesGapImmediately(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		s.serve(7)
		s.serve(3)
		time.Sleep(48 * time.Hour)
		reader := s.gateway()
		s.rollBack(1)
		wantRequests(t, reader, Query{}, 7, "is missing: the store lost it.")

		admit(reader, billing, ada, 100) // the month's total no longer shows the loss
		sleep(2 * replayWindow)
		wantRequests(t, s.gateway(), Query{}, 107, "to 2000-01-01 23:59:59 UTC is missing")
	})
}
