package middleware

import (
	"crypto/sha256"
	"slices"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// This file turns the policy's limits for routes, groups and any period into a charge's list, and their counts into quotas.

// routeLimit is the limit per minute that a request's route has for its project. The zero value means that there is none.
type routeLimit struct {
	prefix    string
	perMinute int64
}

func (l routeLimit) exists() bool { return l.perMinute > 0 }

// id returns the caller that the route is counted as.
func (l routeLimit) id() uuid.UUID {
	hash := sha256.Sum256([]byte("route " + l.prefix)) // no name from callerName begins like this
	return uuid.UUID(hash[:16])
}

// windowLimits describes each policy.Window that applies to a request.
type windowLimits []limit

// windowsOf returns a caller's windows on a route, which may be nil. Service keys have no limit per caller.
func windowsOf(caller *Caller, route *policy.Route) windowLimits {
	if !caller.Policy.HasWindows(route) {
		return nil
	}

	windows := caller.Policy.AppendWindows(make([]policy.Window, 0, policy.MaxWindows), route)
	all := make(windowLimits, 0, len(windows))
	for _, w := range windows {
		if !w.PerCaller() || caller.Kind != auth.ServiceRole {
			all = append(all, describeWindow(w))
		}
	}
	return all
}

// describeWindow puts a window's refusals under the limits per minute, because stored usage can't gain a column.
func describeWindow(w policy.Window) limit {
	l := limit{
		name: w.AuditName(), header: w.HeaderName(), hit: usage.PerMinute, unit: "request",
		listed: ratelimit.Limit{Scope: ratelimit.Shared, ID: w.ScopeID(), Period: w.Period(), Max: w.Limit},
		place:  w.Scope(), isOfGroup: w.IsOfGroup(),
	}
	if w.PerCaller() {
		l.isPerCaller = true
		l.hit = usage.CallerPerMinute
		l.listed.Scope = ratelimit.PerCaller
	}
	return l
}

func (all windowLimits) limitCaller() bool {
	return slices.ContainsFunc(all, func(l limit) bool { return l.isPerCaller })
}

// listLimits returns the list for the request's charge.
func (k *quotaCheck) listLimits() ratelimit.Limits {
	r := k.record
	listsRoute := r.routeLimit.exists() && k.admission.KeepsLimits
	if !listsRoute && len(r.windows) == 0 {
		return ratelimit.Limits{}
	}

	list := make([]ratelimit.Limit, 0, 1+policy.MaxWindows)
	if listsRoute {
		list = append(list, ratelimit.Limit{Scope: ratelimit.AsCaller, ID: r.routeLimit.id(), Period: ratelimit.Length, Max: r.routeLimit.perMinute})
	}
	for i := range r.windows {
		list = append(list, r.windows[i].listed)
	}
	return ratelimit.NewLimits(list...)
}

// splitCharge returns one charge with the limits per caller, and one with all others.
func splitCharge(whole ratelimit.Charge) (own, shared ratelimit.Charge) {
	var ownList, sharedList []ratelimit.Limit
	for _, listed := range whole.Limits.All {
		if listed.Scope == ratelimit.PerCaller {
			ownList = append(ownList, listed)
		} else {
			sharedList = append(sharedList, listed)
		}
	}

	own = ratelimit.Charge{
		Project: whole.Project, Counter: whole.Counter, Limits: ratelimit.NewLimits(ownList...),
		Caller: whole.Caller, CallerLimit: whole.CallerLimit, CallerDayLimit: whole.CallerDayLimit,
	}
	shared = ratelimit.Charge{
		Project: whole.Project, Counter: whole.Counter, Limits: ratelimit.NewLimits(sharedList...),
		Limit: whole.Limit, Totals: whole.Totals,
	}
	return own, shared
}

// noteWindows keeps the windows that a decision has a count for, and returns them.
func (k *quotaCheck) noteWindows(charge *ratelimit.Charge, d *store.Decision) []quota {
	kinds := k.record.windows
	if len(kinds) == 0 {
		return nil
	}

	earlier := len(k.windows)
	k.windows = slices.Grow(k.windows, charge.Limits.Len())
	for i, listed := range charge.Limits.All {
		used := d.Quota.Counts.At(i)
		position := slices.IndexFunc(kinds, func(l limit) bool { return l.listed == listed })
		if used != ratelimit.Unknown && position >= 0 { // the route's minute is listed too, but isn't among the windows
			period := windowUntil(listed.End(d.At), listed.Period, d.At)
			k.windows = append(k.windows, quota{limit: &kinds[position], used: used, allowed: listed.Max, need: 1, window: period})
		}
	}
	return k.windows[earlier:]
}
