package middleware

import (
	"slices"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/records/usage"
)

// errUsageUnavailable has no Cause to log, because the meter logs the failure once for all requests.
var errUsageUnavailable = &Problem{
	Status: fasthttp.StatusServiceUnavailable, Code: CodeQuotaUnavailable,
	Text: "The project's quota per day or month is unavailable; the request was not forwarded. Try again.",
}

// The limits that are compared with usage.
var (
	projectDay = &limit{
		name: "day", hit: usage.PerDay, code: CodeForwardLimited,
		usedUp: "The project has used all %d requests for this day (UTC).",
	}
	projectMonth = &limit{
		name: "month", hit: usage.PerMonth, code: CodeForwardLimited,
		usedUp: "The project has used all %d requests for this month (UTC).",
	}
	creditsDay = &limit{
		name: "credits-day", hit: usage.CreditsPerDay, code: CodeForwardLimited, inCredits: true,
		usedUp: "The project has %d of its %d credits for this day (UTC) left, but this request costs %d.",
	}
	creditsMonth = &limit{
		name: "credits-month", hit: usage.CreditsPerMonth, code: CodeForwardLimited, inCredits: true,
		usedUp: "The project has %d of its %d credits for this month (UTC) left, but this request costs %d.",
	}
)

// allowances are a request's quotas per day and month, in the order in which they reset.
type allowances [4]quota

// The positions in allowances.
const (
	requestsToday = iota
	creditsToday
	requestsThisMonth
	creditsThisMonth
)

// allowancesOf returns the allowances that apply to a request. They have no usage yet; see update.
func allowancesOf(r *Record, limits *policy.Limits) (all allowances) {
	if r.unbilled {
		return all
	}

	all[requestsToday] = quota{limit: projectDay, allowed: limits.RequestsPerDay}
	all[requestsThisMonth] = quota{limit: projectMonth, allowed: limits.RequestsPerMonth}
	if price := r.account.price; price.isSet {
		all[creditsToday] = quota{limit: creditsDay, allowed: limits.CreditsPerDay, cost: price.cost}
		all[creditsThisMonth] = quota{limit: creditsMonth, allowed: limits.CreditsPerMonth, cost: price.cost}
	}
	return all
}

// exist reports whether there is any allowance.
func (all *allowances) exist() bool {
	return slices.ContainsFunc(all[:], quota.exists)
}

// canRefuse reports whether there is an allowance that the request takes something from.
func (all *allowances) canRefuse() bool {
	return slices.ContainsFunc(all[:], func(q quota) bool { return q.exists() && q.need() > 0 })
}

// update sets the allowances to a balance, and reports whether the request fits into all of them.
func (all *allowances) update(b usage.Balance) (fits bool) {
	day := usage.Span{Start: b.Day.Start(), End: b.Day.End()}
	set := func(q *quota, used int64, period usage.Span) {
		q.used = used
		q.window = period.End.Sub(period.Start)
		q.reset = period.End
	}

	set(&all[requestsToday], b.Today.Requests, day)
	set(&all[creditsToday], b.Today.Credits, day)
	set(&all[requestsThisMonth], b.ThisMonth.Requests, b.Month)
	set(&all[creditsThisMonth], b.ThisMonth.Credits, b.Month)
	return tightest(all[:]...).requestsLeft() > 0
}

// reserve sets the request and its cost aside, and reports whether they still fit. Other requests may have taken what
// was left while this one waited for the store.
func (all *allowances) reserve(in *account, billingDay int) (fits bool) {
	amount := usage.Amount{Requests: 1, Credits: in.price.cost}
	if !in.meter.Reserve(in.project, billingDay, amount, all.update) {
		return false
	}

	in.reserved = amount
	for i := range all {
		if all[i].exists() {
			all[i].used += all[i].need()
		}
	}
	return true
}

// usedUpProblem returns the refusal by an allowance, with the status that the project's used_up_status names.
func usedUpProblem(q quota, now time.Time, status int) *Problem {
	problem := q.problem(now)
	if status == fasthttp.StatusPaymentRequired {
		return &Problem{Status: status, Code: CodeQuotaUsedUp, Text: problem.Text}
	}
	return problem
}

// setHeaders adds the allowances to the headers that setQuotaHeaders has set. The X-Ratelimit headers and the
// record can show only one quota, so they get the one with the fewest requests left.
func (all *allowances) setHeaders(c *fasthttp.RequestCtx, r *Record) {
	if !all.exist() {
		return
	}

	for _, q := range all {
		if q.exists() {
			q.addToLists(c, r.Time)
		}
	}

	// The X-Ratelimit headers and the record already show the quota from setQuotaHeaders. Keep it if it's tighter.
	shown := tightest(all[:]...)
	if r.QuotaLimit > 0 && r.QuotaLimit-r.QuotaUsed < shown.requestsLeft() {
		return
	}
	r.QuotaUsed = shown.used
	r.QuotaLimit = shown.allowed
	shown.setSingleHeaders(c)
}
