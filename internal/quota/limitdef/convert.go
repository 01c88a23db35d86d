package limitdef

import (
	"math"
	"time"
)

// This file compares limits that have different periods or units, like requests_per_day and credits_per_month.
// It knows a limit by its name in the policy.

// Unlimited is the amount that nothing limits.
const Unlimited = math.MaxInt64

// InCredits reports whether a limit counts credits instead of requests.
func InCredits(limit string) bool { return Of(limit).Unit == Credits }

// Costs is the range of the costs of a policy's routes, without the routes that are free. It's zero if all are.
type Costs struct{ Lowest, Highest int64 }

// Add includes the cost of a route.
func (c *Costs) Add(cost int64) {
	if cost > 0 && (c.Lowest == 0 || cost < c.Lowest) {
		c.Lowest = cost
	}
	c.Highest = max(c.Highest, cost)
}

// Most returns how much of the limit wanted can be used at most, if the limit given has this value. Requests become
// credits at the highest cost, and credits become requests at the lowest. It returns Unlimited if the two limits have
// nothing to do with each other.
func (c Costs) Most(wanted, given string, value int64) int64 {
	to := Of(wanted)
	from := Of(given)
	hasNoCost := to.Unit != from.Unit && c.Highest == 0
	switch {
	case wanted == given:
		return value
	case value == Unlimited, !isConvertible(to), !isConvertible(from), hasNoCost:
		return Unlimited
	case from.Unit != to.Unit && (from.IsBucket() || to.IsBucket()): // a bucket admits a request at any cost, and counts the true one
		return Unlimited
	case from.IsBucket():
		return value + int64(float64(value)*float64(to.Period)/float64(from.Period)) // a full bucket, and its refill
	case from.Unit == to.Unit:
	case from.Unit == Credits:
		value /= c.Lowest
	default:
		value = saturatingMul(value, c.Highest)
	}
	return saturatingMul(value, overlapping(to.Period, from.Period))
}

func isConvertible(l Limit) bool { return l.IsForAPI() && l.Period > 0 && !l.OnRoute }

// overlapping returns how many windows of the other length can overlap one window, if both sorts begin at midnight. For
// example, the 10 minutes from 00:10 overlap two windows of 15 minutes.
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

// saturatingMul multiplies two numbers that aren't negative. A product that is too large becomes Unlimited.
func saturatingMul(a, b int64) int64 {
	if a > 0 && b > Unlimited/a {
		return Unlimited
	}
	return a * b
}
