package middleware

import (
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
)

// allowances are a project's quotas per day and month, in the order in which they reset.
type allowances [2]quota

// allowancesOf returns the last known allowances. It also returns an error if usage is unavailable and the policy
// says to refuse requests in that case.
func allowancesOf(of account, limits *policy.Limits) (all allowances, err error) {
	if limits.RequestsPerDay == 0 && limits.RequestsPerMonth == 0 {
		return all, nil
	}

	// Call meter.Unavailable before meter.Spent: it may wait until the stored usage is loaded, which Spent then includes.
	if limits.WhenUsageUnavailable == policy.Refuse && of.meter.Unavailable() != nil {
		err = errUsageUnavailable
	}

	spent, day := of.meter.Spent(of.project)
	month := usage.Month.At(day.Start())
	return allowances{
		{limit: projectDay, used: spent.Today, allowed: limits.RequestsPerDay, window: 24 * time.Hour, reset: day.End()},
		{limit: projectMonth, used: spent.ThisMonth, allowed: limits.RequestsPerMonth, window: month.End().Sub(month.Start()), reset: month.End()},
	}, err
}

// usedUp returns the quota that refuses a request, if there is one.
func (all *allowances) usedUp() (q quota, isUsedUp bool) {
	q = tightest(all[:]...)
	return q, q.exists() && q.remaining() == 0
}

// usedUpProblem returns the refusal by an allowance, with the status that the project's used_up_status names.
func usedUpProblem(q quota, now time.Time, status int) *Problem {
	problem := q.problem(now)
	if status == fasthttp.StatusPaymentRequired {
		return &Problem{Status: status, Code: CodeQuotaUsedUp, Text: problem.Text}
	}
	return problem
}

// reserve takes one request from each allowance.
func (all *allowances) reserve(in *account) {
	if !tightest(all[:]...).exists() {
		return
	}
	in.meter.Reserve(in.project)
	in.reserved = true
	for i := range all {
		all[i].used++
	}
}

// setHeaders adds the allowances to the headers that setQuotaHeaders has set. The X-Ratelimit headers and the
// record can show only one quota, so they get the one with the fewest requests left.
func (all *allowances) setHeaders(c *fasthttp.RequestCtx, r *Record) {
	shown := tightest(all[:]...)
	if !shown.exists() {
		return
	}

	for _, q := range all {
		if q.exists() {
			q.addToLists(c, r.Time)
		}
	}

	// The X-Ratelimit headers and the record already show the quota from setQuotaHeaders. Keep it if it's tighter.
	if r.QuotaLimit > 0 && r.QuotaLimit-r.QuotaUsed < shown.remaining() {
		return
	}
	r.QuotaUsed = shown.used
	r.QuotaLimit = shown.allowed
	shown.setSingleHeaders(c)
}
