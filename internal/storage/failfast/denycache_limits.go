package failfast

import (
	"time"

	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// This file determines the scope and duration of a refusal.

// earliestWindowEnd returns the earliest end time among a decision's rate limit windows. After that time, the
// decision's counts are stale.
func earliestWindowEnd(charge *ratelimit.Charge, d *store.Decision) time.Time {
	first := d.Quota.Reset
	for _, limit := range charge.Limits.All {
		if end := limit.End(d.At); end.Before(first) {
			first = end
		}
	}
	return first
}

// hasFullWindow reports whether a rate limit is among the reasons for a refusal.
func hasFullWindow(charge *ratelimit.Charge, refusal *ratelimit.Result) bool {
	for i, limit := range charge.Limits.All {
		if refusal.Counts.At(i) >= limit.Max {
			return true
		}
	}

	isMinuteFull := refusal.Limit != ratelimit.Unlimited && refusal.Remaining() == 0
	return isMinuteFull || refusal.OverCallerLimit()
}

// isOverCallerLimit reports whether a per-caller limit is among the reasons for a refusal.
func isOverCallerLimit(charge *ratelimit.Charge, refusal *ratelimit.Result) bool {
	for i, limit := range charge.Limits.All {
		if limit.Scope == ratelimit.PerCaller && refusal.Counts.At(i) >= limit.Max {
			return true
		}
	}
	return refusal.OverCallerLimit()
}

// withoutCallerCounts returns the part of a result that applies to all callers.
func withoutCallerCounts(charge *ratelimit.Charge, r *ratelimit.Result) ratelimit.Result {
	counts := make([]int64, charge.Limits.Len())
	for i, limit := range charge.Limits.All {
		counts[i] = r.Counts.At(i)
		if limit.Scope == ratelimit.PerCaller {
			counts[i] = ratelimit.Unknown
		}
	}
	return ratelimit.Result{Admitted: r.Admitted, Limit: r.Limit, Used: r.Used, Reset: r.Reset, Counts: ratelimit.NewCounts(counts...)}
}
