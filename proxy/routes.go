package proxy

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/routing"
	"github.com/project-locks/gateway/internal/upstream"
	"github.com/project-locks/gateway/middleware"
)

// route is a route of the policy, with the settings filled in. The one without a prefix gets all other requests.
type route struct {
	policy.Route

	service  *service               // nil: it has no upstream
	base     string                 // the upstream's base path
	stripped string                 // what is removed from the path
	stricter []*routing.Tree[route] // routes with a stricter check whose paths at a shared host lie below this one's
}

// routes are those of one version of the policy. They never change.
type routes struct {
	policy   *policy.Policy
	tree     routing.Tree[route]
	services map[string]*service // by serviceName
}

var (
	errAmbiguousPath = middleware.Invalid("Servers may read this path in different ways, which lead to different routes. " +
		"Spell the route's prefix exactly, without escapes, dot segments or double slashes.")
	errOtherRoute = middleware.Invalid("At the upstream, this path belongs to a route with a stricter check. Use that route's prefix.")
)

// find returns the route of a path that may be forwarded.
func (rs *routes) find(path string) (*route, error) {
	if routing.MightReachLocks(path) {
		return nil, fiber.ErrNotFound
	}
	r, ambiguous := rs.tree.Find(path)
	rest := path[len(r.matched()):]
	switch {
	case ambiguous:
		return nil, errAmbiguousPath
	case r.service == nil, r.stripped != "" && routing.MightReachLocks(rest), r.base != "" && routing.EscapesBase(rest):
		return nil, fiber.ErrNotFound
	case slices.ContainsFunc(r.stricter, func(t *routing.Tree[route]) bool { return t.MightReach(rest) }):
		return nil, errOtherRoute
	}
	return r, nil
}

// matched returns the part that all paths of the route begin with, without a trailing slash.
func (r *route) matched() string { return strings.TrimSuffix(r.Prefix, "/") }

// appendTarget appends the request target for the upstream. What follows the prefix stays as it was sent.
func (r *route) appendTarget(b, target []byte) []byte {
	b, target = append(b, r.base...), target[len(r.stripped):]
	if r.base == "" && (len(target) == 0 || target[0] != '/') {
		b = append(b, '/')
	}
	return append(b, target...)
}

// routes returns the routes of the current policy. Exchanges in progress keep the route they began with.
func (p *Proxy) routes() *routes {
	if rs := p.current.Load(); rs.policy == p.policy() {
		return rs
	}
	p.reloading.Lock()
	defer p.reloading.Unlock()
	old, latest := p.current.Load(), p.policy()
	if old.policy == latest {
		return old
	}
	rs := p.newRoutes(latest, old.services)
	p.current.Store(rs)
	for name, s := range old.services {
		if rs.services[name] == nil {
			s.pool.Close()
		}
	}
	return rs
}

func (p *Proxy) policy() *policy.Policy {
	if p.admission == nil || p.admission.Policy == nil { // enough for requests without a credential
		return nil
	}
	return p.admission.Policy()
}

func (p *Proxy) newRoutes(from *policy.Policy, known map[string]*service) *routes {
	rs := &routes{policy: from, services: map[string]*service{}}
	byHost := map[string][]*route{}
	for _, given := range slices.Concat([]policy.Route{{}}, from.Routes()) { // a route "/" replaces the first
		r := &route{Route: given}
		r.Auth = cmp.Or(r.Auth, p.settings.ProxyAuth)
		if r.StripPrefix {
			r.stripped = r.matched()
		}
		if u := p.upstreamOf(given); u.Host != "" {
			name := serviceName(u)
			if r.service = cmp.Or(rs.services[name], known[name]); r.service == nil {
				r.service = p.newService(u)
			}
			r.base, rs.services[name] = u.Path, r.service
			for _, host := range u.Addresses() {
				byHost[host] = append(byHost[host], r)
			}
		}
		rs.tree.Add(r.Prefix, r)
	}
	done := map[*route][]*route{} // by their first route; the hosts of a service usually have the same routes
	for _, sharing := range byHost {
		if !slices.Equal(done[sharing[0]], sharing) {
			done[sharing[0]] = sharing
			findStricter(sharing)
		}
	}
	return rs
}

func (p *Proxy) upstreamOf(r policy.Route) upstream.URL {
	if len(r.Upstream) == 0 {
		return upstream.URL(p.settings.Upstream)
	}
	u, _ := upstream.Parse(r.Upstream...) // the policy has checked it
	return u
}

// findStricter fills in route.stricter for routes that share a host. Without it, a public /v1 that is stripped would
// open a protected /admin as /v1/admin.
func findStricter(sharing []*route) {
	checks := []string{configs.ProxyAuthRequired, string(auth.ServiceRole)} // off and optional admit everyone
	stricterThan := make([]routing.Tree[route], 1+len(checks))
	for _, r := range sharing {
		strictness := 1 + slices.Index(checks, r.Auth)
		atUpstream := r.base + r.matched()[len(r.stripped):]
		for weaker := range strictness {
			stricterThan[weaker].Add(atUpstream, r)
		}
		r.stricter = append(r.stricter, stricterThan[strictness].Below(atUpstream))
	}
}
