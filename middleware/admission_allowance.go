package middleware

import (
	"fmt"
	"strconv"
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

// allowance is the state of a limit per day or month.
type allowance struct {
	limit         usage.Limit
	period        usage.Period
	used, allowed int64 // numbers of requests; allowed is 0 if there is no limit
}

// allowances holds the allowance of the day, and that of the month.
type allowances [2]allowance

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
	return allowances{
		{usage.PerDay, day, spent.Today, limits.RequestsPerDay},
		{usage.PerMonth, usage.Month.At(day.Start()), spent.ThisMonth, limits.RequestsPerMonth},
	}, err
}

func (a *allowance) remaining() int64 { return max(0, a.allowed-a.used) }

// secondsLeft returns the time until the period ends. It's rounded up, so that a client that waits that long
// retries in the next period.
func (a *allowance) secondsLeft(now time.Time) int64 { return max(1, a.period.End().Unix()-now.Unix()) }

// problem returns the refusal, with the status that the project's used_up_status names.
func (a *allowance) problem(now time.Time, status int) *Problem {
	text := fmt.Sprintf("The project has used all %d requests for this %s (UTC).", a.allowed, a.period.Unit)
	if status == fasthttp.StatusPaymentRequired {
		return &Problem{Status: status, Code: CodeQuotaUsedUp, Text: text}
	}
	return &Problem{
		Status: fasthttp.StatusTooManyRequests, Code: CodeForwardLimited, Text: text,
		RetryAfter: a.secondsLeft(now), isUsedUp: true,
	}
}

// tightest returns the allowance with the fewest requests left, or nil if there is no limit. In a tie, it returns
// the month's.
func (all *allowances) tightest() (tightest *allowance) {
	for i := range all {
		a := &all[i]
		if a.allowed > 0 && (tightest == nil || a.remaining() <= tightest.remaining()) {
			tightest = a
		}
	}
	return tightest
}

// usedUp returns the allowance that refuses a request, or nil.
func (all *allowances) usedUp() *allowance {
	if a := all.tightest(); a != nil && a.remaining() == 0 {
		return a
	}
	return nil
}

// reserve takes one request from each allowance.
func (all *allowances) reserve(in *account) {
	if all.tightest() == nil {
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
	tightest := all.tightest()
	if tightest == nil {
		return
	}

	// The IETF's headers list every limit: q is the quota, w the window in seconds, r the remaining requests, and t the
	// seconds until the reset.
	for i := range all {
		if a := &all[i]; a.allowed > 0 {
			window := int64(a.period.End().Sub(a.period.Start()).Seconds())
			addMember(c, "Ratelimit-Policy", string(a.period.Unit), parameter{'q', a.allowed}, parameter{'w', window})
			addMember(c, "Ratelimit", string(a.period.Unit), parameter{'r', a.remaining()}, parameter{'t', a.secondsLeft(r.Time)})
		}
	}

	// The X-Ratelimit headers and the record already show the quota from setQuotaHeaders. Keep it if it's tighter.
	if r.QuotaLimit > 0 && r.QuotaLimit-r.QuotaUsed < tightest.remaining() {
		return
	}

	r.QuotaUsed = tightest.used
	r.QuotaLimit = tightest.allowed
	setHeader(c, "X-Ratelimit-Limit", strconv.FormatInt(tightest.allowed, 10))
	setHeader(c, "X-Ratelimit-Remaining", strconv.FormatInt(tightest.remaining(), 10))
	setHeader(c, "X-Ratelimit-Reset", strconv.FormatInt(tightest.period.End().Unix(), 10))
}

type parameter struct {
	name  byte
	value int64
}

// addMember adds a member like "day";r=5;t=60 to a header that is a list.
func addMember(c *fasthttp.RequestCtx, header, name string, parameters ...parameter) {
	list := append(make([]byte, 0, 128), c.Response.Header.Peek(header)...)
	if len(list) > 0 {
		list = append(list, ", "...)
	}

	list = append(append(append(list, '"'), name...), '"')
	for _, p := range parameters {
		list = strconv.AppendInt(append(list, ';', p.name, '='), p.value, 10)
	}
	setHeader(c, header, string(list))
}
