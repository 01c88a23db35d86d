package policy

import (
	"cmp"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/internal/edge/upstream"
)

const maxRoutes = 10_000

// Values of [Route.Auth], beside those of GATEWAY_PROXY_AUTH and service_role.
const (
	AuthDeny        = "deny"        // every request gets 403
	AuthRequirement = "requirement" // the caller has to meet Route.Requirement; in the file, auth is a mapping
)

// Values of [Route.Preflight] and GATEWAY_PROXY_PREFLIGHT.
const (
	PreflightForward = "forward" // a browser's preflight needs no credential
	PreflightRefuse  = "refuse"  // it's checked like any other request
)

// Route says how requests are forwarded whose path begins with a prefix. It inherits nothing from a
// shorter route.
type Route struct {
	Prefix      string   // whole segments without a slash at the end, or "/"
	Auth        string   // off, optional, required, service_role, AuthDeny or AuthRequirement; empty: GATEWAY_PROXY_AUTH
	KeyHeader   string   // header that has the credential if there is no Authorization header; may be empty
	Upstream    []string // URLs of the instances; nil: GATEWAY_UPSTREAM
	StripPrefix bool     // true if the upstream gets the path without Prefix

	Requirement *Requirement // who may call; set only with AuthRequirement
	Preflight   string       // PreflightForward or PreflightRefuse; empty: the default for its Auth
	Plain       bool         // true if the route is written as {}, which explicitly asks for the defaults
	Line        int          // line in the file
	Unbilled    bool         // true with billable: false; its requests count only for the limits per minute
	NoAlarm     bool         // true with alarm: false; status doesn't judge what its API responds, or whether clients leave

	KeyScheme  string // scheme of Authorization that counts beside Bearer, or KeySchemeNone; may be empty
	KeyQuery   string // query parameter that has the credential if no header has one; may be empty
	KeyOnly    bool   // true if only KeyHeader and KeyQuery are read, and Authorization is left to the API
	SendSecret bool   // true if the upstream gets GATEWAY_UPSTREAM_SECRET

	Cost       int64  // credits that a request uses, up to MaxCost
	HasCost    bool   // true if the route has a cost, even one of 0
	CostHeader string // header in which the API's response can name another cost; set only if Cost is above 0

	perMinute map[string]int64 // its limit in each plan that has one; the empty name stands for default
}

// Routes returns the routes in the order of the file. Don't change them.
func (p *Policy) Routes() []Route { return p.orDefault().routes }

func (p *parser) routes(n *yaml.Node) {
	before := p.errs.count
	lines := map[string]int{} // line of each prefix, since /a and /a/ are the same route
	p.mapping(n, func(key, value *yaml.Node) {
		route := p.route(key, value)
		same := strings.ToLower(route.Prefix)
		if line, given := lines[same]; given {
			p.errorf(key.Line, "duplicate of line %d; merge the two into one", line)
		}
		lines[same] = key.Line

		p.policy.routes = append(p.policy.routes, route)
		if len(p.policy.routes) == maxRoutes+1 {
			p.errorf(key.Line, "more than %d routes; use fewer, with shorter prefixes", maxRoutes)
		}
	})

	if p.errs.count == before { // after an error, a route may only seem to have no auth
		p.checkNesting()
	}
}

func (p *parser) route(key, value *yaml.Node) Route {
	before := p.errs.count
	route := Route{Prefix: p.prefix(key), Line: key.Line, Plain: value.Kind == yaml.MappingNode && len(value.Content) == 0}
	if p.errs.count == before {
		p.checkRoute(key, value)
	}

	p.fields(value, fields{
		"auth":         func(n *yaml.Node) { p.auth(n, &route) },
		"preflight":    func(n *yaml.Node) { route.Preflight = oneOf(p, n, PreflightForward, PreflightRefuse) },
		"key_header":   func(n *yaml.Node) { route.KeyHeader = p.keyHeader(n) },
		"key_scheme":   func(n *yaml.Node) { route.KeyScheme = p.keyScheme(n) },
		"key_query":    func(n *yaml.Node) { route.KeyQuery = p.keyQuery(n) },
		"key_only":     func(n *yaml.Node) { route.KeyOnly = p.flag(n) },
		"send_secret":  func(n *yaml.Node) { route.SendSecret = p.flag(n) },
		"upstream":     func(n *yaml.Node) { route.Upstream = p.upstream(n) },
		"strip_prefix": func(n *yaml.Node) { route.StripPrefix = p.flag(n) },
		"billable":     func(n *yaml.Node) { route.Unbilled = !p.flag(n) },
		"alarm":        func(n *yaml.Node) { route.NoAlarm = !p.flag(n) },
		"cost":         func(n *yaml.Node) { p.cost(n, &route) },
		"cost_header":  func(n *yaml.Node) { route.CostHeader = p.costHeader(n) },
	})

	if p.errs.count == before { // after an error, a route may only seem to lack a field
		p.checkCost(&route)
		p.checkKeyOnly(&route)
	}
	if route.Auth == AuthDeny && route.Preflight == PreflightForward {
		p.errorf(key.Line, "auth: deny refuses preflights too; remove preflight")
	}
	return route
}

// checkNesting refuses a route without auth below a route with deny or a requirement. It would get the default
// auth, and so open a part of the closed path. Below other routes, that depends on the settings, so package
// routing warns about it instead.
func (p *parser) checkNesting() {
	byPrefix := map[string]Route{}
	for _, route := range p.policy.routes {
		byPrefix[strings.ToLower(route.Prefix)] = route
	}

	for _, route := range p.policy.routes {
		if route.Auth != "" || route.Plain {
			continue
		}
		if above := routeAbove(byPrefix, route.Prefix); above.Auth == AuthDeny || above.Auth == AuthRequirement {
			p.path = append(p.path, route.Prefix)
			p.errorf(route.Line, "has no auth, and doesn't inherit the auth of %.100s (line %d); give it an auth of its own", above.Prefix, above.Line)
			p.path = p.path[:len(p.path)-1]
		}
	}
}

// routeAbove returns the route with the next shorter prefix, or the zero Route.
func routeAbove(byPrefix map[string]Route, prefix string) Route {
	for prefix = strings.ToLower(prefix); prefix != "/"; {
		prefix = cmp.Or(prefix[:strings.LastIndexByte(prefix, '/')], "/")
		if route, found := byPrefix[prefix]; found {
			return route
		}
	}
	return Route{}
}

// plainSegments matches the paths that all servers read in the same way.
var plainSegments = regexp.MustCompile(`^(/[\w.~:@$+=,!-]*[\w~:@$+=,!-])*$`)

func (p *parser) prefix(n *yaml.Node) string {
	prefix := strings.TrimSuffix(n.Value, "/")
	switch {
	case !strings.HasPrefix(n.Value, "/"):
		p.errorf(n.Line, "a route must begin with /; if this is a field, indent it below its route")
	case strings.ContainsAny(prefix, "*{") || strings.Contains(prefix, "/:"):
		p.errorf(n.Line, "routes have no wildcards or parameters; a prefix such as /admin covers everything below it")
	case !plainSegments.MatchString(prefix):
		p.errorf(n.Line, "a route may contain only A-Z a-z 0-9 and -._~:@$+=,! and no segment may be empty or end with a dot")
	case strings.HasPrefix(strings.ToLower(prefix)+"/", "/locks/"):
		p.errorf(n.Line, "/locks can't be a route: the gateway serves it")
	}
	return cmp.Or(prefix, "/")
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
