package proxy

import (
	"cmp"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/headerrules"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/describe"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// route is a routing table entry together with the state of its upstream.
type route struct {
	*routing.Route

	routeSet  *routes        // the set that this route belongs to
	service   *service       // nil if the route forwards nothing
	price     *apicall.Price // nil if its requests are free
	sendsPlan bool           // true if its policy has send_plan: true
	timeout   timeout
}

// movedTo returns the route for an already admitted request after a policy reload has replaced r with current. The
// result keeps two settings from r. It keeps the price, because credits were reserved at that price. It also keeps
// key_header, because the response must list that header in Vary.
func (r *route) movedTo(current *route) *route {
	if r == current {
		return r
	}

	fields := *current.Route
	fields.KeyHeader = cmp.Or(r.KeyHeader, current.KeyHeader)

	moved := *current
	moved.Route = &fields
	moved.price = r.price
	return &moved
}

// routes holds the routes of one version of the policy. It never changes: a reload replaces it.
type routes struct {
	policy   *policy.Policy
	table    *routing.Table
	all      []route             // in the same order as in table
	services map[string]*service // keyed by upstream.URL.Service
	groups   []*shares.Group     // in-flight request counts, one group per service

	hasFilters      bool // true if any route has a filter
	hasLocks        bool // true if any route requires a lock
	hasFixedHeaders bool // true if the policy has response_headers
}

// describe returns the request attributes used for routing. The result aliases the request's memory.
func (rs *routes) describe(header *fasthttp.RequestHeader, r *request.Record) routing.Request {
	return apicall.Describe(r, header, rs.table)
}

// find returns the route of a request, or the error for the client.
func (rs *routes) find(q routing.Request) (*route, error) {
	r, err := rs.table.Match(&q)
	if err != nil {
		return nil, apicall.PathError(err)
	}
	if listed := &rs.all[r.Index]; listed.Route == r {
		return listed, nil
	}

	// The API might treat the path as a different one, so r combines several of the table's routes.
	combined := rs.all[r.Index]
	combined.Route = r
	combined.price = rs.all[cmp.Or(r.PricedAs, r).Index].price
	return &combined, nil
}

// covering returns the plain (non-pattern) route with the longest prefix that matches the request path. Unlike find, it
// never fails.
func (rs *routes) covering(header *fasthttp.RequestHeader) *route {
	return &rs.all[rs.table.Covering(describe.Path(header)).Index]
}

// routes returns the routes of the current policy. A reload doesn't change the route of an exchange that already holds its slots.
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

	// Close connections to upstreams that were removed from the policy.
	for name, s := range old.services {
		if rs.services[name] == nil {
			s.pool.Close()
		}
	}
	return rs
}

func (p *Proxy) policy() *policy.Policy {
	if p.admission == nil || p.admission.Policy == nil { // a proxy without a policy can still forward requests that need no credential
		return nil
	}
	return p.admission.Policy()
}

// newRoutes builds the routes of a policy. It reuses the known services, so they keep their connections and slots.
func (p *Proxy) newRoutes(from *policy.Policy, known map[string]*service) *routes {
	rs := &routes{policy: from, table: routing.New(p.settings, from), services: map[string]*service{}}
	rs.hasFixedHeaders = headerrules.DescribeFixed(from) != ""

	for _, r := range rs.table.Routes() {
		var s *service
		if r.Forwards() {
			name := r.Target.Service()
			if s = cmp.Or(rs.services[name], known[name]); s == nil {
				s = p.newService(r.Target)
			}
			rs.services[name] = s
		}
		rs.hasFilters = rs.hasFilters || len(r.Filters.Value) > 0
		rs.hasLocks = rs.hasLocks || r.Lock.Value != ""
		rs.all = append(rs.all, route{Route: r, routeSet: rs, service: s, price: apicall.NewPrice(r), sendsPlan: from.SendsPlan()})
	}

	rs.setTimeouts(p.settings.UpstreamTimeout)
	p.assignSlots(rs.services, known)
	for _, s := range rs.services {
		rs.groups = append(rs.groups, &s.requests)
	}
	return rs
}
