package usage

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// wantSeries checks the requests in each row, and the causes of the gaps.
func wantSeries(t *testing.T, m *Meter, q Query, want []int64, wantCauses ...string) Result {
	t.Helper()
	q.Project = billing
	result, err := m.ReadSeries(t.Context(), q)

	var got []int64
	for _, row := range result.Rows {
		got = append(got, row.Requests)
	}
	var causes []string
	for _, g := range result.Gaps {
		causes = append(causes, g.Cause)
	}

	if !slices.Equal(got, want) || !slices.Equal(causes, wantCauses) || err != nil {
		t.Errorf("reading %v to %v by %s: got %v, the gaps %v and the error %v; want %v and the gaps %v",
			q.Since, q.Until, q.By, got, causes, err, want, wantCauses)
	}
	return result
}

func TestReadSeries_HasEveryPeriodAndDoesNotFlush(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		m := s.gateway()
		admit(m, billing, ada, 1)
		sleep(2*time.Hour + time.Second)
		s.set(func() { s.added = nil })
		admit(m, billing, ada, 2)
		admit(m, shop, ada, 4)

		wantSeries(t, m, Query{By: ByHour, Since: newYear.Add(time.Minute)}, []int64{1, 0, 2})
		wantSeries(t, m, Query{By: ByDay, Since: newYear, Until: newYear.AddDate(1, 0, 0)}, []int64{3})
		wantSeries(t, m, Query{By: ByDay, Since: newYear, Until: newYear.Add(time.Hour)}, []int64{3})
		wantSeries(t, m, Query{By: ByDay, Since: newYear.AddDate(0, 0, 1)}, nil)
		if len(s.added) > 0 {
			t.Errorf("ReadSeries wrote %+v, want no write", s.added)
		}
	})
}

func TestReadSeries_SaysWhatIsNoLongerKept(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		s.serve(1)
		sleep(500 * 24 * time.Hour)
		m := s.gatewayWithKeys()

		wantSeries(t, m, Query{By: ByDay, Since: newYear}, make([]int64, keptDays+1), causeExpired)
		wantSeries(t, m, Query{By: ByHour, Since: newYear}, make([]int64, keptHours+1), causeExpired)
		result := wantSeries(t, m.Keys(), Query{By: ByDay, Since: newYear, Until: newYear.AddDate(0, 1, 0)}, nil, causeExpired)
		if said := strings.Join(result.Caveats, " "); !strings.Contains(said, "kept for 62 days") {
			t.Errorf("a key's old range has the warnings %q, want one about 62 days", said)
		}
	})
}

// beforeMidnight runs a test for projects and for keys. It starts two gateways, ten minutes before the day ends.
func beforeMidnight(t *testing.T, test func(t *testing.T, reader, other *Meter, today Query)) {
	for name, pick := range map[string]func(*Meter) *Meter{"project": func(m *Meter) *Meter { return m }, "key": (*Meter).Keys} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, s *server) {
				today := Query{Project: billing, By: ByDay, Since: newYear, Until: newYear.AddDate(0, 0, 1)}
				s.gatewayWithKeys().Close(t.Context()) // counting begins
				sleep(time.Until(today.Until) - 10*time.Minute)

				reader := s.gatewayWithKeys()
				sleep(3 * time.Second) // so that the other gateway's writes come later
				test(t, pick(reader), pick(s.gatewayWithKeys()), today)
			})
		})
	}
}

func TestReadSeries_AnEndedRangeWaitsForOtherGateways(t *testing.T) {
	beforeMidnight(t, func(t *testing.T, reader, other *Meter, today Query) {
		sleep(time.Until(today.Until) - time.Second)
		admit(reader, billing, ada, 1)
		admit(other, billing, ada, 2)
		sleep(time.Second)
		admit(reader, billing, ada, 4)
		wantSeries(t, reader, today, []int64{3})
	})
}

func TestReadSeries_AnEndedRangeFailsUntilACrashIsCertain(t *testing.T) {
	beforeMidnight(t, func(t *testing.T, reader, other *Meter, today Query) {
		admit(reader, billing, ada, 4)
		other.stop()
		sleep(5 * time.Minute)
		wantSeries(t, reader, today, []int64{4}, causeSilent)

		sleep(10 * time.Minute)
		if _, err := reader.ReadSeries(t.Context(), today); err == nil || !strings.Contains(err.Error(), "has crashed") {
			t.Errorf("soon after a crash, an ended range has the error %v, want one about the crash", err)
		}
		sleep(endedAge)
		wantSeries(t, reader, today, []int64{4}, causeEnded)
	})
}
