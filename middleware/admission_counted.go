package middleware

import (
	"cmp"
	"errors"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// This file has the steps of a quotaCheck that count a request in the store.

var onlyCount = lockcore.Command{Op: lockcore.NoOp}

// countForwarded counts a request to the API against all its rate limits and small quotas, normally in one call. If they
// admit it, the store applies the command.
func (k *quotaCheck) countForwarded(charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	// A store that ignores a charge's list has to count the route in place of the caller.
	route := k.record.routeLimit
	routeIsCaller := route.exists() && !k.admission.KeepsLimits

	// With two calls, the user comes first, so that its flood can't use up the bucket or the route for the others.
	var ownErr error
	if limitsCaller := charge.Caller != uuid.Nil; limitsCaller && (routeIsCaller || k.mustProtectBucket(&charge)) {
		var own ratelimit.Charge
		own, charge = splitCharge(charge)
		_, ownErr = k.count(own, onlyCount, callerMinute)
	}
	if _, isRefused := errors.AsType[*refusal](ownErr); isRefused {
		return store.Decision{}, ownErr
	}

	// The bucket applies even if the store has just failed.
	if err := cmp.Or(k.takeToken(), ownErr); err != nil {
		return store.Decision{}, err
	}

	perCaller := callerMinute
	if routeIsCaller {
		perCaller = routeMinute
		charge.Caller = route.id()
		charge.CallerLimit = route.perMinute
	}
	if charge.IsPlain() {
		return k.count(charge, command, perCaller)
	}

	// Redis counts only the project's minute together with a command, so a fence is read by itself.
	d, err := k.count(charge, onlyCount, perCaller)
	if err != nil || command.Op == lockcore.NoOp {
		return d, err
	}
	return k.count(charge.Repeat(), command, callerMinute)
}

// mustProtectBucket reports whether a user has to pass its own limits before it gets a token. That counts it even if it's
// refused later. So it's left out if a window is known to be full, which will refuse the request and return the token.
func (k *quotaCheck) mustProtectBucket(charge *ratelimit.Charge) bool {
	return k.hasBucket() && !k.takeSpareToken() && len(k.knownUsedUp(charge)) == 0
}

// count gives a charge and a command to the store. perCaller is the limit that the charge's CallerLimit stands for.
func (k *quotaCheck) count(charge ratelimit.Charge, command lockcore.Command, perCaller *limit) (store.Decision, error) {
	a := k.admission
	d, err := a.decide(k.request, charge, command)
	switch {
	case err == nil:
	case charge.Totals != nil && !charge.HasWindows(): // the gateway's own balance decides instead
		return d, nil
	default:
		return d, unavailable(err)
	}

	quotas := countedQuotas(&charge, &d, perCaller)
	k.noteDecision(&d, &quotas)
	windows := k.noteWindows(&charge, &d)
	if charge.Counter == ratelimit.Requests {
		k.noteCounts(&charge, &d, quotas[:])
		k.noteCounts(&charge, &d, windows)
	}

	// The metrics show how much of its lock quota a project has used, but only once that is more than half.
	hasLockQuota := charge.Counter == ratelimit.Locks && charge.Limit != ratelimit.Unlimited
	isOverHalf := 2*d.Quota.Used > d.Quota.Limit
	if hasLockQuota && isOverHalf {
		a.QuotaUse.Set(k.caller.Project, k.caller.Policy.Name, float64(d.Quota.Used)/float64(d.Quota.Limit))
	}

	byTotals := k.noteTotals(&d.Quota)
	if d.Quota.Admitted {
		return d, nil
	}

	// Name what lasts longest: a quota that is used up, then a full window, and then reservations.
	byWindow := tightestWindow(quotas.tightest(), windows)
	if byTotals != nil && (k.isUsedUp(byTotals) || !byWindow.isUsedUp()) {
		return d, byTotals
	}
	return d, &refusal{by: *byWindow}
}

// noteCounts remembers the quotas that are used up, and warns about those that the store had no space for.
func (k *quotaCheck) noteCounts(charge *ratelimit.Charge, d *store.Decision, quotas []quota) {
	for i := range quotas {
		switch q := &quotas[i]; {
		case q.isUsedUp():
			k.admission.usedUp.add(k.keyOf(charge, q.limit, q.allowed), q)
		case q.exists() && q.used == 0 && d.Quota.Admitted: // a count would include this request
			k.admission.lifted.note(k.record.log, charge.Project, q, d.At)
		}
	}
}

// noteDecision keeps the tightest quota for finish. It notes the lease in the request's record, and the project's
// number of leases in the metrics.
func (k *quotaCheck) noteDecision(d *store.Decision, quotas *storeQuotas) {
	// An earlier step was for the limits of the user or the address, which win a tie.
	if latest := quotas.tightest(); !k.counted.exists() || latest.requestsLeft() < k.counted.requestsLeft() {
		k.counted = *latest
	}

	k.record.setDecision(*d)
	if d.Lease.Leases > 0 {
		k.admission.Leases.Set(k.caller.Project, k.caller.Policy.Name, float64(d.Lease.Leases))
	}
}

// storeQuotas are the quotas of one charge: the minutes of the project, the route and the caller, and the caller's day.
// They share one entry of the RateLimit header.
type storeQuotas [4]quota

func (all *storeQuotas) tightest() *quota { return tightest(&all[0], all[1:]) }

// countedQuotas returns the quotas in a decision of the store.
func countedQuotas(charge *ratelimit.Charge, d *store.Decision, perCaller *limit) (all storeQuotas) {
	counts := &d.Quota
	minute := windowUntil(counts.Reset, ratelimit.Length, d.At)
	all[0] = quota{limit: projectMinute[charge.Counter], used: counts.Used, allowed: counts.Limit, need: 1, window: minute}
	for i, listed := range charge.Limits.All {
		if used := counts.Counts.At(i); listed.Scope == ratelimit.AsCaller && used != ratelimit.Unknown {
			all[1] = quota{limit: routeMinute, used: used, allowed: listed.Max, need: 1, window: minute}
		}
	}
	all[2] = quota{limit: perCaller, used: counts.CallerUsed, allowed: counts.CallerLimit, need: 1, window: minute}

	if counts.CallerDayLimit != ratelimit.Unlimited {
		// Reset is the end of the current minute, which may be midnight. So take the day from the start of that minute.
		midnight := ratelimit.DayStart(counts.Reset.Add(-ratelimit.Length)).Add(ratelimit.DayLength)
		day := windowUntil(midnight, ratelimit.DayLength, d.At)
		all[3] = quota{limit: callerDay, used: counts.CallerDayUsed, allowed: counts.CallerDayLimit, need: 1, window: day}
	}
	return all
}
