package middleware

import (
	"cmp"
	"crypto/sha256"
	"errors"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// This file has the steps of a quotaCheck that count a request in the store.
//
// A route with a limit is counted as one more caller of its project, so the stores need no rule for it. A store counts
// only one caller in each call, so a user or address with limits of its own then needs a second call.

// routeLimit is the limit that a request's route has for its project. The zero value means that there is none.
type routeLimit struct {
	prefix    string
	perMinute int64
}

var onlyCount = lockcore.Command{Op: lockcore.NoOp}

// countForwarded counts a request to the API against the limits of its sender, its project's bucket, and the minute of
// its route and its project. If they admit it, the store applies the command.
func (k *quotaCheck) countForwarded(charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	hasRouteLimit := k.record.routeLimit.perMinute > 0

	// The user comes first, so that its flood can't use up the bucket or the route for the project's other users.
	userComesFirst := charge.LimitsCaller() && hasRouteLimit
	if charge.LimitsCaller() && !hasRouteLimit && k.hasBucket() {
		userComesFirst = !k.takeSpareToken()
	}

	var ownErr error
	if userComesFirst {
		own := charge
		own.Limit = ratelimit.Unlimited
		_, ownErr = k.count(own, onlyCount, callerMinute)
		charge = k.projectCharge()
	}
	if _, isRefused := errors.AsType[*refusal](ownErr); isRefused {
		return store.Decision{}, ownErr
	}

	// The bucket applies even if the store has just failed.
	if err := cmp.Or(k.takeToken(), ownErr); err != nil {
		return store.Decision{}, err
	}
	if !hasRouteLimit {
		return k.count(charge, command, callerMinute)
	}

	d, err := k.count(k.routeCharge(), onlyCount, routeMinute)
	if err != nil || command.Op == lockcore.NoOp {
		return d, err
	}

	// Redis counts no caller together with a command, so a fence is read by itself.
	return k.count(charge.Repeat(), command, callerMinute)
}

// projectCharge returns the charge that counts a request to the API only against the minute of its project.
func (k *quotaCheck) projectCharge() ratelimit.Charge {
	return ratelimit.Charge{Project: k.caller.Project, Counter: ratelimit.Requests, Limit: k.caller.Policy.RequestsPerMinute}
}

// routeCharge returns the charge that counts a request against the minute of its project and that of its route.
func (k *quotaCheck) routeCharge() ratelimit.Charge {
	hash := sha256.Sum256([]byte("route " + k.record.routeLimit.prefix)) // no name from callerName begins like this

	charge := k.projectCharge()
	charge.Caller = uuid.UUID(hash[:16])
	charge.CallerLimit = k.record.routeLimit.perMinute
	return charge
}

// count gives a charge and a command to the store. perCaller is the limit that the charge's CallerLimit stands for.
func (k *quotaCheck) count(charge ratelimit.Charge, command lockcore.Command, perCaller *limit) (store.Decision, error) {
	a := k.admission
	d, err := a.decide(k.request, charge, command)
	if err != nil {
		return d, unavailable(err)
	}

	quotas := countedQuotas(charge, &d, perCaller)
	k.noteDecision(&d, &quotas)
	if charge.Counter == ratelimit.Requests {
		a.usedUp.note(charge, &quotas)
	}

	// The metrics show how much of its lock quota a project has used, but only once that is more than half.
	hasLockQuota := charge.Counter == ratelimit.Locks && charge.Limit != ratelimit.Unlimited
	isOverHalf := 2*d.Quota.Used > d.Quota.Limit
	if hasLockQuota && isOverHalf {
		a.QuotaUse.Set(k.caller.Project, k.caller.Policy.Name, float64(d.Quota.Used)/float64(d.Quota.Limit))
	}

	switch {
	case !d.Quota.Admitted:
		return d, &refusal{by: *quotas.tightest()}
	case perCaller == routeMinute:
		a.lifted.noteRoute(k.record.log, k.caller.Project, d.Quota, d.At)
	default:
		a.lifted.note(k.record.log, k.caller.Project, d.Quota, d.At)
	}
	return d, nil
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

// storeQuotas are the quotas of one charge: the project's minute, the caller's minute, and the caller's day.
type storeQuotas [3]quota

func (all *storeQuotas) tightest() *quota { return tightest(&all[0], all[1:]) }

// countedQuotas returns the quotas in a decision of the store.
func countedQuotas(charge ratelimit.Charge, d *store.Decision, perCaller *limit) (all storeQuotas) {
	counts := &d.Quota
	minute := windowUntil(counts.Reset, ratelimit.Length, d.At)
	all[0] = quota{limit: projectMinute[charge.Counter], used: counts.Used, allowed: counts.Limit, need: 1, window: minute}
	all[1] = quota{limit: perCaller, used: counts.CallerUsed, allowed: counts.CallerLimit, need: 1, window: minute}

	if counts.CallerDayLimit != ratelimit.Unlimited {
		// Reset is the end of the current minute, which may be midnight. So take the day from the start of that minute.
		midnight := ratelimit.DayStart(counts.Reset.Add(-ratelimit.Length)).Add(ratelimit.DayLength)
		day := windowUntil(midnight, ratelimit.DayLength, d.At)
		all[2] = quota{limit: callerDay, used: counts.CallerDayUsed, allowed: counts.CallerDayLimit, need: 1, window: day}
	}
	return all
}
