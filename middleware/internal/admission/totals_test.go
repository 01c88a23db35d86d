package admission

import (
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/ratelimit"
)

// fakeTotals stands in for Redis's totals. The real logic is tested in package redisstore.
type fakeTotals struct {
	taken, reserved int64             // amounts of each quota that other gateways have taken and reserved
	asked, settled  []ratelimit.Total // totals received for admissions, and for renewals or settlements
}

// decide applies the totals to a result that the windows have already admitted or refused.
func (f *fakeTotals) decide(totals *ratelimit.Totals, result *ratelimit.Result) {
	if totals.Settles {
		total := totals.Quotas[0]
		for _, end := range totals.Ends {
			total.Used += end.Used
		}
		f.settled = append(f.settled, total)
		return
	}

	f.asked = append(f.asked, totals.Quotas...)
	total := totals.Quotas[0]
	result.Admitted = result.Admitted && f.taken+total.Amount <= total.Max
	if !result.Admitted {
		total.Amount = 0
	}
	result.Taken = ratelimit.NewCounts(f.taken + total.Amount)
	result.Reserved = ratelimit.NewCounts(f.reserved + total.Amount)
}

var costs5 = call{sender: "service", path: "/a"}

// withTotals runs a test with a store that keeps the totals of one small quota.
func withTotals(t *testing.T, limits string, test func(*testing.T, *LimitedGateway, *fakeTotals)) {
	policy := "default: {used_up_status: 402, when_store_unavailable: refuse, " + limits + "}\n" +
		"routes: {/a: {auth: required, cost: 5}, /cheap: {auth: required, cost: 4}, /free: {auth: required, cost: 0}}"
	InBubble(t, policy, func(t *testing.T, g *LimitedGateway) {
		g.keepTotalsIn(g.Counts)
		g.Counts.totals = &fakeTotals{}
		test(t, g, g.Counts.totals)
	})
}

func (f *fakeTotals) wantUsed(t *testing.T, want ...int64) {
	t.Helper()
	var used []int64
	for _, total := range f.settled {
		used = append(used, total.Used)
	}
	if !slices.Equal(used, want) {
		t.Errorf("the requests were settled with %v, want %v", used, want)
	}
}

func TestTotals_ReservationsDoNotCountAsUsedUp(t *testing.T) {
	for field, left := range map[string]string{"requests_per_day": "6", "credits_per_month": "2"} {
		t.Run(field, func(t *testing.T) {
			withTotals(t, field+": 20", func(t *testing.T, g *LimitedGateway, others *fakeTotals) {
				others.taken = 13
				g.send(costs5).want(t, http.StatusOK, "X-RateLimit-Remaining", left)

				others.taken = 20
				others.reserved = 5
				g.send(costs5).want(t, http.StatusTooManyRequests, "Retry-After", "1", "X-Should-Retry", "")

				others.reserved = 0
				g.send(costs5).want(t, http.StatusPaymentRequired, "X-RateLimit-Remaining", "0")
				if hits := g.hits(); len(hits) != 1 || hits[field] != 1 || len(others.settled) != 1 {
					t.Errorf("usage has the refusals %v, and %d requests were settled; want one of each", hits, len(others.settled))
				}
			})
		})
	}
}

func TestTotals_RefusalNamesTheLongestLastingLimit(t *testing.T) {
	withTotals(t, "requests_per_day: 20, requests_per_hour: 1", func(t *testing.T, g *LimitedGateway, others *fakeTotals) {
		g.send(costs5)
		others.taken = 20
		for reserved, want := range []string{"requests_per_day", "requests_per_hour"} {
			others.reserved = int64(reserved)
			if got := g.send(costs5).event.Limit; got != want {
				t.Errorf("with the hourly and daily limits both reached and %d reserved, the refusal names %s, want %s", reserved, got, want)
			}
		}
	})
}

func TestTotals_OnlySmallQuotasNeedStoreCalls(t *testing.T) {
	withTotals(t, "requests_per_day: 100001, credits_per_month: 500000", func(t *testing.T, g *LimitedGateway, _ *fakeTotals) {
		for path, want := range map[string]int{"/a": 1, "/cheap": 0, "/free": 0} {
			calls := 0
			g.Counts.OnCall = func() { calls++ }
			g.send(call{sender: "service", path: path}).want(t, http.StatusOK)
			if calls != want {
				t.Errorf("%s made %d calls to the store, want %d", path, calls, want)
			}
		}
	})
}

func TestTotals_ResponseWaitsForSettlementOnlyNearTheLimit(t *testing.T) {
	withTotals(t, "credits_per_day: 1000", func(t *testing.T, g *LimitedGateway, others *fakeTotals) {
		for _, c := range []struct{ left, settled int64 }{{101, 0}, {100, 1}} {
			others.taken = 1000 - 5*c.left
			g.send(costs5).want(t, http.StatusOK)
			if got := int64(len(others.settled)); got != c.settled {
				t.Errorf("with %d such requests left, the response waited for %d settlements, want %d", c.left, got, c.settled)
			}
		}
	})
}

func TestTotals_AreRenewedWithTheCurrentFloorUntilTheRequestEnds(t *testing.T) {
	withTotals(t, "credits_per_day: 20", func(t *testing.T, g *LimitedGateway, totals *fakeTotals) {
		g.send(call{sender: "service", path: "/a", isSlow: true})
		g.send(call{sender: "service", path: "/cheap"})
		time.Sleep(5 * time.Second)
		synctest.Wait()
		if renewal := totals.settled[1]; renewal.Renewed != 5 || renewal.Floor != 4 {
			t.Errorf("with 5 credits reserved, and 4 used since, the renewal is %+v; want both numbers in it", renewal)
		}

		g.sleep(0)
		calls := len(totals.settled)
		time.Sleep(10 * time.Second)
		synctest.Wait()
		if later := totals.settled[calls:]; len(later) > 0 {
			t.Errorf("after the request ended, the store received %+v, want nothing", later)
		}
	})
}

func TestTotals_FloorIncludesOnlySettledUsage(t *testing.T) {
	withTotals(t, "credits_per_day: 20", func(t *testing.T, g *LimitedGateway, totals *fakeTotals) {
		g.Counts.OnCall = func() {
			if balance := g.meter.Balance(uuid.Max, 1); balance.Today.Credits != balance.Reserved.Credits {
				t.Error("the meter recorded the cost before it was settled, so another request's floor could count it twice")
			}
		}
		g.send(costs5)
		g.Counts.OnCall = nil

		g.send(call{sender: "service", path: "/a", isSlow: true})
		g.send(costs5)
		if floor := totals.asked[2].Floor; floor != 5 {
			t.Errorf("with 5 credits used and 5 reserved, the floor is %d, want 5", floor)
		}

		g.sleep(time.Second) // the slow response is free
		totals.wantUsed(t, 5, 5, 0)
	})
}

func TestTotals_UnsentRequestGivesItsReservationBack(t *testing.T) {
	withTotals(t, "requests_per_day: 20", func(t *testing.T, g *LimitedGateway, totals *fakeTotals) {
		fenced := call{sender: "service", path: "/a", isFenced: true}
		g.send(fenced).want(t, http.StatusOK)
		g.send(call{sender: "service", path: "/a", isUnsent: true})

		g.Counts.FencingToken++
		g.send(fenced).want(t, http.StatusPreconditionFailed)
		totals.wantUsed(t, 1, 0, 0)
	})
}

func TestTotals_FallBackToLocalBalanceWhenUnavailable(t *testing.T) {
	for name, isDown := range map[string]bool{"the store fails": true, "the store ignores them": false} {
		t.Run(name, func(t *testing.T) {
			withTotals(t, "requests_per_day: 3", func(t *testing.T, g *LimitedGateway, _ *fakeTotals) {
				calls := 0
				g.Counts.OnCall = func() { calls++ }
				g.Counts.isDown = isDown
				g.Counts.totals = nil
				if got := g.admitted(5, costs5); got != 3 || calls != 3 {
					t.Errorf("%d of 5 requests were admitted with %d calls, want the quota's 3, and nothing settled", got, calls)
				}
			})
		})
	}
}
