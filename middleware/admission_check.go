package middleware

import (
	"errors"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/ipcounts"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// quotaCheck takes one request through its limits. Each step notes the quotas that it has seen, and may return a
// *refusal. Only the last step, finish, tells anyone: it writes the headers, the record, the metrics and the usage.
type quotaCheck struct {
	admission *Admission
	request   *fasthttp.RequestCtx
	record    *Record
	caller    *Caller

	counted quota // the tightest of the storeQuotas, and that of the address

	// These fields are only for requests to the API.
	windows      []quota // those of the record's windows that the store has reported
	account      account
	allowances   allowances
	hasToken     bool           // true if the request has taken a token from its project's bucket
	addressCount ipcounts.Count // the count of the address, if it includes this request
	isUncounted  bool           // true if the store has failed to count the request, and the policy lets it pass
}

// Count counts the request against one of the caller's quotas and, if it is admitted, applies the
// command. Both happen in one store transaction. Every error is a *Problem.
func (a *Admission) Count(c *fasthttp.RequestCtx, caller *Caller, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	check := quotaCheck{admission: a, request: c, record: RecordOf(c), caller: caller}
	d, err := check.count(charge, command, callerMinute)
	return d, check.finish(err)
}

// reportUncounted shows a further decision about a request that is already counted, in its headers and its record.
func (a *Admission) reportUncounted(c *fasthttp.RequestCtx, caller *Caller, charge ratelimit.Charge, d store.Decision) {
	check := quotaCheck{admission: a, request: c, record: RecordOf(c), caller: caller}
	quotas := countedQuotas(&charge, &d, callerMinute)
	check.noteDecision(&d, &quotas)
	check.show(nil)
}

// forward runs the steps for a request to the API. count is the step that asks the store.
//
// An admitted request is only reserved. It becomes usage when it's sent, and its cost when the response begins.
func (k *quotaCheck) forward(count func() error) error {
	k.account = k.admission.accountOf(k.request, k.caller)

	// If both refuse the request, the client has to wait for the day or month, and not only for its address's minute.
	err := k.countAddress()
	if byBalance := k.checkBalance(); err == nil || k.isUsedUp(byBalance) {
		err = byBalance
	}

	if err == nil {
		err = count()
	}
	if err == nil {
		err = k.reserve()
	}
	if err != nil {
		k.returnAddress()
		k.account.settle(0)
	} else if k.isUncounted {
		k.admission.Uncounted.Add(1)
	}
	return k.finish(err)
}

// isUsedUp reports whether err is a refusal by one of the project's quotas per day or month.
func (k *quotaCheck) isUsedUp(err error) bool {
	refused, isRefused := errors.AsType[*refusal](err)
	return isRefused && k.allowances.has(refused.by.limit)
}

// finish reports the result of the steps, and returns the error for the client.
func (k *quotaCheck) finish(err error) error {
	refused, isRefused := errors.AsType[*refusal](err)
	if !isRefused {
		k.show(nil)
		return err
	}

	k.returnToken()
	k.show(&refused.by)
	k.countRefusal(refused.by.limit)
	return k.problemOf(refused)
}

// show puts the quotas into the headers and the record. Where only one fits, that is the one that has refused the
// request, or else the tightest. A request without limits gets no headers.
func (k *quotaCheck) show(refusedBy *quota) {
	first, shown := &k.counted, refusedBy
	switch {
	case refusedBy == nil:
		shown = tightestWindow(tightest(first, k.allowances.list()), k.windows)
	case !k.allowances.has(refusedBy.limit) && !refusedBy.isWindow(): // those are listed anyway
		first = refusedBy
	}
	if !shown.exists() {
		return
	}

	setQuotaHeaders(&k.request.Response.Header, shown, k.resetOf(shown), first, k.windows, k.allowances.list())
	if !k.record.freePoll {
		k.record.QuotaUsed = shown.used
		k.record.QuotaLimit = shown.allowed
	}
}

// countRefusal adds a refusal to the metrics, and to the usage of a request to the API. The usage of a lock request is
// added when it ends; see Record.addUsage.
func (k *quotaCheck) countRefusal(by *limit) {
	switch {
	case by == reservations, by == addressMinute:
		return
	case by.isPerCaller:
		k.admission.CallerRefusals.Add(1)
	default:
		k.admission.Refusals.Count(k.caller.Project, k.caller.Policy.Name)
	}

	if k.account.meter != nil {
		k.account.addRefusal(k.record, by.hit)
	}
}
