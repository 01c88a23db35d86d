package middleware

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

// hostProxies caches which proxies the host trusts. It's filled by the first request, because a handler can't see
// its app before that.
type hostProxies struct {
	last atomic.Pointer[hostTrustedProxies]
}

type hostTrustedProxies struct {
	app      *fiber.App
	networks configs.Networks // the host's and the gateway's trusted proxies; nil if the host lists none
	header   string           // header in which the host's proxies report the client
}

// resolveClient reports whether the request came through a proxy that the host trusts. If so, it sets the remote
// address of c to the client that the proxy reports. own lists the proxies of GATEWAY_TRUSTED_PROXIES.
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

	// Read only the header that this proxy sets. A proxy that uses another header may pass on a client's
	// X-Forwarded-For unchanged.
	header := trust.header
	if own.Contains(peer) {
		header = fiber.HeaderXForwardedFor
	}

	client := clientconn.HopsIn(header, nil, c, trust.networks)[0]
	c.SetRemoteAddr(&net.TCPAddr{IP: client.AsSlice()})
	c.Request.Header.Del(fiber.HeaderXForwardedFor) // otherwise later steps would look for the client in it again
	return true
}

// trustOf reads the trusted proxies from the host's Fiber configuration. If the host lists any, it adds own, the
// proxies of GATEWAY_TRUSTED_PROXIES.
func trustOf(app *fiber.App, own configs.Networks) *hostTrustedProxies {
	config := app.Config()
	trust := &hostTrustedProxies{app: app, header: cmp.Or(config.ProxyHeader, fiber.HeaderXForwardedFor)}

	// Without EnableTrustedProxyCheck, Fiber trusts every peer. Any client could then choose its address, so the
	// gateway takes over no proxies from such a host.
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
