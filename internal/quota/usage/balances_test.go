package usage

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func TestBalance_IncludesUsageFromAllGateways(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		time.Sleep(time.Until(at("2000-01-30 22:50")))
		s.allowed = Allowance{PerDay: Amount{Requests: 10}, PerMonth: Amount{Requests: 20}}
		a, b := s.gateway(), s.gateway()
		want := func(when string, m *Meter, today, thisMonth int64) {
			t.Helper()
			if got := m.Balance(billing, 0); got.Today.Requests != today || got.ThisBillingMonth.Requests != thisMonth {
				t.Errorf("%s: got balance %v, want %d requests today and %d this month", when, got, today, thisMonth)
			}
			synctest.Wait()
		}
		want("at first", a, 0, 0)
		admit(a, billing, ada, 3)
		want("immediately after 3 requests", a, 3, 3)
		sleep(2 * writeInterval)
		want("after its own write", a, 3, 3)
		want("10 s later at another gateway", b, 3, 3)
		sleep(time.Hour + 20*time.Second)
		admit(b, billing, ada, 5)
		sleep(2 * writeInterval)
		want("after a quiet hour, at the first request", a, 3, 3)
		want("at the second request", a, 8, 8)
		want("after a restart", s.gateway(), 8, 8)
		if near := a.NearLimits(); len(near) != 1 || near[0] != (QuotaUse{billing, PerDay, 8, 10}) {
			t.Errorf("NearLimits = %v, want only the billing project, at 8 of 10 requests per day", near)
		}

		s.setDown(true)
		admit(a, billing, ada, 1)
		sleep(5 * time.Minute)
		want("during an outage", a, 9, 9)
		sleep(5 * time.Minute)
		want("on the next day", a, 0, 9)
		s.setDown(false)
		sleep(idleLoadInterval + writeInterval)
		want("after the outage", b, 0, 9)
		s.setDown(true)
		sleep(24 * time.Hour)
		want("in the next month", b, 0, 0)
	})
}

func charge(m *Meter, credits int64) {
	m.Add(Request{Time: time.Now(), Project: billing, Outcome: Billed, Credits: credits})
}

func (s *server) wantCredits(when string, m *Meter, today, thisMonth int64) {
	s.t.Helper()
	got := m.Balance(billing, m.config.Allowed(billing).BillingDay)
	if got.Today.Credits != today || got.ThisBillingMonth.Credits != thisMonth {
		s.t.Errorf("%s: %d credits today and %d this month, want %d and %d", when, got.Today.Credits, got.ThisBillingMonth.Credits, today, thisMonth)
	}
	synctest.Wait()
}

func TestBalance_IncludesAnticipatedUsageOnce(t *testing.T) {
	inBubble(t, func(_ *testing.T, s *server) {
		s.allowed = Allowance{PerMonth: Amount{Credits: 100}}
		front, app := s.gateway(), s.gateway()
		s.wantCredits("at first", app, 0, 0)

		for spent := int64(1); spent <= 40; spent++ {
			app.Anticipate(billing, Amount{Credits: 1}, Amount{})
			charge(front, 1)
			sleep(700 * time.Millisecond)
			s.wantCredits(fmt.Sprintf("after %d requests", spent), app, spent, spent)
		}

		app.Anticipate(billing, Amount{Credits: 9}, Amount{})
		sleep(anticipationTime + 2*writeInterval)
		app.Balance(billing, 0) // triggers a refresh
		sleep(2 * writeInterval)
		s.wantCredits("after usage that was anticipated but never recorded", app, 40, 40)
	})
}

// pause stops all gateways and sleeps until the given time. Their ticks would make it slow to simulate weeks.
func (s *server) pause(until string) {
	for _, m := range s.gateways {
		if m != nil {
			m.Close(s.t.Context())
			s.forget(m)
		}
	}
	time.Sleep(time.Until(at(until)))
}

func TestBalance_MonthStartsOnBillingDay(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		s.allowed = Allowance{PerMonth: Amount{Credits: 100}, BillingDay: 31}
		s.pause("2000-01-30 23:59")
		charge(s.gateway(), 1000)
		s.pause("2000-01-31 00:00")
		charge(s.gateway(), 80)

		s.pause("2000-02-27 23:58")
		a, b := s.gateway(), s.gateway()
		if near := a.NearLimits(); len(near) != 1 || near[0] != (QuotaUse{billing, CreditsPerMonth, 80, 100}) {
			t.Errorf("without usage since the 1st, NearLimits returns %v, want 80 of 100 credits", near)
		}
		s.wantCredits("at the first request after a restart", a, 0, 80)

		// A day's last charges are written after midnight.
		sleep(2*time.Minute - time.Second)
		charge(a, 1)
		charge(b, 2)
		sleep(time.Second)
		charge(a, 4)
		s.wantCredits("at midnight", a, 4, 85)
		sleep(outageTolerance + daysJitter + writeInterval)
		s.wantCredits("a minute after midnight", a, 4, 87)
		s.wantCredits("at the other gateway", b, 4, 87)

		s.pause("2000-02-28 23:59")
		a = s.gateway()
		s.wantCredits("on the month's last day", a, 4, 87)
		s.setDown(true)
		sleep(time.Minute)
		charge(a, 7)
		s.wantCredits("on the last day of February, during an outage", a, 7, 7)
		s.setDown(false)
		sleep(2 * time.Minute)
		s.wantCredits("after the outage", a, 7, 7)

		s.pause("2000-03-30 12:00")
		s.wantCredits("a month later", s.gateway(), 0, 7)
	})
}

func TestBalance_UpdatesWhenBillingDayChanges(t *testing.T) {
	inBubble(t, func(_ *testing.T, s *server) {
		s.allowed = Allowance{PerMonth: Amount{Credits: 100}}
		s.pause("2000-01-20 12:00")
		charge(s.gateway(), 1)
		s.pause("2000-02-05 12:00")
		charge(s.gateway(), 20)
		s.pause("2000-02-10 12:00")
		m := s.gateway()
		charge(m, 300)
		sleep(writeInterval)

		for _, step := range []struct {
			billingDay int
			want       int64
		}{{0, 320}, {10, 300}, {15, 321}, {4, 320}, {6, 300}, {1, 320}} {
			s.set(func() { s.allowed.BillingDay = step.billingDay })
			sleep(2 * writeInterval)
			s.wantCredits(fmt.Sprint("with billing day ", step.billingDay), m, 300, step.want)
		}

		s.set(func() { s.full = true })
		charge(m, 4000)
		sleep(2 * writeInterval)
		s.wantCredits("while totals are unwritten", m, 4300, 4320)
		s.set(func() { s.allowed.BillingDay = 10 })
		sleep(2 * writeInterval)
		s.wantCredits("with a new billing day while totals are unwritten", m, 4300, 4300)
		s.set(func() { s.full = false })
	})
}

func TestRead_CountsRefusalsSeparatelyForEachCreditLimit(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		m := s.gateway()
		want := Hits{PerDay: 1, CreditsPerDay: 2, CreditsPerMonth: 3, CallerPerDay: 4}
		for limit, n := range want {
			for range n {
				m.Add(Request{Time: time.Now(), Project: billing, Caller: ada, Outcome: Refused, Limit: Limit(limit)})
			}
		}
		charge(m, 5)

		if rows := read(t, m, Query{}).Rows; len(rows) != 1 || rows[0].Hits != want || rows[0].Credits != 5 {
			t.Errorf("the rows are %+v, want one with 5 credits and the hits %v", rows, want)
		}
		if rows := read(t, m, Query{By: ByCaller}).Rows; len(rows) != 1 || rows[0].Caller != ada || rows[0].Estimate {
			t.Errorf("the callers are %+v, want only ada, and no estimate", rows)
		}
	})
}

func TestClose_LogsUnwrittenCreditsForHourWithoutRequests(t *testing.T) {
	inBubble(t, func(t *testing.T, s *server) {
		m := s.gateway()
		s.setDown(true)
		charge(m, 5)

		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		m.Close(ctx)
		s.forget(m)
		if s.log.Count("credits=5") != 1 {
			t.Errorf("the log doesn't have the 5 credits that weren't written:\n%s", &s.log)
		}
	})
}
