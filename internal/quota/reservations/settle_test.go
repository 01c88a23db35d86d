package reservations

import (
	"strconv"
	"testing"
	"time"

	"github.com/project-locks/gateway/lockcore/store"
)

func TestSettle_IsSentImmediatelyUnlessItOnlyConfirmsReservation(t *testing.T) {
	inBubble(t, false, func(f *fixture) {
		f.keep(deferrable(credits(5))).Settle(f.Context(), 4, false)
		f.want("a cheaper response", "0s credits: end 5@10 used 0, floor 70, add 4")

		f.keep(deferrable(credits(5))).Settle(f.Context(), 6, false)
		f.want("a more expensive response", "0s credits: end 5@10 used 0, floor 70, add 6")

		f.keep(deferrable(requests())).Settle(f.Context(), 0, false)
		f.want("a request that wasn't sent", "0s requests: end 1@10 used 0, floor 70")

		r := f.keep(deferrable(requests()), credits(5))
		r.MarkSent()
		r.Settle(f.Context(), 5, false)
		f.want("one quota is nearly used up", "0s requests: end 1@10 used 1, floor 70 credits: end 5@10 used 0, floor 70, add 5")

		f.tracker.Keep(f.project, []Share{credits(5)}, nil, time.Now()).Settle(f.Context(), 5, false)
		f.want("a request that the store failed to reserve", "0s credits: add 5")

		f.tracker.Keep(f.project, []Share{credits(5)}, nil, time.Now()).Settle(f.Context(), 0, false)
		f.want("the same, with a free response")
	})
}

func TestSettle_CreditsCountInPeriodWhenCharged(t *testing.T) {
	inBubble(t, false, func(f *fixture) {
		share := deferrable(credits(5))
		share.PeriodEnd = time.Now()
		f.keep(share).Settle(f.Context(), 5, false)

		call := f.store.take()[0]
		const want = "0s credits: end 5@10 used 0, floor 70 credits: floor 70, add 5"
		if got := f.describe(call); got != want || !call.Totals.Quotas[1].Start.Equal(share.PeriodEnd) {
			f.Errorf("a response at midnight is settled with %q in %+v, want %q, and the second total to begin then", got, call.Totals.Quotas, want)
		}
	})
}

func TestDeferredSettlement_IsSentWithNextCallForSameTotal(t *testing.T) {
	inBubble(t, false, func(f *fixture) {
		for range 2 {
			f.keep(deferrable(credits(5))).Settle(f.Context(), 5, false)
		}
		_ = f.admit(0, requests())
		_ = f.admit(0, credits(1))
		_ = f.admit(0, credits(1))
		f.sleepUntil(60)

		f.want("two settlements that can wait", "0s requests: reserve 1", "0s credits: end 10@10 used 10, reserve 1", "0s credits: reserve 1")
	})
}

func TestDeferredSettlement_IsSentWhenReservationIsSixSecondsOld(t *testing.T) {
	inBubble(t, false, func(f *fixture) {
		r := f.keep(deferrable(credits(5)))
		f.sleepUntil(2)
		r.Settle(f.Context(), 5, false)
		f.sleepUntil(60)

		f.want("no further request", "6s credits: end 5@10 used 5")
	})
}

func TestDeferredSettlement_IsRetriedOnlyIfKnownNotApplied(t *testing.T) {
	for err, want := range map[error][]string{
		store.ErrDown:    {"0s credits: end 7@10 used 7, reserve 1", "6s requests: end 1@10 used 1"},
		store.ErrUnknown: {"0s credits: reserve 1"},
	} {
		inBubble(t, false, func(f *fixture) {
			r := f.keep(deferrable(requests()))
			r.MarkSent()
			r.Settle(f.Context(), 0, false)

			f.store.respond(0, err)
			_ = f.admit(0, requests())
			f.keep(credits(7)).Settle(f.Context(), 9, false) // by the time of the retry, a floor may include these 9 credits
			f.store.take()

			f.store.respond(0, nil)
			_ = f.admit(0, credits(1))
			f.sleepUntil(60)
			f.want("after the error: "+err.Error(), want...)
		})
	}
}

func TestDeferredSettlement_BacklogIsBounded(t *testing.T) {
	inBubble(t, false, func(f *fixture) {
		for i := range maxTotals + 1 {
			share := deferrable(credits(1))
			share.Total.Name = strconv.Itoa(i)
			f.keep(share).Settle(f.Context(), 1, false)
		}
		f.want("one settlement too many", "0s 100: end 1@10 used 0, floor 70, add 1")

		f.store.respond(0, store.ErrDown)
		f.sleepUntil(15)
		f.store.take()
		f.sleepUntil(60)
		f.want("a store that stays down until the reservations have expired")

		f.tracker.mu.Lock()
		defer f.tracker.mu.Unlock()
		if f.tracker.waiting != 0 {
			f.Errorf("%d settlements still count as waiting, want none", f.tracker.waiting)
		}
	})
}
