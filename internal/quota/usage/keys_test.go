package usage

import (
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
)

var agentKey = uuid.UUID{9}

// gatewayWithKeys starts a Meter that also counts keys, and is closed when the test ends.
func (s *server) gatewayWithKeys() *Meter {
	m := Start(Config{
		Storage: s, Lists: s.lists, Logger: slog.New(slog.NewTextHandler(&s.log, nil)), CountsKeys: true,
		SpaceLimits: func() (space SpaceLimits) { s.set(func() { space = s.space }); return space },
	})
	s.t.Cleanup(func() { m.Close(s.t.Context()) })
	synctest.Wait()
	return m
}

// wantKeyBalance checks the balance that a request would be admitted on.
func wantKeyBalance(t *testing.T, when string, m *Meter, billingDay int, today, thisMonth int64) {
	t.Helper()
	var err error
	if !m.Keys().ExpectKey(agentKey, billingDay) {
		err = m.Keys().Load(agentKey)
	}

	got := m.Keys().Balance(agentKey, billingDay)
	if got.Today.Requests != today || got.ThisBillingMonth.Requests != thisMonth || err != nil {
		t.Errorf("%s, the key has %d requests today and %d this month (error %v), want %d and %d",
			when, got.Today.Requests, got.ThisBillingMonth.Requests, err, today, thisMonth)
	}
}

// addDays stores one request for each of the last n days and today, both for a project and for a key.
func (s *server) addDays(n int) {
	for _, finest := range []Unit{Hour, keyDay} {
		for day := range n + 1 {
			hour := Hour.At(time.Now().AddDate(0, 0, day-n))
			entry := Entry{Project: agentKey, Sums: Sums{Counts: Counts{Requests: 1}}}
			if _, err := s.Add(s.t.Context(), Batch{Writer: uuid.NewString(), Hour: hour, Finest: finest, Entries: []Entry{entry}}); err != nil {
				s.t.Fatal(err)
			}
		}
	}
}

// wantStored checks the number of stored periods of the given units.
func (s *server) wantStored(when string, want map[Unit]int) {
	s.t.Helper()
	stored, err := readPeriods(s.t.Context(), s)
	for unit, n := range want {
		if len(stored[unit]) != n || err != nil {
			s.t.Errorf("%s, the store has %d periods of the unit %s (error %v), want %d", when, len(stored[unit]), unit, err, n)
		}
	}
}

func TestKeys_AnIdleGatewayRereadsTheBalance(t *testing.T) {
	for name, billingDay := range map[string]int{"calendar month": 0, "billing day": 20} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, s *server) {
				sleep(24*time.Hour - 5*time.Minute)
				busy, idle := s.gatewayWithKeys(), s.gatewayWithKeys()
				wantKeyBalance(t, "at first", idle, billingDay, 0, 0)

				sleep(time.Minute)
				admit(busy.Keys(), agentKey, Caller{}, 3)
				sleep(10 * time.Minute) // past midnight
				admit(busy.Keys(), agentKey, Caller{}, 2)
				sleep(time.Minute)
				wantKeyBalance(t, "after another gateway served it", idle, billingDay, 2, 5)

				admit(idle.Keys(), agentKey, Caller{}, 1)
				if !idle.Keys().ExpectKey(agentKey, billingDay) {
					t.Error("the next request would wait for the store again, want it to use the balance")
				}
				wantKeyBalance(t, "after one more request", idle, billingDay, 3, 6)
			})
		})
	}
}

func TestReadKeys_EachKeyHasItsOwnBillingMonth(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		sleep(time.Until(time.Date(2000, time.March, 10, 12, 0, 0, 0, time.UTC)))
		s.addDays(40)
		keys := s.gatewayWithKeys().Keys()

		for billingDay, days := range map[int]int64{0: 10, 8: 3, 20: 20} {
			got, _, err := keys.ReadKeys(t.Context(), map[uuid.UUID]int{agentKey: billingDay, {10}: 11, {11}: 10}, time.Now())
			if want := (Spending{Today: Amount{Requests: 1}, ThisMonth: Amount{Requests: days}}); got[agentKey] != want || err != nil {
				t.Errorf("with the billing day %d, ReadKeys returned %+v and %v, want %+v", billingDay, got[agentKey], err, want)
			}
		}
	})
}

func TestKeys_OnlyReadsForRequestsAreUnpaced(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		reader := s.gatewayWithKeys().Keys().reader
		if background, awaited := reader.beginRead(afterTick), reader.beginRead(forRequest); background.isUrgent || !awaited.isUrgent {
			t.Errorf("isUrgent is %v after a tick and %v for a request, want false and true", background.isUrgent, awaited.isUrgent)
		}
	})
}

func TestKeys_TheMonthEndsOnTheBillingDay(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		const billingDay = 15
		sleep(time.Until(time.Date(2000, time.January, 31, 23, 59, 0, 0, time.UTC)))
		m := s.gatewayWithKeys()
		admit(m.Keys(), agentKey, Caller{}, 4)
		sleep(2 * time.Minute)
		wantKeyBalance(t, "on the 1st", m, billingDay, 0, 4)
		m.Close(t.Context())

		sleep(time.Until(time.Date(2000, time.February, billingDay, 0, 0, 0, 0, time.UTC)) - time.Second)
		m = s.gatewayWithKeys()
		admit(m.Keys(), agentKey, Caller{}, 1)
		wantKeyBalance(t, "a second before the billing day", m, billingDay, 1, 5)
		sleep(time.Second)
		wantKeyBalance(t, "on the billing day", m, billingDay, 0, 0)
		sleep(time.Minute)
		wantKeyBalance(t, "once the last month's usage is written", m, billingDay, 0, 0)
	})
}

func TestKeys_AreReadWithoutAFlush(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		sleep(24*time.Hour - time.Minute)
		keys := s.gatewayWithKeys().Keys()
		other := uuid.UUID{10}
		admit(keys, agentKey, Caller{}, 1)
		sleep(2*time.Minute + time.Second) // past midnight
		s.set(func() { s.added = nil })

		admit(keys, agentKey, Caller{}, 2)
		admit(keys, other, Caller{}, 4)
		got, _, err := keys.ReadKeys(t.Context(), map[uuid.UUID]int{other: 0, agentKey: 0, {11}: 0}, time.Now())
		want := Spending{Today: Amount{Requests: 2}, ThisMonth: Amount{Requests: 3}}
		if got[agentKey] != want || got[other].ThisMonth.Requests != 4 || len(got) != 2 || err != nil {
			t.Errorf("ReadKeys returned %+v and %v, want %+v for one key and 4 requests for the other", got, err, want)
		}
		if len(s.added) > 0 {
			t.Errorf("ReadKeys wrote %+v, want no write", s.added)
		}
	})
}

func TestKeys_NeverChangeOrHoldBackABill(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		m := s.gatewayWithKeys()
		admit(m, billing, ada, 1)
		for range maxProjectHours + 1 { // overflows the keys' tally
			admit(m.Keys(), uuid.New(), Caller{}, 1)
		}
		admit(m.Keys(), billing, Caller{}, 5)
		sleep(time.Minute)

		wantRequests(t, m, Query{Since: newYear}, 1, "")
		wantRequests(t, s.gatewayWithKeys().Keys(), Query{Since: newYear, By: ByDay}, maxProjectHours, "buffer was full")
	})
}

func TestKeys_ExpireAfterTwoBillingMonths(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		sleep(200 * 24 * time.Hour)
		s.addDays(200)
		m := s.gatewayWithKeys()
		sleep(2 * time.Hour)
		s.wantStored("after housekeeping", map[Unit]int{Day: 201, Month: 7, keyDay: keptKeyDays + 1, keyMonth: 4})

		result, err := m.Keys().ReadSeries(t.Context(), Query{Project: agentKey, Since: time.Now().AddDate(0, 0, -61), By: ByDay})
		if len(result.Rows) != 62 || len(result.Gaps) > 0 || err != nil {
			t.Errorf("two billing months have %d rows, the gaps %v and the error %v; want 62 and neither", len(result.Rows), result.Gaps, err)
		}
		if s.log.Count("level=WARN") > 0 {
			t.Errorf("expiry logged a warning, want none:\n%s", &s.log)
		}
	})
}

func TestKeys_SpareDaysGoFirstWhenSpaceIsShort(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		sleep(time.Until(time.Date(2000, time.April, 14, 12, 0, 0, 0, time.UTC))) // the last day of a 31-day billing month
		s.addDays(50)
		m := s.gatewayWithKeys()
		sleep(2 * writeInterval)
		s.wantStored("with enough space", map[Unit]int{Hour: 8, keyDay: 51})

		s.set(func() { s.space.Short = true })
		sleep(busyInterval)
		s.wantStored("after one round without space", map[Unit]int{Hour: 8, Day: 51, keyDay: 31})
		sleep(10 * busyInterval)
		s.wantStored("after many rounds", map[Unit]int{Hour: 1, Day: 51, keyDay: 31})
		wantKeyBalance(t, "after the eviction", m, 15, 1, 31)

		result, err := m.Keys().ReadSeries(t.Context(), Query{Project: agentKey, Since: time.Now().AddDate(0, 0, -40), By: ByDay})
		if !slices.ContainsFunc(result.Gaps, func(g Gap) bool { return g.Cause == causeExpired }) || err != nil {
			t.Errorf("a range with evicted days has the gaps %v and the error %v, want an expired gap", result.Gaps, err)
		}
	})
}

func TestKeys_ACopyUnderARunningGatewayCountsNothingTwice(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		m := s.gatewayWithKeys()
		admit(m.Keys(), agentKey, Caller{}, 3)
		sleep(writeInterval)

		// The gateway could replay its last write, but the backup has already brought it back.
		backup := newServer(t)
		s.copyTo(backup)
		s.set(func() { s.storage = InMemory() })
		backup.copyTo(s)

		admit(m.Keys(), agentKey, Caller{}, 1)
		sleep(time.Minute)
		wantKeyBalance(t, "after the restore", m, 0, 4, 4)
	})
}
