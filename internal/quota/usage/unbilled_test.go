package usage

import "testing"

func TestMeter_CloseLeavesAGapOnlyForAnUnbilledRequest(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		restart := func(m *Meter) *Meter {
			m.Close(t.Context())
			s.forget(m)
			next := s.gateway()
			sleep(writeInterval)
			return next
		}

		m := s.gateway()
		admit(m, billing, ada, 1)
		m.BeginBill()
		m.EndBill()
		m = restart(m)
		wantRequests(t, m, Query{}, 1, "")

		admit(m, billing, ada, 1)
		m.BeginBill()
		m = restart(m)
		wantRequests(t, m, Query{}, 2, "has crashed or stopped before its final write")
	})
}
