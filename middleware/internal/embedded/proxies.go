package embedded

import (
	"cmp"
	"net"
	"net/netip"
	"sync/atomic"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// hostProxies caches the host's trusted proxies. It's populated on the first request, because a handler has no access
// to its app until then.
type hostProxies struct {
	last atomic.Pointer[hostTrustedProxies]
}

type hostTrustedProxies struct {
	app      *fiber.App
	networks configs.Networks // the host's and the gateway's trusted proxies; nil if the host lists none
	header   string           // header in which the host's proxies report the client address
}

// resolveClient reports whether the request came through a proxy that the host trusts. If so, it sets the remote
// address of c to the client address reported by the proxy. The own argument lists the gateway's trusted proxies
// (GATEWAY_TRUSTED_PROXIES).
func (p *hostProxies) resolveClient(app *fiber.App, c *fasthttp.RequestCtx, own configs.Networks) bool {
	trust := p.last.Load()
	if trust == nil || trust.app != app {
		trust = trustOf(app, own)
		p.last.Store(trust)
	}

	peer := clientconn.Address(c, nil)
	if !trust.networks.Contains(peer) {
		return false
	}

	// Read only the header that this proxy sets. If that isn't X-Forwarded-For, the proxy may pass on a forged
	// X-Forwarded-For from the client.
	header := trust.header
	if own.Contains(peer) {
		header = fiber.HeaderXForwardedFor
	}

	client := clientconn.HopsIn(header, nil, c, trust.networks)[0]
	c.SetRemoteAddr(&net.TCPAddr{IP: client.AsSlice()})
	c.Request.Header.Del(fiber.HeaderXForwardedFor) // keep later steps from resolving the client address again
	return true
}

// trustOf reads the trusted proxies from the host's Fiber configuration. If there are any, the result also includes the
// gateway's own (GATEWAY_TRUSTED_PROXIES).
func trustOf(app *fiber.App, own configs.Networks) *hostTrustedProxies {
	config := app.Config()
	trust := &hostTrustedProxies{app: app, header: cmp.Or(config.ProxyHeader, fiber.HeaderXForwardedFor)}

	// Without EnableTrustedProxyCheck, Fiber trusts every peer. That would let any client spoof its address, so the
	// gateway doesn't inherit proxies from such a host.
	if !config.EnableTrustedProxyCheck || len(config.TrustedProxies) == 0 {
		return trust
	}

	trust.networks = append(trust.networks, own...)
	for _, text := range config.TrustedProxies { // like Fiber, ignore entries that can't be parsed
		if address, err := netip.ParseAddr(text); err == nil {
			address = address.Unmap()
			trust.networks = append(trust.networks, netip.PrefixFrom(address, address.BitLen()))
		} else if network, err := netip.ParsePrefix(text); err == nil {
			trust.networks = append(trust.networks, network)
		}
	}
	return trust
}
