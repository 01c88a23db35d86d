package middleware

import (
	"fmt"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/limitname"
	"github.com/project-locks/gateway/ratelimit"
)

// longestRetry is the longest Retry-After, in seconds, that a client library should sleep through.
const longestRetry = 60

// refusal is the error of a step whose limit refuses the request. It never leaves its quotaCheck.
type refusal struct {
	by         quota
	reservedOf *limit // the limit whose rest is reserved, if the request is refused for reservations
}

func (r *refusal) Error() string { return "refused by " + r.by.name }

// problemOf returns the response to a refusal.
func (k *quotaCheck) problemOf(refused *refusal) *Problem {
	by := &refused.by
	p := &Problem{Status: fasthttp.StatusTooManyRequests, Code: CodeForwardLimited, Text: k.explain(refused), limit: by.name}

	switch {
	case by.limit == projectMinute[ratelimit.Locks]:
		p.Code = CodeRateLimited
		p.RetryAfter = by.wait
	case k.allowances.has(by.limit) && k.caller.Policy.UsedUpStatus == fasthttp.StatusPaymentRequired:
		p.Status = fasthttp.StatusPaymentRequired
		p.Code = CodeQuotaUsedUp
	case by.isTooSmall(): // waiting wouldn't help
		p.isUsedUp = true
	default:
		// A retry has to pass the other limits too.
		last := k.longestWait(*by)
		if last.limit != by.limit {
			p.Text += " " + k.explain(&refusal{by: last})
		}
		p.RetryAfter = last.wait
		p.isUsedUp = last.wait > longestRetry || last.limit == callerDay || k.allowances.has(last.limit)
	}
	return p
}

// longestWait returns the quota that a retry has to wait for: the one that has refused the request, or another one that
// is known to be used up for longer.
func (k *quotaCheck) longestWait(by quota) quota {
	longest := by
	charge := k.baseCharge()
	for _, q := range k.knownUsedUp(&charge) {
		// The waits of two windows that end together may differ by rounding.
		isPause := by.limit == burst || by.limit == reservations
		canEndLater := isPause || q.reset > by.reset
		if canEndLater && q.wait > longest.wait {
			longest = q
		}
	}

	if k.hasBucket() && by.limit != burst {
		now := time.Now()
		if wait := k.admission.buckets.Wait(k.bucket(), now); wait > time.Duration(longest.wait)*time.Second {
			return k.emptyBucket(wait, now)
		}
	}
	return longest
}

// explain returns the text of a refusal.
func (k *quotaCheck) explain(refused *refusal) string {
	q := &refused.by
	switch {
	case q.limit == reservations:
		return fmt.Sprintf("The project's remaining %ss for %s are reserved for its requests in progress. Try again in a second.",
			refused.reservedOf.unit, refused.reservedOf.period)
	case q.limit == burst:
		return fmt.Sprintf("The project sends too fast: it may send a burst of %s, and then %d a minute, evenly spread.",
			numberOf(q.allowed, q.unit), k.caller.Policy.RequestsPerMinute)
	case q.inCredits:
		return fmt.Sprintf("The project has %d of its %s for %s left, but this request costs %d.",
			q.remaining(), numberOf(q.allowed, q.unit), q.period, q.need)
	}

	who, all, where := "The project", "all", ""
	if q.isPerCaller {
		who = "This user or address"
	}
	if q.limit == addressMinute {
		who = "This IP address"
	}
	if q.allowed == 1 {
		all = "its"
	}
	if place := k.placeOf(q.limit); q.isOfGroup {
		where = " on the routes of the group " + place
	} else if place != "" {
		where = fmt.Sprintf(" on the route %.100s", place)
	}
	return fmt.Sprintf("%s has used %s %s for %s%s.", who, all, numberOf(q.allowed, q.unit), q.periodText(), where)
}

// placeOf returns the route or group that a limit applies to, or "" if it's for all routes.
func (k *quotaCheck) placeOf(l *limit) string {
	if l == routeMinute {
		return k.record.routeLimit.prefix
	}
	return l.place
}

// periodText returns a text like "this hour" or "these 15 minutes".
func (l *limit) periodText() string {
	switch period := l.listed.Period; period { //nolint:exhaustive // a duration isn't an enum
	case 0:
		return l.period
	case time.Second, time.Minute, time.Hour:
		return "this " + limitname.PeriodWords(period)
	case ratelimit.DayLength:
		return callerDay.period
	default:
		return "these " + limitname.PeriodWords(period)
	}
}

// numberOf returns a text like "1 request" or "2 requests".
func numberOf(n int64, unit string) string {
	if n == 1 {
		return "1 " + unit
	}
	return fmt.Sprintf("%d %ss", n, unit)
}
