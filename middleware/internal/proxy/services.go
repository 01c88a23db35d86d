package proxy

import (
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/browser"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/internal/transport/upstream"
	"github.com/project-locks/gateway/middleware/internal/proxy/lifetime"
	"github.com/project-locks/gateway/middleware/internal/proxy/slots"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// kind classifies exchanges. Each kind has its own slots so that long-lived exchanges can't starve short ones.
type kind int

const (
	kindRequest kind = iota
	kindUpload
	kindWebSocket
	kindEventStream // a subscription: a GET that accepts an event stream
	kindPostStream  // a non-GET request that accepts an event stream, such as an LLM prompt
)

var kindNames = [...]string{
	kindRequest: "request", kindUpload: "upload", kindWebSocket: "websocket", kindEventStream: "event_stream", kindPostStream: "answer",
}

func kindOf(c *fasthttp.RequestCtx, r *request.Record) kind {
	switch {
	case r.Has.Upgrade && browser.WantsWebSocket(&c.Request.Header):
		return kindWebSocket
	case hasStreamedBody(c):
		return kindUpload
	case !browser.WantsEventStream(&c.Request.Header):
		return kindRequest
	case c.IsGet():
		return kindEventStream
	}
	return kindPostStream
}

// service is the state of one upstream. It is shared by routes to the same hosts and survives policy reloads.
type service struct {
	scheme, hosts string   // as written in the upstream's URL
	addresses     []string // the hosts, normalized for comparison
	pool          *upstream.Pool
	app           appDetector
	*serviceSlots
}

// serviceSlots holds all of an upstream's slots. They are preserved even when its instance list changes.
type serviceSlots struct {
	slots     [len(kindNames)]*slots.Slots
	abandoned [len(kindNames)]lifetime.Limit
	capacity  *slots.Slots // shared by all kinds; nil without GATEWAY_UPSTREAM_CAPACITY
	requests  shares.Group
}

// newService returns a service without slots.
func (p *Proxy) newService(u upstream.URL) *service {
	return &service{scheme: u.Scheme, hosts: u.Host, addresses: u.Addresses(), pool: p.descriptors.NewPool(u)}
}

// assignSlots assigns slots to the services that a new policy adds. A new service inherits the slots of a removed one
// if the two have an instance in common. Fresh slots wouldn't account for the requests still in flight to that
// instance, so it could receive more than the limit allows.
func (p *Proxy) assignSlots(services, known map[string]*service) {
	removed := map[string]*service{} // services removed from the policy, indexed by each of their addresses
	for name, old := range known {
		if services[name] == nil {
			for _, address := range old.addresses {
				removed[address] = old
			}
		}
	}

	for _, s := range services {
		if s.serviceSlots != nil {
			continue
		}

		i := slices.IndexFunc(s.addresses, func(address string) bool { return removed[address] != nil })
		if i < 0 {
			s.serviceSlots = p.newSlots()
			continue
		}

		old := removed[s.addresses[i]]
		s.serviceSlots = old.serviceSlots
		for _, address := range old.addresses { // only one service may inherit the slots
			delete(removed, address)
		}
	}
}

func (p *Proxy) newSlots() *serviceSlots {
	s := &serviceSlots{}
	for k := range s.slots {
		s.slots[k] = slots.New(p.limit(kind(k)))
		s.abandoned[k].Max = maxAbandoned(p.limit(kind(k)))
	}
	if limit := p.settings.UpstreamCapacity; limit > 0 {
		s.capacity = slots.New(limit)
	}
	return s
}

func (p *Proxy) limit(k kind) int {
	s := &p.settings
	return [...]int{
		kindRequest: s.UpstreamMaxConns, kindUpload: s.UpstreamMaxUploads,
		kindWebSocket: s.UpstreamMaxWebSockets, kindEventStream: s.UpstreamMaxWebSockets, kindPostStream: s.UpstreamMaxWebSockets,
	}[k]
}

// Instance is the state of one address of an upstream, as this gateway sees it.
type Instance struct {
	Service     string    // scheme and hosts of the upstream; routes to the same hosts share their instances
	Host        string    // the host as written in the upstream's URL
	Address     string    // IP:PORT; empty until the host is resolved
	State       string    // unused (no request yet), up, failing (it responds with errors) or unreachable
	Active      int       // number of in-flight requests, including open WebSockets and event streams
	LastAttempt time.Time // when the last attempt to reach it failed; meaningful only if it's unreachable
}

// Instances returns the instances of all upstreams, ordered by service.
func (p *Proxy) Instances() (all []Instance) {
	services := p.routes().services
	for _, name := range slices.Sorted(maps.Keys(services)) {
		for _, status := range services[name].pool.Status() {
			all = append(all, Instance(status))
		}
	}
	return all
}

// Slots returns, for each kind of exchange, a function that reports slot usage and the limit. If upstream capacity is
// limited, the map also has a "capacity" entry.
func (p *Proxy) Slots() map[string]func() telemetry.Slots {
	all := map[string]func() telemetry.Slots{}
	for k, name := range kindNames {
		all[name] = p.measureSlots(p.limit(kind(k)), &p.withoutSlot[k], func(s *service) *slots.Slots { return s.slots[k] })
	}
	if limit := p.settings.UpstreamCapacity; limit > 0 { // omit a zero limit, since an alert rule divides by it
		all["capacity"] = p.measureSlots(limit, &p.withoutCapacity, func(s *service) *slots.Slots { return s.capacity })
	}
	return all
}

// measureSlots returns a function that reports usage for one kind of slot. With several upstreams it reports the
// busiest, because a total would hide an upstream that has run out.
func (p *Proxy) measureSlots(limit int, failed *atomic.Int64, of func(*service) *slots.Slots) func() telemetry.Slots {
	return func() telemetry.Slots {
		stats := telemetry.Slots{Limit: limit, Failed: int(failed.Load())}
		for _, s := range p.routes().services {
			stats.Used = max(stats.Used, of(s).Used())
		}
		return stats
	}
}
