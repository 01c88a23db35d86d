package routing

import (
	"strings"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/limitname"
)

// terms says what a route's requests cost their project, which limits count them, and what else is checked. A route must
// not lead to the paths of another on better terms.
type terms struct {
	unbilled   bool   // true if the route has billable: false
	bills      bool   // true if requests count towards their project's daily and monthly usage
	cost       int64  // credits of a request
	costHeader string // the header in which the API can name a higher cost, in lower case
	limited    string // the route's prefix if it has a limit per minute, since each route has a count of its own

	keyOnly      bool // true if the route reads a key, but forwards Authorization unread
	checksBearer bool // true if the API can rely on the gateway to have checked a Bearer token
}

func termsOf(r *policy.Route) terms {
	t := terms{unbilled: r.Unbilled}
	if r.Auth == configs.ProxyAuthOff { // its requests belong to no project
		return t
	}

	t.keyOnly = r.KeyOnly
	t.checksBearer = !r.KeyOnly
	t.bills = !r.Unbilled
	t.cost = r.Cost
	t.costHeader = strings.ToLower(r.CostHeader)
	if r.IsLimited() {
		t.limited = r.Prefix
	}
	return t
}

// term has the words for a warning about two routes whose terms differ.
type term struct{ field, ofWeaker, ofStricter string }

var (
	billTerm       = &term{"billable", "has billable: false", "is billable"}
	costTerm       = &term{"cost", "costs less", "costs more"}
	costHeaderTerm = &term{"cost_header", "lacks that cost_header", "has a cost_header"}
	limitTerm      = &term{limitname.RequestsPerMinute, "doesn't count towards that limit", "has a limit per minute"}
	keyOnlyTerm    = &term{"key_only", "forwards Authorization unread", "checks Authorization"}
)

// evaded returns the first of the other terms that a request on these terms would get around, or nil.
func (t *terms) evaded(other *terms) *term {
	switch {
	case t.unbilled && other.bills:
		return billTerm
	case t.cost < other.cost:
		return costTerm
	case other.costHeader != "" && t.costHeader != other.costHeader:
		return costHeaderTerm
	case other.limited != "" && t.limited != other.limited:
		return limitTerm
	case t.keyOnly && other.checksBearer:
		return keyOnlyTerm
	}
	return nil
}
