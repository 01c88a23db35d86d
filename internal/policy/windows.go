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

// Each window adds to the size of the rate limit response headers. These limits keep the headers small enough for the
// buffer of a proxy like nginx.
const (
	maxOwnWindows    = 8  // per project, plan, route, group or default section
	maxSharedWindows = 12 // total across the default section, a plan, a route and its groups
)

// Window is a limit such as requests_per_hour, caller_credits_per_15m or concurrent_requests. The term excludes limits
// that have their own field in [Limits], as well as [Route.RequestsPerMinute].
type Window struct {
	Limit int64 // maximum requests or credits per period, or maximum in-flight requests
	kind  *windowKind
}

// windowKind describes everything about a window except its numeric limit.
type windowKind struct {
	limitdef.Limit
	scope   string
	scopeID uuid.UUID
	header  string
}

// Field returns the window's name in the policy.
func (w Window) Field() string { return w.kind.Field() }

// AuditName returns the window's name in an audit event.
func (w Window) AuditName() string { return w.kind.Name }

// HeaderName returns the window's name in the RateLimit header.
func (w Window) HeaderName() string { return w.kind.header }

// Period returns the window's length, which divides evenly into a day. It returns 0 for a concurrency limit.
func (w Window) Period() time.Duration { return w.kind.Period }

// InCredits reports whether the window is a token bucket of credits.
func (w Window) InCredits() bool { return w.kind.Unit == limitdef.Credits }

// PerCaller reports whether each user or visitor is counted separately.
func (w Window) PerCaller() bool { return w.kind.Owner == limitdef.Caller }

// Scope returns the route prefix or group name that the window applies to, or "" if it applies to all requests.
func (w Window) Scope() string { return w.kind.scope }

// ScopeID returns a hash of the scope, or uuid.Nil if there is no scope. Stored counters depend on this value.
func (w Window) ScopeID() uuid.UUID { return w.kind.scopeID }

// IsOfGroup reports whether the scope is a group.
func (w Window) IsOfGroup() bool { return limitdef.IsGroup(w.kind.scope) }

// isLifted reports whether the window is unlimited. Such a window only cancels an inherited limit and needs no counter.
func (w Window) isLifted() bool { return w.kind.IsLiftedBy(w.Limit) }

func newWindowKind(limit limitdef.Limit, scope string) *windowKind {
	kind := &windowKind{Limit: limit, scope: scope}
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

// projectWindows holds the kinds of project-wide windows, keyed by field name. All policies share these pointers so
// that equivalent Window values compare equal.
var projectWindows = func() map[string]*windowKind {
	kinds := map[string]*windowKind{}
	for _, field := range limitdef.Names(limitdef.Limit.IsProjectWindow) {
		kinds[field] = newWindowKind(limitdef.Of(field), "")
	}
	return kinds
}()

// compareWindows orders windows within a scope, shortest period first. Only windows with the same name compare equal.
func compareWindows(a, b Window) int {
	return cmp.Or(cmp.Compare(a.kind.Period, b.kind.Period), cmp.Compare(a.kind.Owner, b.kind.Owner), cmp.Compare(a.kind.Unit, b.kind.Unit))
}

// appendMerged merges two sorted lists of windows and appends the result to list. If both have a window with the same
// name, the inherited one is dropped.
func appendMerged(list, own, inherited []Window) []Window {
	for _, w := range own {
		before, replaces := slices.BinarySearchFunc(inherited, w, compareWindows)
		list = append(append(list, inherited[:before]...), w)

		inherited = inherited[before:]
		if replaces {
			inherited = inherited[1:]
		}
	}
	return append(list, inherited...)
}

// windowSet holds the sorted windows set directly on a project, a plan or the default section. It's an interned handle
// so that [Limits] stays small and comparable. The zero value is an empty set.
type windowSet struct {
	handle unique.Handle[[maxOwnWindows]Window]
}

func (s windowSet) isEmpty() bool { return s == windowSet{} }

func (s windowSet) appendTo(list []Window) []Window {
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

// put adds or replaces a window. It returns false if the set is full.
func (s *windowSet) put(w Window) bool {
	var all [maxOwnWindows]Window
	if len(appendMerged(all[:0], []Window{w}, s.appendTo(nil))) > len(all) {
		return false
	}

	s.handle = unique.Make(all)
	return true
}

// HasWindows reports whether [Project.AppendWindows] might append any windows. route may be nil.
func (p *Project) HasWindows(route *Route) bool {
	return !p.windows.isEmpty() || len(p.planWindows) > 0 || (route != nil && route.hasWindows())
}

// AppendWindows appends the windows that apply to the project's requests on route, which may be nil. Project windows
// come first, then route windows, then group windows. It doesn't allocate if list has enough capacity.
func (p *Project) AppendWindows(list []Window, route *Route) []Window {
	var own [maxOwnWindows]Window
	start := len(list)
	list = appendMerged(list, p.windows.appendTo(own[:0]), p.planWindows)
	counted := slices.DeleteFunc(list[start:], Window.isLifted)
	list = list[:start+len(counted)]

	if route != nil {
		for _, scope := range route.scopes {
			list = append(list, scope.on(p.Plan).counted...)
		}
	}
	return list
}

// windowsOfPlan returns the windows that a project on the named plan inherits.
func (p *Policy) windowsOfPlan(name string) []Window {
	if windows, differs := p.planWindows[name]; differs {
		return windows
	}
	return p.defaultWindows
}

// WindowFields returns the names of all windows set in the file or the registry, in the form that [Policy.Sets] expects.
func (p *Policy) WindowFields() []string {
	return limitdef.Names(func(limit limitdef.Limit) bool {
		return (limit.Kind == limitdef.Window || limit.OnRoute) && p.Sets(limit.Name)
	})
}
