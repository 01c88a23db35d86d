package reservations

import (
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// The levels in these tests are named only so that fixture.describe can print them.

func permit() Share {
	return Share{Total: ratelimit.Total{Name: "permits", Level: ratelimit.Limit{Max: 5}, Amount: 1}, Unit: limitdef.Permits}
}

// bucket returns a 5-credit share of a token bucket.
func bucket() Share {
	level := ratelimit.Limit{Period: time.Minute, Max: 100}
	return Share{Total: ratelimit.Total{Name: "bucket", Level: level, Amount: 5}, Unit: limitdef.Credits}
}

// wantCorrections checks the net number of credits charged to token buckets by the calls since the last check.
func (f *fixture) wantCorrections(step string, want int64) {
	f.Helper()
	var got int64
	for _, call := range f.store.take() {
		for _, end := range call.Totals.Ends {
			if end.Until == bucketUntil {
				got += end.Used - end.Amount
			}
		}
	}
	if got != want {
		f.Errorf("%s: the store got corrections of %d credits, want %d", step, got, want)
	}
}

func TestPermit_IsRenewedAfterItsCostIsSettled(t *testing.T) {
	inBubble(t, false, func(f *fixture) {
		r := f.keep(credits(5), permit())
		r.Settle(f.Context(), 5, true)
		r.Settle(f.Context(), 0, true)
		f.sleepUntil(4)
		r.Settle(f.Context(), 0, false)
		f.sleepUntil(20)

		f.want("a settlement in two steps",
			"0s credits: end 5@10 used 0, floor 70, add 5", "3s permits: end 1@10 used 0, floor 70, renew 1", "4s permits: end 1@13 used 0, floor 70")
	})
}

func TestPermit_DelaysAResponseOnlyBriefly(t *testing.T) {
	for name, c := range map[string]struct {
		shares  []Share
		credits int64
		want    time.Duration
	}{
		"a permit":                    {[]Share{permit()}, 5, levelsTimeout},
		"a bucket":                    {[]Share{bucket()}, 9, levelsTimeout},
		"a bucket with no correction": {[]Share{bucket()}, 5, 0},
		"a quota's refund":            {[]Share{permit(), credits(5)}, 3, levelsTimeout},
		"a quota's excess":            {[]Share{permit(), credits(5)}, 9, levelsTimeout},
		"only a quota":                {[]Share{credits(5)}, 9, time.Second},
	} {
		inBubble(t, false, func(f *fixture) {
			f.store.respond(time.Second, nil)
			for i := range c.shares {
				c.shares[i].PeriodEnd = f.start.Add(time.Hour)
			}
			f.keep(c.shares...).Settle(f.Context(), c.credits, false)
			if waited := time.Since(f.start); waited != c.want {
				f.Errorf("%s: with a store that takes a second, Settle waited for %v, want %v", name, waited, c.want)
			}
		})
	}
}

func TestPermit_IsReleasedInBackgroundAfterSlowRenewal(t *testing.T) {
	inBubble(t, false, func(f *fixture) {
		r := f.keep(permit(), credits(5))
		f.store.respond(time.Second, nil)
		f.sleepUntil(3.1)
		f.store.take()

		r.Settle(f.Context(), 3, false)
		f.want("while the renewal is under way")
		f.sleepUntil(20)

		// By now the credits are recorded as usage and may be included in the floor, so they must not be added on top of it.
		calls := f.store.take()
		if len(calls) != 1 || len(calls[0].Totals.Ends) != 2 || calls[0].Totals.Ends[1].Used != 3 || calls[0].Totals.Quotas[1].Used != 0 {
			f.Fatalf("the store got %d more calls, want one that ends both reservations and keeps 3 of the reserved credits as used", len(calls))
		}
	})
}

func TestBucket_IsCorrectedOnceAndNeverRenewed(t *testing.T) {
	inBubble(t, false, func(f *fixture) {
		r := f.keep(bucket())
		f.sleepUntil(30)
		f.want("while the request runs")

		r.Settle(f.Context(), 8, true)
		r.Settle(f.Context(), 0, false)
		f.wantCorrections("a request that cost 8 instead of 5", 3)
	})
}

func TestBucket_IsCorrectedAfterOutageOnlyIfShortRelativeToPeriod(t *testing.T) {
	for _, c := range []struct {
		period, outage time.Duration
		want           int64
	}{
		{time.Minute, 5 * time.Second, -4},
		{time.Minute, 30 * time.Second, 0},
		{time.Hour, 30 * time.Second, 46},
		{time.Hour, 7 * time.Minute, 0},
	} {
		inBubble(t, false, func(f *fixture) {
			share := bucket()
			share.Total.Level.Period = c.period
			charged := f.keep(share)
			f.sleepUntil(30)

			f.store.respond(0, store.ErrDown)
			charged.Settle(f.Context(), 1, false)
			f.tracker.Keep(f.project, []Share{share}, nil, time.Now()).Settle(f.Context(), 50, false)
			time.Sleep(c.outage + time.Millisecond)
			f.store.take()

			f.store.respond(0, nil)
			time.Sleep(5 * time.Second)
			f.wantCorrections("a period of "+c.period.String()+", and an outage of "+c.outage.String(), c.want)
		})
	}
}

func TestPermit_IsReleasedInSameCallAsExtraQuotaCharge(t *testing.T) {
	inBubble(t, false, func(f *fixture) {
		f.keep(credits(5), permit()).Settle(f.Context(), 9, false)
		if calls := f.store.take(); len(calls) != 1 || calls[0].Totals.Quotas[0].Used != 9 || len(calls[0].Totals.Ends) != 2 {
			f.Errorf("the store got %d calls, want one that ends both reservations and adds all 9 credits", len(calls))
		}
	})
}
