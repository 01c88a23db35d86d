package routing

import (
	"cmp"
	"math"
	"net/http"
	"strings"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy/limitdef"
)

// terms holds the costs, limits and other checks that apply to a route's requests. A client must not be able to evade
// them by reaching the same paths through another route.
type terms struct {
	unbilled   bool   // true if the route has billable: false
	bills      bool   // true if requests count towards their project's daily and monthly usage
	cost       int64  // credits per request
	costHeader string // lowercase response header in which the API can report a higher cost
	costField  string // response body field in which the API can report a higher cost

	counters []string // the routes whose rate limits its requests count toward; see policy.Route.Counters
	groups   []string // the route's limit_groups that have a limit

	keyOnly      bool // true if the route checks an API key but forwards the Authorization header unchecked
	checksBearer bool // true if the API can rely on the gateway to have checked a Bearer token

	perAddress int64 // ip_requests_per_minute; MaxInt64 if unlimited, 0 if the route admits no unauthenticated requests
	isLogin    bool  // true for a login-style route: a POST pattern with "auth: off" whose own per-IP limit counts all callers

	filters []string // filters that requests must pass
	lock    string   // the lock that callers must hold; see Route.lockByPosition
}

func termsOf(r *Route, admitsUnauthenticated bool) terms {
	t := terms{unbilled: r.Unbilled, filters: r.Filters.Value, lock: r.lockByPosition()}
	limit := r.IPRequestsPerMinute
	if admitsUnauthenticated {
		t.perAddress = cmp.Or(limit.Value, math.MaxInt64)
	}

	if r.Auth == configs.ProxyAuthOff { // requests aren't attributed to a project
		t.isLogin = r.key.Method == http.MethodPost && limit.Value > 0 && limit.From == r.Prefix
		return t
	}

	t.keyOnly = r.KeyOnly
	t.checksBearer = !r.KeyOnly
	t.bills = !r.Unbilled
	t.cost = r.Cost
	t.costHeader = strings.ToLower(r.CostHeader)
	t.costField = r.CostField

	t.counters = r.Counters()
	for _, group := range r.LimitGroups {
		if r.IsLimitedAs(group) {
			t.groups = append(t.groups, group)
		}
	}
	return t
}

// term describes one way in which two routes' costs, limits or checks can differ. It holds the policy field and the
// phrases that a warning uses for the weaker and the stricter route.
type term struct{ field, ofWeaker, ofStricter string }

var (
	filterTerm     = &term{"filters", "lacks one of those filters", "has filters"}
	lockTerm       = &term{"lock", "requires no lock or a different one", "requires a lock"}
	billTerm       = &term{"billable", "has billable: false", "is billable"}
	costTerm       = &term{"cost", "costs less", "costs more"}
	costHeaderTerm = &term{"cost_header", "lacks that cost_header", "has a cost_header"}
	costFieldTerm  = &term{"cost_field", "lacks that cost_field", "has a cost_field"}
	limitTerm      = &term{limitdef.RequestsPerMinute, "doesn't count towards that limit", "has a rate limit"}
	groupTerm      = &term{"limit_groups", "lacks one of those limit_groups", "has limit_groups"}
	keyOnlyTerm    = &term{"key_only", "forwards Authorization unread", "checks Authorization"}
	addressTerm    = &term{limitdef.IPPerMinute, "allows an IP address more requests", "has a lower limit per IP address"}
	loginTerm      = &term{limitdef.IPPerMinute, "doesn't count callers with a credential by IP address", "counts all callers by IP address"}
)

// evaded returns the first of the other route's terms that a client could evade by using t's route instead, or nil.
func (t *terms) evaded(other *terms) *term {
	switch {
	case !containsAll(t.filters, other.filters):
		return filterTerm
	case other.lock != "" && t.lock != other.lock:
		return lockTerm
	case t.evadedPrice(other) != nil:
		return t.evadedPrice(other)
	case t.evadedLimit(other) != nil:
		return t.evadedLimit(other)
	case t.keyOnly && other.checksBearer:
		return keyOnlyTerm
	case other.perAddress > 0 && t.perAddress > other.perAddress:
		return addressTerm
	case other.isLogin && (t.keyOnly || t.checksBearer):
		return loginTerm
	}
	return nil
}

// evadedPrice is like evaded but considers only what a request is billed.
func (t *terms) evadedPrice(other *terms) *term {
	switch {
	case t.unbilled && other.bills:
		return billTerm
	case t.cost < other.cost:
		return costTerm
	case other.costHeader != "" && t.costHeader != other.costHeader:
		return costHeaderTerm
	case other.costField != "" && t.costField != other.costField:
		return costFieldTerm
	}
	return nil
}

// evadedLimit is like evaded but considers only the limits of routes and groups.
func (t *terms) evadedLimit(other *terms) *term {
	switch {
	case !containsAll(t.counters, other.counters):
		return limitTerm
	case !containsAll(t.groups, other.groups):
		return groupTerm
	}
	return nil
}
