package middleware

import (
	"slices"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/records/usage"
)

// This file has the steps of a quotaCheck that compare a request with its project's day and month.

// errUsageUnavailable has no Cause to log, because the meter logs the failure once for all requests.
var errUsageUnavailable = &Problem{
	Status: fasthttp.StatusServiceUnavailable, Code: CodeQuotaUnavailable,
	Text: "The project's quota per day or month is unavailable; the request was not forwarded. Try again.",
}

// checkBalance refuses a request that doesn't fit into its day or month, before the store counts it.
func (k *quotaCheck) checkBalance() error {
	r, meter, limits := k.record, k.account.meter, &k.caller.Policy.Limits
	if meter == nil || r.unbilled {
		return nil
	}

	// On a route that reads no credential, only a fence names a project, and the route's cost has no effect.
	if r.Caller.Kind != "" {
		k.account.price = r.account.price
	}

	all := &k.allowances
	all.setLimits(limits, k.account.price)
	if all.count == 0 {
		return nil
	}

	// Call Unavailable before Balance: it may wait until the stored usage is loaded, which the balance then includes.
	isUnavailable := limits.WhenUsageUnavailable == policy.Refuse && all.canRefuse() && meter.Unavailable() != nil
	balance := meter.Balance(k.account.project, limits.BillingDay)
	if !all.update(&balance, r.Time) {
		return all.refuse(r.Time)
	}
	if isUnavailable {
		all.count = 0 // the balance may be wrong, so the headers don't show it
		return errUsageUnavailable
	}
	return nil
}

// reserve sets the request and its cost aside, if they still fit. Other requests may have taken what was left while
// this one waited for the store. From then on, the record has the request's account.
func (k *quotaCheck) reserve() error {
	r, in, all := k.record, &k.account, &k.allowances
	if in.meter == nil || r.unbilled {
		return nil
	}

	if all.count > 0 {
		fits := func(balance usage.Balance) bool { return all.update(&balance, r.Time) }
		amount := usage.Amount{Requests: 1, Credits: in.price.cost}
		if !in.meter.Reserve(in.project, k.caller.Policy.BillingDay, amount, fits) {
			return all.refuse(r.Time)
		}

		in.reserved = amount
		if in.inStore != nil {
			in.inStore.show(all)
		}
		for i := range all.list() {
			all.quotas[i].used += all.quotas[i].need
		}
	}

	r.account = *in
	return nil
}

// allowances are a request's quotas per day and month, in the order in which they reset.
type allowances struct {
	quotas   [4]quota
	reserved [4]int64 // the part of each quota's usage that is only reserved
	count    int
}

func (all *allowances) list() []quota { return all.quotas[:all.count] }

func (all *allowances) has(kind *limit) bool {
	return slices.ContainsFunc(all.list(), func(q quota) bool { return q.limit == kind })
}

// setLimits lists the allowances that apply to a request. They have no usage yet; see update.
func (all *allowances) setLimits(limits *policy.Limits, price price) {
	add := func(kind *limit, allowed, need int64) {
		if allowed > 0 && (price.isSet || !kind.inCredits) {
			all.quotas[all.count] = quota{limit: kind, allowed: allowed, need: need}
			all.count++
		}
	}

	add(projectDay, limits.RequestsPerDay, 1)
	add(creditsDay, limits.CreditsPerDay, price.cost)
	add(projectMonth, limits.RequestsPerMonth, 1)
	add(creditsMonth, limits.CreditsPerMonth, price.cost)
}

// canRefuse reports whether there is an allowance that the request takes something from.
func (all *allowances) canRefuse() bool {
	return slices.ContainsFunc(all.list(), func(q quota) bool { return q.need > 0 })
}

// update sets the allowances to a balance, and reports whether the request fits into all of them.
func (all *allowances) update(b *usage.Balance, now time.Time) (fits bool) {
	fits = true
	for i := range all.list() {
		q := &all.quotas[i]
		spent := b.ThisMonth
		period := b.Month
		if q.limit == projectDay || q.limit == creditsDay {
			spent = b.Today
			period = usage.Span{Start: b.Day.Start(), End: b.Day.End()}
		}

		q.used = q.partOf(spent)
		all.reserved[i] = q.partOf(b.Reserved)
		q.window = windowUntil(period.End, period.End.Sub(period.Start), now)
		fits = fits && !q.isUsedUp()
	}
	return fits
}

// partOf returns the part of an amount that the limit counts.
func (l *limit) partOf(amount usage.Amount) int64 {
	if l.inCredits {
		return amount.Credits
	}
	return amount.Requests
}

// refuse returns the refusal of a request that doesn't fit after update or setTotals. It takes the reservations
// out of the allowances, because they may well end without a charge: a client must not give up on their account.
func (all *allowances) refuse(now time.Time) *refusal {
	reserved := *tightest(&quota{}, all.list())
	for i := range all.list() {
		all.quotas[i].used -= all.reserved[i]
	}

	if i := slices.IndexFunc(all.list(), func(q quota) bool { return q.isTooSmall() }); i >= 0 {
		return &refusal{by: all.quotas[i]}
	}
	if q := tightest(&quota{}, all.list()); q.isUsedUp() {
		return &refusal{by: *q}
	}

	refused := &refusal{by: reserved, reservedOf: reserved.limit}
	refused.by.limit = reservations
	refused.by.window = pause(time.Second, time.Second, now)
	return refused
}
