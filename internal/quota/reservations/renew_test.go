package reservations

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/quota/ratestore"
	"github.com/project-locks/gateway/lockcore/store"
)

func TestRenewal_ContinuesUntilSettlement(t *testing.T) {
	inBubble(t, false, func(f *fixture) {
		first, second := f.keep(credits(5)), f.keep(credits(2))
		f.sleepUntil(2.5)
		young := f.keep(credits(1))
		f.sleepUntil(7)
		f.want("three in-flight requests",
			"3s credits: end 7@10 used 0, floor 70, renew 7",
			"6s credits: end 1@12 used 0, end 7@13 used 0, floor 70, renew 8")

		for _, r := range []*Reservation{first, second, young, young} {
			r.Settle(f.Context(), 0, false)
		}
		f.sleepUntil(60)
		f.want("settling all three, one of them twice",
			"7s credits: end 5@16 used 0, floor 70", "7s credits: end 2@16 used 0, floor 70", "7s credits: end 1@16 used 0, floor 70")

		f.tracker.mu.Lock()
		defer f.tracker.mu.Unlock()
		if len(f.tracker.projects) > 0 || f.tracker.sweeper != nil {
			f.Error("with no reservations left, the Tracker still has a project or a timer")
		}
	})
}

func TestRenewal_SettlesARequestThatWasSent(t *testing.T) {
	inBubble(t, false, func(f *fixture) {
		r := f.keep(requests(), credits(5))
		f.sleepUntil(4)
		r.MarkSent()
		f.sleepUntil(10)
		r.Settle(f.Context(), 5, false)

		f.want("a request that is sent after 4 seconds",
			"3s requests: end 1@10 used 0, floor 70, renew 1 credits: end 5@10 used 0, floor 70, renew 5",
			"6s requests: end 1@13 used 1, floor 70 credits: end 5@13 used 0, floor 70, renew 5",
			"9s credits: end 5@16 used 0, floor 70, renew 5",
			"10s credits: end 5@19 used 0, floor 70, add 5")
	})
}

func TestRenewal_AfterAFailure(t *testing.T) {
	for name, c := range map[string]struct {
		err  error
		want string
	}{
		"renewal not applied, so the expiry is known": {store.ErrDown, "6s credits: end 5@10 used 0, floor 70, renew 5"},
		"renewal with an unknown outcome":             {store.ErrUnknown, "6s credits: floor 70, renew 5"},
	} {
		inBubble(t, false, func(f *fixture) {
			f.keep(credits(5))
			f.store.respond(0, c.err)
			f.sleepUntil(4)
			f.store.take()

			f.store.respond(0, nil)
			f.sleepUntil(7)
			f.want(name, c.want)
		})
	}
}

func TestRenewal_SettlementWaitsForInFlightRenewal(t *testing.T) {
	inBubble(t, false, func(f *fixture) {
		r := f.keep(credits(5))
		f.store.respond(time.Second, nil)
		f.sleepUntil(3.5)
		r.Settle(f.Context(), 3, false)
		f.sleepUntil(20)

		f.want("a response during a slow renewal", "3s credits: end 5@10 used 0, floor 70, renew 5", "4s credits: end 5@13 used 0, floor 70, add 3")
	})
}

func TestRenewal_SendsAtMost100TotalsPerCall(t *testing.T) {
	inBubble(t, false, func(f *fixture) {
		for i := range 500 {
			share := credits(1)
			share.Total.Name = strconv.Itoa(i / 2)
			f.keep(share)
		}
		f.sleepUntil(4)

		var renewed int64
		calls := f.store.take()
		for _, call := range calls {
			if n := len(call.Totals.Quotas); n > maxTotals {
				f.Errorf("a call has %d totals, want at most %d", n, maxTotals)
			}
			for _, total := range call.Totals.Quotas {
				renewed += total.Renewed
			}
		}
		if renewed != 500 || len(calls) > 5 {
			f.Errorf("%d calls renewed %d reservations of 250 totals, want at most 5 calls for all 500", len(calls), renewed)
		}
	})
}

func TestRenewal_SpreadsProjectsOverInterval(t *testing.T) {
	inBubble(t, false, func(f *fixture) {
		f.store.respond(120*time.Millisecond, nil)
		for i := range 600 {
			f.project = uuid.NewSHA1(uuid.Nil, []byte(strconv.Itoa(i)))
			f.keep(credits(1))
		}
		f.sleepUntil(6)
		f.store.take()
		f.sleepUntil(9)

		bySecond := map[int64]int{}
		calls := f.store.take()
		for _, call := range calls {
			bySecond[call.at.Unix()]++
		}
		if len(calls) != 600 {
			f.Errorf("600 projects got %d renewals in 3 seconds, want 600", len(calls))
		}
		for _, n := range bySecond {
			if n > 250 {
				f.Errorf("600 projects got %d renewals in a single second, want about 200", n)
			}
		}
		if f.store.most != maxRenewalCalls {
			f.Errorf("up to %d renewals were in flight, want %d", f.store.most, maxRenewalCalls)
		}
	})
}

func TestRenewal_KeepsUpWithSlowStoreOrReportsLapse(t *testing.T) {
	for projects, wantLapse := range map[int]bool{700: false, 2000: true} {
		inBubble(t, false, func(f *fixture) {
			f.store.respond(200*time.Millisecond, nil)
			for i := range projects {
				f.project = uuid.NewSHA1(uuid.Nil, []byte(strconv.Itoa(i)))
				f.keep(credits(1))
			}
			f.sleepUntil(20)

			hasExpired := slices.ContainsFunc(f.store.take(), func(call sentCall) bool { return call.Totals.Ends[0].Until <= call.at.Unix() })
			if hasExpired != wantLapse || f.tracker.HasLapsed() != wantLapse {
				f.Errorf("with %d projects, the store got a renewal too late: %t, and HasLapsed returns %t; want %t for both",
					projects, hasExpired, f.tracker.HasLapsed(), wantLapse)
			}
		})
	}
}

func TestLapse_IsReportedForTwoMinutes(t *testing.T) {
	for name, c := range map[string]struct {
		isInStore bool
		downUntil float64 // seconds
		want      bool
	}{
		"one renewal fails":                        {true, 5, false},
		"the request ends before its next renewal": {true, 11, true},
		"the store never had the reservation":      {false, 11, false},
	} {
		inBubble(t, false, func(f *fixture) {
			time.Sleep(time.Second) // so that the third renewal fails before the reservation expires
			share := credits(5)
			if c.isInStore {
				share.Until = ratestore.ReservedUntil(time.Now())
			}
			r := f.tracker.Keep(f.project, []Share{share}, nil, time.Now())

			f.store.respond(0, store.ErrDown)
			f.sleepUntil(c.downUntil)
			f.store.respond(0, nil)
			f.sleepUntil(11.5)
			r.Settle(f.Context(), 5, false)

			f.sleepUntil(130)
			before := f.tracker.HasLapsed()
			f.sleepUntil(132)
			if after := f.tracker.HasLapsed(); before != c.want || after {
				f.Errorf("%s: HasLapsed returns %t, and %t after two minutes; want %t and false", name, before, after, c.want)
			}
		})
	}
}

func TestClose_StopsRenewalsAndSendsDeferredSettlements(t *testing.T) {
	inBubble(t, false, func(f *fixture) {
		f.keep(credits(2))
		f.keep(deferrable(credits(5))).Settle(f.Context(), 5, false)
		_ = f.tracker.Close()
		f.keep(credits(1))

		f.sleepUntil(60)
		f.want("after Close", "0s credits: end 5@10 used 5")
	})
}
