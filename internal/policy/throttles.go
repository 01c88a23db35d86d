package policy

import (
	"cmp"
	"crypto/sha256"
	"slices"
	"time"
	"unique"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy/limitdef"
)

// Each throttle adds to the size of the rate limit response headers. These limits keep the headers small enough for the
// buffer of a proxy like nginx.
const (
	maxOwnThrottles    = 8  // per project, plan, route, group or default section
	maxSharedThrottles = 12 // total across the default section, a plan, a route and its groups
)

// Throttle is a limit such as requests_per_hour, caller_credits_per_15m or concurrent_requests. The term excludes limits
// that have their own field in [Limits], as well as [Route.RequestsPerMinute].
type Throttle struct {
	Limit int64 // maximum requests or credits per period, or maximum in-flight requests
	kind  *throttleKind
}

// throttleKind describes everything about a throttle except its numeric limit.
type throttleKind struct {
	limitdef.Limit
	scope   string
	scopeID uuid.UUID
	header  string
}

// Field returns the throttle's name in the policy.
func (w Throttle) Field() string { return w.kind.Field() }

// AuditName returns the throttle's name in an audit event.
func (w Throttle) AuditName() string { return w.kind.Name }

// HeaderName returns the throttle's name in the RateLimit header.
func (w Throttle) HeaderName() string { return w.kind.header }

// Period returns the throttle's length, which divides evenly into a day. It returns 0 for a concurrency limit.
func (w Throttle) Period() time.Duration { return w.kind.Period }

// InCredits reports whether the throttle is a token bucket of credits.
func (w Throttle) InCredits() bool { return w.kind.Unit == limitdef.Credits }

// PerCaller reports whether each user or visitor is counted separately.
func (w Throttle) PerCaller() bool { return w.kind.Owner == limitdef.Caller }

// Scope returns the route prefix or group name that the throttle applies to, or "" if it applies to all requests.
func (w Throttle) Scope() string { return w.kind.scope }

// ScopeID returns a hash of the scope, or uuid.Nil if there is no scope. Stored counters depend on this value.
func (w Throttle) ScopeID() uuid.UUID { return w.kind.scopeID }

// IsOfGroup reports whether the scope is a group.
func (w Throttle) IsOfGroup() bool { return limitdef.IsGroup(w.kind.scope) }

// isLifted reports whether the throttle is unlimited. Such a throttle only cancels an inherited limit and needs no counter.
func (w Throttle) isLifted() bool { return w.kind.IsLiftedBy(w.Limit) }

func newThrottleKind(limit limitdef.Limit, scope string) *throttleKind {
	kind := &throttleKind{Limit: limit, scope: scope}
	hash := func(text string) uuid.UUID {
		sum := sha256.Sum256([]byte(text))
		return uuid.UUID(sum[:16])
	}

	switch {
	case limitdef.IsGroup(scope):
		kind.scopeID = hash("group " + scope)
		kind.header = "group-" + scope + "-"
	case scope != "":
		kind.scopeID = hash("route " + scope)
		kind.header = "route-"
	}

	if limit.Owner == limitdef.Caller {
		kind.header += "caller-"
	}

	switch {
	case limit.Unit == limitdef.Permits:
		kind.header += "concurrent"
	case limit.IsBucket():
		kind.header += "credits-" + limitdef.PeriodName(limit.Period)
	default:
		kind.header = cmp.Or(kind.header, "requests-") + limitdef.PeriodName(limit.Period)
	}
	return kind
}

// projectThrottles holds the kinds of project-wide throttles, keyed by field name. All policies share these pointers so
// that equivalent Throttle values compare equal.
var projectThrottles = func() map[string]*throttleKind {
	kinds := map[string]*throttleKind{}
	for _, field := range limitdef.Names(limitdef.Limit.IsProjectThrottle) {
		kinds[field] = newThrottleKind(limitdef.Of(field), "")
	}
	return kinds
}()

// compareThrottles orders throttles within a scope, shortest period first. Only throttles with the same name compare equal.
func compareThrottles(a, b Throttle) int {
	return cmp.Or(cmp.Compare(a.kind.Period, b.kind.Period), cmp.Compare(a.kind.Owner, b.kind.Owner), cmp.Compare(a.kind.Unit, b.kind.Unit))
}

// appendMerged merges two sorted lists of throttles and appends the result to list. If both have a throttle with the same
// name, the inherited one is dropped.
func appendMerged(list, own, inherited []Throttle) []Throttle {
	for _, w := range own {
		before, replaces := slices.BinarySearchFunc(inherited, w, compareThrottles)
		list = append(append(list, inherited[:before]...), w)

		inherited = inherited[before:]
		if replaces {
			inherited = inherited[1:]
		}
	}
	return append(list, inherited...)
}

// throttleSet holds the sorted throttles set directly on a project, a plan or the default section. It's an interned handle
// so that [Limits] stays small and comparable. The zero value is an empty set.
type throttleSet struct {
	handle unique.Handle[[maxOwnThrottles]Throttle]
}

func (s throttleSet) isEmpty() bool { return s == throttleSet{} }

func (s throttleSet) appendTo(list []Throttle) []Throttle {
	if s.isEmpty() {
		return list
	}

	for _, w := range s.handle.Value() {
		if w.kind != nil {
			list = append(list, w)
		}
	}
	return list
}

// put adds or replaces a throttle. It returns false if the set is full.
func (s *throttleSet) put(w Throttle) bool {
	var all [maxOwnThrottles]Throttle
	if len(appendMerged(all[:0], []Throttle{w}, s.appendTo(nil))) > len(all) {
		return false
	}

	s.handle = unique.Make(all)
	return true
}

// HasThrottles reports whether [Project.AppendThrottles] might append any throttles. route may be nil.
func (p *Project) HasThrottles(route *Route) bool {
	return !p.throttles.isEmpty() || len(p.planThrottles) > 0 || (route != nil && route.hasThrottles())
}

// AppendThrottles appends the throttles that apply to the project's requests on route, which may be nil. Project throttles
// come first, then route throttles, then group throttles. It doesn't allocate if list has enough capacity.
func (p *Project) AppendThrottles(list []Throttle, route *Route) []Throttle {
	var own [maxOwnThrottles]Throttle
	start := len(list)
	list = appendMerged(list, p.throttles.appendTo(own[:0]), p.planThrottles)
	counted := slices.DeleteFunc(list[start:], Throttle.isLifted)
	list = list[:start+len(counted)]

	if route != nil {
		for _, scope := range route.scopes {
			list = append(list, scope.on(p.Plan).counted...)
		}
	}
	return list
}

// throttlesOfPlan returns the throttles that a project on the named plan inherits.
func (p *Policy) throttlesOfPlan(name string) []Throttle {
	if throttles, differs := p.planThrottles[name]; differs {
		return throttles
	}
	return p.defaultThrottles
}

// ThrottleFields returns the names of all throttles set in the file or the registry, in the form that [Policy.Sets] expects.
func (p *Policy) ThrottleFields() []string {
	return limitdef.Names(func(limit limitdef.Limit) bool {
		return (limit.Kind == limitdef.Throttle || limit.OnRoute) && p.Sets(limit.Name)
	})
}
