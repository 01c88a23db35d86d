package usage

import "testing"

func TestMeter_CloseLeavesAGapOnlyForAnUnbilledRequest(t *testing.T) {
	for unbilled, lacks := range []string{"", "Gateway g1 has crashed, or stopped before its last write"} {
		inBubble(t, func(t *testing.T, s *server) {
			stopped := s.gateway()
			admit(stopped, billing, ada, 2)
			stopped.BeginBill()
			stopped.BeginBill()
			for range 2 - unbilled {
				stopped.EndBill()
			}
			stopped.Close(t.Context())
			s.forget(stopped)

			m := s.gateway()
			sleep(writeInterval)
			wantRequests(t, m, Query{}, 2, lacks)
		})
	}
}
