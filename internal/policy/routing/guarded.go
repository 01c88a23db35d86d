package routing

import (
	"cmp"
	"slices"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
)

// guardedBy returns the route for a request that belongs to r, but that the API might take for a request of bare, as it
// might take /users.json for /users. The request is admitted, priced and limited by bare, and forwarded by r.
//
// The path may just as well be a resource of its own, and bare may be stricter in one way and weaker in another. So the
// result also admits nobody whom r refuses, skips none of r's checks and costs no less. It can count toward only one
// route's limits, so it keeps r's if those include all of bare's.
func (r *Route) guardedBy(bare *Route) *Route {
	both := *r
	both.Effective = bare.Effective
	both.Given = bare.Given

	both.forwardLike(r)
	both.keepPrice(r, bare)
	if r.access.evadedLimit(&bare.access.terms) == nil {
		both.TakeLimits(&r.Effective)
	}
	both.keepCredentials(r, bare)
	both.keepChecks(r, bare)
	both.keepIPLimits(r, bare)

	var a access
	switch both.Requirement { // a list of projects is slow to index, so reuse the result if possible
	case nil:
		a = accessOf(&both.Effective)
	case bare.Requirement:
		a = *bare.access
	case r.Requirement:
		a = *r.access
	default:
		a = accessBy(both.Requirement)
	}
	a.ips = both.AllowedIPs.Value
	both.access = &a
	return &both
}

// forwardLike copies the fields that say how the other route forwards a request.
func (r *Route) forwardLike(other *Route) {
	r.TakeUpstream(&other.Effective)
	r.Timeout = other.Timeout
	r.BufferBody = other.BufferBody
	r.CORS = other.CORS // preflights are answered before any route is matched, so they can't follow the bare route
}

// keepPrice restores the literal route's price if that is the higher one.
func (r *Route) keepPrice(literal, bare *Route) {
	r.PricedAs = bare
	isCheaper := bare.access.evadedPrice(&literal.access.terms) != nil && literal.Cost >= bare.Cost
	if !isCheaper {
		return
	}

	r.PricedAs = literal
	r.Unbilled = literal.Unbilled
	r.TakeCost(&literal.Effective)
}

// keepCredentials narrows r's auth to the credentials that both routes admit.
func (r *Route) keepCredentials(literal, bare *Route) {
	ignoresCredentials := bare.Auth == configs.ProxyAuthOff && literal.Auth != configs.ProxyAuthOff
	switch {
	case !bare.access.hasOtherCredentials(literal.access) && !ignoresCredentials:
	case literal.access.hasOtherCredentials(bare.access):
		r.Auth = policy.AuthRequirement
		r.Requirement = bothRequirements(literal.access, bare.access)
	default:
		r.Auth = literal.Auth
		r.Requirement = literal.Requirement
		r.AuthFrom = literal.AuthFrom
	}

	// A route that ignores credentials doesn't say where they are, and literal's API may rely on a checked Bearer token.
	if ignoresCredentials || (bare.KeyOnly && literal.access.checksBearer) {
		r.TakeKeys(&literal.Effective)
	}
	if !literal.ForwardsPreflights() && literal.NeedsCredential() {
		r.Preflight = policy.PreflightRefuse
		r.PreflightFrom = literal.PreflightFrom
	}
}

// bothRequirements returns the requirement that admits the callers that a and b both admit. Each must need a credential.
func bothRequirements(a, b *access) *policy.Requirement {
	both := &policy.Requirement{Roles: shared(a.roles, b.roles), Plans: shared(a.plans, b.plans)}
	both.Permissions = slices.Concat(a.permissions, b.permissions)

	listed := a.projects
	if listed == nil {
		listed = b.projects
	}
	if listed != nil {
		both.Projects = []uuid.UUID{} // unlike nil, an empty list admits nobody
	}
	for id := range listed {
		if b.projects == nil || b.projects[id] {
			both.Projects = append(both.Projects, id)
		}
	}
	return both
}

// shared returns the values that both lists admit. A nil list admits all.
func shared[T auth.Kind | string](a, b []T) []T {
	switch {
	case a == nil:
		return b
	case b == nil:
		return a
	}
	return slices.DeleteFunc(slices.Clone(a), func(value T) bool { return !slices.Contains(b, value) })
}

// keepIPLimits applies the lower of the two routes' per-IP limits. A request can be added to only one counter, so r uses
// bare's if bare has a limit. The limit covers every caller that bare's does, even if r now checks credentials.
func (r *Route) keepIPLimits(literal, bare *Route) {
	r.LimitsEveryIP = bare.limitsEveryIP()

	switch limit := literal.IPRequestsPerMinute; {
	case bare.IPRequestsPerMinute.Value == 0:
		r.IPRequestsPerMinute = limit
	case limit.Value > 0:
		r.IPRequestsPerMinute.Value = min(limit.Value, bare.IPRequestsPerMinute.Value)
	}
}

// keepChecks adds the literal route's filters, lock, allowed_ips and max_body to r. A request can be checked
// against only one lock and one list, so r admits nobody if it would need two.
func (r *Route) keepChecks(literal, bare *Route) {
	if missing := literal.FiltersBeyond(bare.Filters.Value); len(missing) > 0 {
		r.Filters.Value = slices.Concat(missing, bare.Filters.Value)
		r.Filters.From = cmp.Or(r.Filters.From, literal.Filters.From)
	}

	if bare.allowsLargerBody(literal) {
		r.MaxBody = literal.MaxBody
	}

	hasConflict := false
	if bare.access.hasOtherIPs(literal.access) {
		r.AllowedIPs = literal.AllowedIPs
		hasConflict = literal.access.hasOtherIPs(bare.access)
	}
	if literal.Lock.Value != "" && literal.access.lock != bare.access.lock {
		r.Lock = literal.Lock
		r.Prefix = literal.Prefix // its wildcards may be part of the lock's name
		r.Line = literal.Line
		hasConflict = hasConflict || bare.Lock.Value != ""
	}

	if hasConflict {
		r.Auth = policy.AuthDeny
		r.AuthFrom = bare.Prefix
		r.Requirement = nil
	}
}
