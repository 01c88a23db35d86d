package routing

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/edge/preflight"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/routekey"
	"github.com/project-locks/gateway/internal/transport/upstream"
)

// MaxPasses is how many times the gateway forwards one request before it stops the request as a loop. It leaves room for
// chained gateways, and for APIs that call back and copy all headers.
const MaxPasses = 10

// Errors returned for paths that can't be forwarded.
var (
	ErrNotFound   = errors.New("the path has no upstream, or the upstream might take it for /locks, /registry or a path outside its base path")
	ErrAmbiguous  = errors.New("servers may read the path in ways that lead to different routes")
	ErrOtherRoute = errors.New("at the upstream, the path belongs to a route with a stricter check")

	ErrDestination = errors.New("the Destination header is ambiguous, or names a path that belongs to a stricter route")
)

// Effective holds a route's resolved fields: its own, those inherited from its base route, and defaults from the settings.
type Effective = policy.Route

// Route is an entry in a Table. The default route has no prefix and handles requests that match no other route.
type Route struct {
	Effective

	Given    policy.Route // the route as the policy defines it, without the settings' defaults; zero for the default route
	Base     *Route       // the plain route that determines the upstream; the route itself unless it's a pattern
	Index    int          // index in Table.Routes
	Target   upstream.URL // upstream URL; zero if there is none
	Stripped string       // the prefix that is removed from the path; empty without strip_prefix

	// PricedAs is set only on a route that Match makes for one request, whose path has a suffix; see suffixes.go. It's the
	// entry of Table.Routes whose price applies. Index is then that of the entry whose upstream applies.
	PricedAs *Route

	key      routekey.Key
	parent   *Route       // the nearest plain route above this plain route; nil for a pattern and for the topmost route
	soloNode *patternTree // one-node tree for this plain route, so that it can be matched like a pattern
	access   *access
	nodes    []hostNode // one per upstream host; empty if the route doesn't forward
	closedBy *area      // set if strip_prefix maps all the route's paths into a stricter area; every request is then refused
}

// Table holds the routes built from the settings and one version of the policy. It's immutable.
type Table struct {
	routes   []*Route
	tree     Tree[Route]  // the plain routes
	patterns *patternTree // nil if there are none
	stems    patternTree  // the plain routes other than "/", for finding those that a suffix may hide
	methods  []string     // the subset of allMethods that routes use; the rest are routed like otherMethods

	defaultUpstream upstream.URL // GATEWAY_UPSTREAM; zero if it isn't set

	hasRegistry bool // true if the gateway serves /registry
	hasRewrites bool // true if some route changes the paths that it forwards
	isInApp     bool // see InApp
}

// New builds the table for a policy, which may be nil. It ignores settings.Policy and opens no connections.
func New(settings configs.Settings, from *policy.Policy) *Table {
	return build(settings, from.Routes())
}

// InApp builds the table for an app that embeds the gateway. The app is the upstream of every route, and sees each path
// as it was sent. It may have its own handlers under /locks, because it chooses where to mount the lock endpoints.
func InApp(settings configs.Settings, from *policy.Policy) *Table {
	settings.Upstream = configs.UpstreamURL{Scheme: "http", Host: "app"}
	routes := slices.Clone(from.Routes())
	for i := range routes {
		routes[i].Upstream = nil
		routes[i].StripPrefix = false
	}

	t := build(settings, routes)
	t.isInApp = true
	return t
}

func build(settings configs.Settings, given []policy.Route) *Table {
	// Unless the policy has a route for "/", add a default route, represented by the zero policy.Route.
	if !slices.ContainsFunc(given, func(r policy.Route) bool { return r.Prefix == "/" }) {
		given = slices.Concat([]policy.Route{{}}, given)
	}

	t := &Table{defaultUpstream: upstream.URL(settings.Upstream), hasRegistry: settings.Registry.Scheme != ""}
	for i, g := range given {
		r := &Route{Effective: g, Given: g, Index: i, key: routekey.Of(g.Prefix)}
		t.routes = append(t.routes, r)
		if !r.IsPattern() {
			r.Base = r
			r.soloNode = &patternTree{patterns: []*Route{r}}
			t.tree.Add(r.Prefix, r)
		}
		if !r.IsPattern() && r.basePrefix() != "" {
			t.stems.add(r)
		}
	}

	known := accessCache{}
	for _, r := range t.routes {
		if r.IsPattern() {
			r.inheritFrom(t.Covering(r.key.Path()))
			t.patterns = cmp.Or(t.patterns, &patternTree{})
			t.patterns.add(r)
		} else {
			r.parent = t.tree.above(r.Prefix)
		}
		if !slices.Contains(t.methods, r.key.Method) {
			t.methods = append(t.methods, r.key.Method)
		}
		r.fillIn(&settings, known)
		t.hasRewrites = t.hasRewrites || r.Stripped != "" || r.Target.Path != ""
	}

	t.findAreas()
	return t
}

// inheritFrom copies the fields that only a pattern inherits from its base route.
func (r *Route) inheritFrom(base *Route) {
	r.Base = base
	r.APIIgnoresMethodField = base.APIIgnoresMethodField
	r.Preflight = cmp.Or(r.Preflight, base.Given.Preflight) // ignored with "auth: deny", which never forwards preflights
	r.PreflightFrom = cmp.Or(r.PreflightFrom, base.PreflightFrom)
}

// fillIn applies defaults from the settings and computes the route's derived fields.
func (r *Route) fillIn(settings *configs.Settings, known accessCache) {
	r.Target = upstream.URL(settings.Upstream)
	r.Auth = cmp.Or(r.Auth, settings.ProxyAuth, configs.ProxyAuthRequired)
	if len(r.Upstream) > 0 {
		r.Target, _ = upstream.Parse(r.Upstream...) // already validated by the policy parser
	}
	if r.StripPrefix {
		source := strings.TrimSuffix(r.SourceOf("strip_prefix"), "/")
		r.Stripped = r.basePrefix()[:len(source)] // the source may spell it in another letter case
	}

	a := accessOf(&r.Effective)
	r.Preflight = cmp.Or(r.Preflight, r.defaultPreflight(&a, settings))

	a.ips = r.AllowedIPs.Value
	a.preflights = !a.everyone && r.ForwardsPreflights()
	a.terms = termsOf(r, a.admitsUnauthenticated())
	r.access = known.intern(a)
}

// defaultPreflight returns the preflight field for a route that doesn't set it and that admits the given callers.
func (r *Route) defaultPreflight(a *access, settings *configs.Settings) string {
	switch {
	case r.CORS.Value != nil: // the gateway answers preflights itself
		return policy.PreflightRefuse
	case a.everyone: // anyone may send the request that the preflight announces
		return policy.PreflightForward
	case a.admitsBrowsers(): // only browsers send preflights
		return cmp.Or(settings.ProxyPreflight, policy.PreflightRefuse)
	}
	return policy.PreflightRefuse
}

// Routes returns the default route followed by the policy's routes, in order. There is no default route if the policy
// has a route for "/". The caller must not modify the result.
func (t *Table) Routes() []*Route { return t.routes }

// HasPatterns reports whether any route has a method or a wildcard. If not, routing depends only on the path.
func (t *Table) HasPatterns() bool { return t.patterns != nil }

// Named returns the route with the given Prefix, or nil. It takes linear time.
func (t *Table) Named(prefix string) *Route {
	if i := slices.IndexFunc(t.routes, func(r *Route) bool { return r.Prefix == prefix }); i >= 0 {
		return t.routes[i]
	}
	return nil
}

// Covering returns the longest plain route that matches path literally, even if Match would refuse the path.
func (t *Table) Covering(path string) *Route { return t.tree.covering(path).value }

// Find is shorthand for Match with an ordinary GET request.
func (t *Table) Find(path string) (*Route, error) {
	return t.Match(&Request{Method: http.MethodGet, Path: path})
}

// Match returns the route for a request. The route either has an upstream or denies all requests.
func (t *Table) Match(q *Request) (*Route, error) {
	r, bare, err := t.match(q)
	switch {
	case err != nil:
		return nil, err
	case r.Auth == policy.AuthDeny:
		return r, nil
	case q.Destinations != "" && t.mightWriteToStricter(q, r, bare):
		return nil, ErrDestination
	case bare != nil:
		return r.guardedBy(bare), nil
	}
	return r, nil
}

// match returns the route of the request's path. bare is the route of the path without its suffix if that route is
// stricter, and nil otherwise.
func (t *Table) match(q *Request) (r, bare *Route, err error) {
	var buffer [16]step
	path, ok := parsePath(q.Path, buffer[:0])
	if !ok || t.mightBeOwn(path) {
		return nil, nil, ErrNotFound
	}

	r, rest, ambiguous := t.tree.find(q.Path, path)
	if ambiguous {
		return nil, nil, ErrAmbiguous
	}

	if t.HasPatterns() || t.mayHideStem(rest) {
		if r, bare, err = t.choose(r, rest, q); err != nil {
			return nil, nil, err
		}
	}

	switch {
	case r.Auth == policy.AuthDeny:
		return r, nil, nil
	case !r.HasUpstream(), r.mightBecomeLocks(q.Path, rest), r.Target.Path != "" && rest.escapesBase():
		// The path has no upstream, might become /locks once its prefix is stripped, or might climb out of the
		// upstream's base path.
		return nil, nil, ErrNotFound
	case r.isTooCostly(rest):
		return nil, nil, ErrAmbiguous
	case r.mightReachStricter(rest), t.hasRewrites && r.mightReachStricterStem(q.Path, rest, bare):
		return nil, nil, ErrOtherRoute
	}
	return r, bare, nil
}

// mightBecomeLocks reports whether an upstream might take path for /locks once its prefix is stripped. rest is the part
// after the base route's prefix.
func (r *Route) mightBecomeLocks(path string, rest parsedPath) bool {
	if r.stripsAncestor() {
		var buffer [16]step
		kept, ok := parsePath(path[len(r.Stripped):], buffer[:0])
		return !ok || locks.mightReachAny(kept)
	}
	return r.Stripped != "" && locks.mightReachAny(rest)
}

// stripsAncestor reports whether the route strips the prefix of a route above its base, and so keeps the rest of its own.
func (r *Route) stripsAncestor() bool {
	return r.Stripped != "" && len(r.Stripped) < len(r.basePrefix())
}

// mightBeOwn reports whether an upstream might take a path for one of the gateway's own endpoints.
func (t *Table) mightBeOwn(path parsedPath) bool {
	return !t.isInApp && (locks.mightReachAny(path) || (t.hasRegistry && registry.mightReachAny(path)))
}

// IsWeakerThan reports whether a request that r admits could evade one of the other route's checks or terms.
func (r *Route) IsWeakerThan(other *Route, isPreflight bool) bool {
	if isPreflight {
		return r.access.isWeakerThan(other.access)
	}
	return r.access.admitsMore(other.access)
}

// Forwards reports whether the route sends any request to an upstream.
func (r *Route) Forwards() bool { return r.HasUpstream() && r.Auth != policy.AuthDeny }

// HasUpstream reports whether the route has an upstream, either its own or GATEWAY_UPSTREAM.
func (r *Route) HasUpstream() bool { return r.Target.Host != "" }

// IsPattern reports whether the route has a method or a wildcard.
func (r *Route) IsPattern() bool { return r.key.IsPattern() }

// HasMethod reports whether the route is restricted to one method.
func (r *Route) HasMethod() bool { return r.key.Method != "" }

// basePrefix returns the prefix of the route's base, without a trailing slash.
func (r *Route) basePrefix() string { return strings.TrimSuffix(r.Base.Prefix, "/") }

// AppendTarget appends the upstream request target to b. Everything after the prefix is copied verbatim.
func (r *Route) AppendTarget(b, target []byte) []byte {
	b = append(b, r.Target.Path...)
	target = target[len(r.Stripped):]
	if r.Target.Path == "" && (len(target) == 0 || target[0] != '/') {
		b = append(b, '/')
	}
	return append(b, target...)
}

// atUpstream returns the route's prefix as the upstream sees it, without a trailing slash.
func (r *Route) atUpstream() string { return r.Target.Path + r.basePrefix()[len(r.Stripped):] }

// NeedsCredential reports whether the route requires a credential on requests other than preflights.
func (r *Route) NeedsCredential() bool { return !r.access.everyone }

// ForwardsPreflights reports whether the route forwards a browser's preflight without checking a credential.
func (r *Route) ForwardsPreflights() bool {
	return preflight.Forwardable.ActionOn(&r.Effective) == preflight.Forward
}

// ChecksPreflights reports whether the preflight setting has any effect on the route. A preflight is an OPTIONS request
// without a credential, so the setting matters only if the route requires a credential or a specific method. It has no
// effect on a route with a cors setting, where the gateway answers preflights itself.
func (r *Route) ChecksPreflights() bool {
	return r.CORS.Value == nil && (r.NeedsCredential() || r.HasMethod())
}

// AdmitsBrowsers reports whether the route admits callers other than service-role keys. GATEWAY_PROXY_PREFLIGHT applies
// only to such routes, and only if they need a credential.
func (r *Route) AdmitsBrowsers() bool { return r.access.admitsBrowsers() }

// AdmitsUnauthenticated reports whether the route admits requests with no credential or only an anon key, which count
// toward ip_requests_per_minute. It ignores preflights.
func (r *Route) AdmitsUnauthenticated() bool { return r.access.admitsUnauthenticated() }
