package proxy

import (
	"maps"
	"slices"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/browser"
	"github.com/project-locks/gateway/internal/edge/upstream"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/middleware"
)

// kind is a kind of exchange. Each kind has its own slots, so that long exchanges can't block short ones.
type kind int

const (
	kindRequest kind = iota
	kindUpload
	kindWebSocket
	kindEventStream
)

var kindNames = [...]string{kindRequest: "request", kindUpload: "upload", kindWebSocket: "websocket", kindEventStream: "event_stream"}

func kindOf(c *fasthttp.RequestCtx, r *middleware.Record) kind {
	switch {
	case r.Has.Upgrade && browser.WantsWebSocket(&c.Request.Header):
		return kindWebSocket
	case hasStreamedBody(c):
		return kindUpload
	case browser.WantsEventStream(&c.Request.Header):
		return kindEventStream
	}
	return kindRequest
}

// service is the state of one upstream. Routes to the same hosts share it, and it survives a reload of the policy.
type service struct {
	scheme, hosts string // as written in the upstream's URL
	pool          *upstream.Pool
	slots         [len(kindNames)]*slots
}

func (p *Proxy) newService(u upstream.URL) *service {
	s := &service{scheme: u.Scheme, hosts: u.Host, pool: upstream.NewPool(u)}
	for k := range s.slots {
		s.slots[k] = newSlots(p.limit(kind(k)))
	}
	return s
}

func (p *Proxy) limit(k kind) int {
	s := &p.settings
	return [...]int{
		kindRequest: s.UpstreamMaxConns, kindUpload: s.UpstreamMaxUploads,
		kindWebSocket: s.UpstreamMaxWebSockets, kindEventStream: s.UpstreamMaxWebSockets,
	}[k]
}

// Instance is the state of one address of an upstream, as this gateway sees it.
type Instance struct {
	Service string // scheme and hosts of the upstream; routes to the same hosts share their instances
	Host    string // the host as written in the upstream's URL
	Address string // IP:PORT; empty while the host hasn't been looked up
	State   string // unused (no request yet), up, failing (it responds with errors) or unreachable
	Active  int    // number of requests in progress, including open WebSockets and event streams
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

// Slots returns, for each kind of exchange, how many are in progress and how many are allowed. With several
// upstreams it describes the busiest one, because a sum would hide that one of them has no slot left.
func (p *Proxy) Slots() map[string]func() telemetry.Slots {
	all := map[string]func() telemetry.Slots{}
	for k, name := range kindNames {
		all[name] = func() telemetry.Slots {
			stats := telemetry.Slots{Limit: p.limit(kind(k)), Failed: int(p.withoutSlot[k].Load())}
			for _, s := range p.routes().services {
				stats.Used = max(stats.Used, s.slots[k].used())
			}
			return stats
		}
	}
	return all
}
