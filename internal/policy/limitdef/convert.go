package limitdef

import (
	"math"
	"time"
)

// This file compares limits with different periods or units, such as requests_per_day and credits_per_month. Limits are
// identified by their names in the policy.

// Unlimited is the amount allowed when there is no limit.
const Unlimited = math.MaxInt64

// InCredits reports whether a limit counts credits instead of requests.
func InCredits(limit string) bool { return Of(limit).Unit == Credits }

// Costs is the range of route costs in a policy, ignoring free routes. It's zero if every route is free.
type Costs struct{ Lowest, Highest int64 }

// Add extends the range to include a route's cost.
func (c *Costs) Add(cost int64) {
	if cost > 0 && (c.Lowest == 0 || cost < c.Lowest) {
		c.Lowest = cost
	}
	c.Highest = max(c.Highest, cost)
}

// MaxUsage returns the most usage that one limit (given, set to value) allows, expressed in the period and unit of another
// limit (wanted). It converts requests to credits at the highest cost, and credits to requests at the lowest cost. It
// returns Unlimited if the two limits are unrelated.
func (c Costs) MaxUsage(wanted, given string, value int64) int64 {
	to := Of(wanted)
	from := Of(given)
	hasNoCost := to.Unit != from.Unit && c.Highest == 0
	switch {
	case wanted == given:
		return value
	case value == Unlimited, !isConvertible(to), !isConvertible(from), hasNoCost:
		return Unlimited
	case from.Unit != to.Unit && (from.IsBucket() || to.IsBucket()): // route costs give no bound: a full bucket admits a request of any cost
		return Unlimited
	case from.IsBucket():
		return value + int64(float64(value)*float64(to.Period)/float64(from.Period)) // a full bucket plus its refill
	case from.Unit == to.Unit:
	case from.Unit == Credits:
		value /= c.Lowest
	default:
		value = saturatingMul(value, c.Highest)
	}
	return saturatingMul(value, overlapping(to.Period, from.Period))
}

func isConvertible(l Limit) bool { return l.IsForAPI() && l.Period > 0 && !l.OnRoute }

// overlapping takes two window lengths and returns how many windows of the second length can overlap a single window of
// the first. All windows are aligned to midnight. For example, the 10-minute window starting at 00:10 overlaps two
// 15-minute windows.
func overlapping(one, other time.Duration) int64 {
	latestStart := other - greatestCommonDivisor(one, other) // measured from the start of the other window
	return int64((latestStart + one + other - 1) / other)
}

func greatestCommonDivisor(a, b time.Duration) time.Duration {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// saturatingMul multiplies two non-negative numbers. It returns Unlimited on overflow.
func saturatingMul(a, b int64) int64 {
	if a > 0 && b > Unlimited/a {
		return Unlimited
	}
	return a * b
}
