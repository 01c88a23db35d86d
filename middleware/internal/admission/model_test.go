package admission

import (
	"context"
	"maps"
	"math"
	"sync"
	"time"

	"github.com/project-locks/gateway/internal/quota/creditbucket"
	"github.com/project-locks/gateway/internal/quota/ratestore"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// totalsStore adds a model of Redis's totals to a clockStore, because Redis can't follow a fake clock. Several requests and
// gateways may use it concurrently.
type totalsStore struct {
	*clockStore
	admissionTakes, refusalTakes time.Duration // latency of a reply that admits or refuses a request

	mu     sync.Mutex
	totals map[ratelimit.Total]*modelTotal
}

// modelTotal is a quota, a number of permits or a token bucket.
type modelTotal struct {
	used     int64
	reserved map[int64]int64 // by expiry

	bucket  creditbucket.Limit // zero for a quota or permits
	lacking float64
	at      time.Time
}

// keepModelTotals makes the gateway use a new totalsStore.
func (g *LimitedGateway) keepModelTotals() *totalsStore {
	s := &totalsStore{clockStore: g.Counts, totals: map[ratelimit.Total]*modelTotal{}}
	g.keepTotalsIn(s)
	return s
}

func (s *totalsStore) Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	d, err := s.decide(ctx, charge, command)
	if d.Quota.Admitted {
		time.Sleep(s.admissionTakes)
	} else {
		time.Sleep(s.refusalTakes)
	}
	return d, err
}

func (s *totalsStore) decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if charge.Totals == nil {
		return s.clockStore.Decide(ctx, charge, command)
	}

	shares := charge.Totals.Quotas
	for _, end := range charge.Totals.Ends {
		s.total(shares[end.Position]).end(end)
	}

	fits := true
	for _, share := range shares {
		total := s.total(share)
		total.used += max(0, share.Floor-total.taken()) + share.Used
		total.add(share.Renewed)
		fits = fits && (charge.Totals.Settles || total.fits(share))
	}

	count := s.clockStore.Decide
	if !fits {
		count = s.refuse
	}
	d, err := count(ctx, charge, command)

	var taken, reserved []int64
	for _, share := range shares {
		total := s.total(share)
		if d.Quota.Admitted {
			total.add(share.Amount)
		}

		whole, part := total.report()
		taken = append(taken, whole)
		reserved = append(reserved, part)
	}
	d.Quota.Taken = ratelimit.NewCounts(taken...)
	d.Quota.Reserved = ratelimit.NewCounts(reserved...)
	return d, err
}

// refuse returns a refusal with the current counts of the charge's windows, without changing them.
func (s *totalsStore) refuse(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	scratch := *s.clockStore
	scratch.callers = maps.Clone(s.callers)
	scratch.days = maps.Clone(s.days)
	scratch.listed = maps.Clone(s.listed)

	d, err := scratch.Decide(ctx, charge, command)
	if result := &d.Quota; result.Admitted {
		result.Admitted = false
		for _, used := range []*int64{&result.Used, &result.CallerUsed, &result.CallerDayUsed} {
			*used = max(0, *used-1)
		}

		counts := make([]int64, result.Counts.Len())
		for i := range counts {
			counts[i] = result.Counts.At(i) - 1
		}
		result.Counts = ratelimit.NewCounts(counts...)
	}
	return d, err
}

// total returns the model for share, after expiring its reservations and refilling its bucket.
func (s *totalsStore) total(share ratelimit.Total) *modelTotal {
	key := ratelimit.Total{Name: share.Name, Start: share.Start.UTC(), Level: share.Level}
	total := s.totals[key]
	if total == nil {
		total = &modelTotal{reserved: map[int64]int64{}, bucket: creditbucket.Limit{Size: share.Level.Max, Period: share.Level.Period}}
		s.totals[key] = total
	}

	now := time.Now()
	maps.DeleteFunc(total.reserved, func(until, _ int64) bool { return until <= now.Unix() })
	if total.isBucket() {
		total.lacking = total.bucket.Refill(total.lacking, now.Sub(total.at))
		total.at = now
	}
	return total
}

func (t *modelTotal) isBucket() bool { return t.bucket.Period > 0 }

func (t *modelTotal) taken() int64 {
	sum := t.used
	for _, amount := range t.reserved {
		sum += amount
	}
	return sum
}

func (t *modelTotal) fits(share ratelimit.Total) bool {
	if t.isBucket() {
		return t.bucket.Fits(t.lacking, share.Amount)
	}
	return t.taken()+share.Amount <= share.Max
}

func (t *modelTotal) add(amount int64) {
	if t.isBucket() {
		t.lacking = t.bucket.Add(t.lacking, amount)
		return
	}
	t.reserved[ratestore.ReservedUntil(time.Now())] += amount
}

func (t *modelTotal) end(e ratelimit.End) {
	if t.isBucket() {
		t.add(e.Used - e.Amount)
		return
	}

	found := min(e.Amount, t.reserved[e.Until])
	t.reserved[e.Until] -= found
	t.used += min(e.Used, found)
}

// report returns the total's values for Result.Taken and Result.Reserved. For a bucket, they're whole credits and millionths.
func (t *modelTotal) report() (taken, reserved int64) {
	if t.isBucket() {
		whole, fraction := math.Modf(t.lacking)
		return int64(whole), int64(math.Ceil(fraction * 1e6))
	}
	return t.taken(), t.taken() - t.used
}
