package policy

import (
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/policy/routekey"
	"github.com/project-locks/gateway/internal/transport/upstream"
)

const maxRoutes = 10_000

// Values of [Route.Auth], in addition to service_role and the values of GATEWAY_PROXY_AUTH.
const (
	AuthDeny        = "deny"        // every request gets 403
	AuthRequirement = "requirement" // the caller must meet Route.Requirement; written as a mapping in the file

	authOff      = "off"
	authOptional = "optional"
	authRequired = "required"
)

// Values of [Route.Preflight] and GATEWAY_PROXY_PREFLIGHT.
const (
	PreflightForward = "forward" // CORS preflights need no credential
	PreflightRefuse  = "refuse"  // preflights are checked like any other request
)

// Route specifies how matching requests are forwarded. A route is either a plain route or a pattern.
//
// A plain route matches every path under its prefix. Its parent is the nearest enclosing plain route. Adding a route
// lifts no restriction that it doesn't mention, so it inherits its parent's auth, cost, groups and limits, and the fields
// of type [Inherited]. It also inherits the fields that say where to forward requests and where to find their keys;
// see [Route.SourceOf].
//
// A pattern is a route with a method or wildcards. Its parent, called its base route, is the longest plain route that
// covers the pattern's path. A pattern inherits the same fields, and always has its base route's upstream and key location.
type Route struct {
	Prefix      string   // "/" or whole path segments with no trailing slash; for a pattern, its full text, like "GET /a/{id}"
	Auth        string   // off, optional, required, service_role, AuthDeny or AuthRequirement; empty means GATEWAY_PROXY_AUTH
	KeyHeader   string   // header that carries the credential if there is no Authorization header; may be empty
	Upstream    []string // URLs of the upstream instances; nil means GATEWAY_UPSTREAM
	StripPrefix bool     // true if the prefix of the route that sets this is removed from the path before forwarding

	Requirement *Requirement // allowed callers; set only if Auth is AuthRequirement
	Preflight   string       // PreflightForward or PreflightRefuse; if empty, the default depends on Auth
	Plain       bool         // true if the route is written as {}, without any fields
	Line        int          // line in the file
	Unbilled    bool         // "billable: false": requests count only toward rate limits
	NoAlarm     bool         // "alarm: false": the "gateway status" command ignores upstream errors and client disconnects

	KeyScheme  string // Authorization scheme accepted in addition to Bearer, or KeySchemeNone; may be empty
	KeyQuery   string // query parameter that carries the credential if no header does; may be empty
	KeyOnly    bool   // true if only KeyHeader and KeyQuery are read, and Authorization is left to the API
	SendSecret bool   // true if GATEWAY_UPSTREAM_SECRET is sent to the upstream

	Cost       int64  // credits per request, up to MaxCost
	HasCost    bool   // true if the route sets or inherits a cost, even 0
	CostHeader string // response header in which the API can report the actual cost; set only if Cost > 0
	CostField  string // JSON response field, or a sum like "a + 5*b", that gives the actual cost; set only if Cost > 0

	APIIgnoresMethodField bool // true if the API never lets a _method field in the body override the HTTP method

	// LimitsEveryIP is true if IPRequestsPerMinute counts callers with a credential too. The policy never sets it; routing
	// does, if the API might treat the request as belonging to a route with "auth: off".
	LimitsEveryIP bool

	IPRequestsPerMinute Inherited[int64] // per-IP limit on unauthenticated and anon-key requests, at each gateway
	MaxBody             Inherited[int64] // maximum request body size, in bytes
	BufferBody          Inherited[bool]  // whether bodies are buffered; From is empty if the default applies
	CORS                Inherited[*CORS] // if unset, CORS is left to the API

	Timeout Inherited[time.Duration] // how long the upstream has to start responding; if unset, GATEWAY_UPSTREAM_TIMEOUT

	AllowedIPs Inherited[*IPList] // allowed client addresses; if unset, all are allowed

	// Filters lists the embedding program's filters to run on each request, in order. Filters inherited from enclosing
	// plain routes come first.
	Filters Inherited[[]string]

	// Lock names the lock that callers must hold. In a pattern, it may include wildcards, as in job:{id}. A route with a
	// lock admits only service-role keys, and its Auth defaults to service_role.
	Lock Inherited[string]

	// LimitGroups lists the groups whose limits apply to the route's requests. A route's own list replaces the inherited one.
	LimitGroups []string

	// These fields hold the Prefix of the route that sets Auth, Preflight, the three cost fields and LimitGroups. Each is
	// empty if no route does.
	AuthFrom, PreflightFrom, CostFrom, GroupsFrom string

	upstreamSources, keySources map[string]string // see SourceOf

	scopes []*scope // the route's own and inherited limits (if any), then those of each of its groups that has limits
}

// Routes returns the routes in file order. The caller must not modify them.
func (p *Policy) Routes() []Route { return p.orDefault().routes }

func (p *parser) routes(n *yaml.Node) {
	before := p.errs.count
	lines := map[string]int{} // line of each prefix, to detect duplicates such as /a and /a/
	p.mapping(n, func(key, value *yaml.Node) {
		route := p.route(key, value)
		identity := identityOf(route.Prefix)
		if line, isDuplicate := lines[identity]; isDuplicate {
			p.errorf(key.Line, "duplicate of line %d; merge the two into one", line)
		}
		lines[identity] = key.Line

		p.policy.routes = append(p.policy.routes, route)
		if len(p.policy.routes) == maxRoutes+1 {
			p.errorf(key.Line, "more than %d routes; "+
				"combine routes under shorter prefixes, but note that a prefix applies to every path below it", maxRoutes)
		}
	})

	if p.errs.count == before { // after a parse error, a route could wrongly inherit a field that it sets
		p.relateRoutes()
	}
}

func (p *parser) route(key, value *yaml.Node) Route {
	before := p.errs.count
	route := Route{Prefix: p.prefix(key), Line: key.Line, Plain: value.Kind == yaml.MappingNode && len(value.Content) == 0}
	if p.errs.count == before {
		p.checkRoute(key, value)
	}

	lock := func(n *yaml.Node) string { return p.lock(n, route.Prefix) }
	known := fields{
		"auth":         func(n *yaml.Node) { p.auth(n, &route) },
		"preflight":    func(n *yaml.Node) { p.preflight(n, &route) },
		"key_header":   func(n *yaml.Node) { route.KeyHeader = inheritable(n, &route, p.keyHeader).Value },
		"key_scheme":   func(n *yaml.Node) { route.KeyScheme = p.keyScheme(n) },
		"key_query":    func(n *yaml.Node) { route.KeyQuery = inheritable(n, &route, p.keyQuery).Value },
		"key_only":     func(n *yaml.Node) { route.KeyOnly = p.flag(n) },
		"send_secret":  func(n *yaml.Node) { route.SendSecret = p.flag(n) },
		"upstream":     func(n *yaml.Node) { route.Upstream = p.upstream(n) },
		"strip_prefix": func(n *yaml.Node) { route.StripPrefix = p.flag(n) },
		"billable":     func(n *yaml.Node) { route.Unbilled = !p.flag(n) },
		"alarm":        func(n *yaml.Node) { route.NoAlarm = !p.flag(n) },
		"cost":         func(n *yaml.Node) { p.cost(n, &route) },
		"cost_header":  func(n *yaml.Node) { route.CostHeader = p.costHeader(n) },
		"cost_field":   func(n *yaml.Node) { route.CostField = p.costField(n) },
		"limit_groups": func(n *yaml.Node) { p.limitGroups(n, &route) },

		"api_ignores_method_field": func(n *yaml.Node) { route.APIIgnoresMethodField = p.flag(n) },

		limitdef.IPPerMinute: func(n *yaml.Node) { route.IPRequestsPerMinute = inheritable(n, &route, p.ipLimit) },
		limitdef.MaxBody:     func(n *yaml.Node) { route.MaxBody = inheritable(n, &route, p.maxBody) },
		"cors":               func(n *yaml.Node) { route.CORS = inheritable(n, &route, p.cors) },
		"filters":            func(n *yaml.Node) { route.Filters = inheritable(n, &route, p.filters) },
		"lock":               func(n *yaml.Node) { route.Lock = inheritable(n, &route, lock) },
		"allowed_ips":        func(n *yaml.Node) { route.AllowedIPs = Inherited[*IPList]{Value: p.allowedIPs(n), From: route.Prefix} },
		"buffer_body":        func(n *yaml.Node) { route.BufferBody = Inherited[bool]{Value: p.flag(n), From: route.Prefix} },
		"timeout":            func(n *yaml.Node) { route.Timeout = Inherited[time.Duration]{Value: p.timeout(n), From: route.Prefix} },
	}

	for _, name := range forwardingFields {
		parse := known[name]
		known[name] = func(n *yaml.Node) {
			parse(n)
			route.setSource(name, route.Prefix)
		}
	}
	if route.isPattern() {
		p.refuseBaseFields(known)
	}
	p.fields(value, known)

	if p.errs.count == before { // after a parse error, this check could wrongly report a field as missing
		p.checkCost(&route)
	}
	if route.KeyOnly && route.KeyScheme != "" {
		p.errorf(key.Line, "key_only leaves Authorization to the API, but key_scheme reads a key from it; keep one of the two")
	}
	if route.Auth == AuthDeny && route.Preflight == PreflightForward {
		p.errorf(key.Line, "auth: deny refuses preflights too; remove preflight")
	}
	return route
}

func (p *parser) preflight(n *yaml.Node, route *Route) {
	route.Preflight = oneOf(p, n, PreflightForward, PreflightRefuse)
	route.PreflightFrom = route.Prefix
}

// prefix parses a route's key and returns its Prefix.
func (p *parser) prefix(n *yaml.Node) string {
	key, name, err := routekey.Parse(n.Value)
	switch {
	case err != nil:
		p.errorf(n.Line, "%w", err)
	case len(key.Segments) > 0 && strings.EqualFold(key.Segments[0], "locks"):
		p.errorf(n.Line, "/locks can't be a route: the gateway serves it")
	}
	return name
}

// identityOf returns a canonical form of prefix, for detecting duplicate routes.
func identityOf(prefix string) string {
	key, _, err := routekey.Parse(prefix)
	if err != nil {
		return prefix
	}
	return key.Identity()
}

func (p *parser) upstream(n *yaml.Node) []string {
	before := p.errs.count
	if n.Kind == yaml.SequenceNode && len(n.Content) == 0 {
		p.errorf(n.Line, "must not be an empty list")
	}

	var urls []string
	p.items(n, func(item *yaml.Node) { urls = append(urls, p.upstreamURL(item)) })
	if p.errs.count == before {
		if _, err := upstream.Parse(urls...); err != nil {
			p.errorf(n.Line, "%w", err)
		}
	}
	return urls
}
