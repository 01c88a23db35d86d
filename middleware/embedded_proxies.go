package middleware

import (
	"cmp"
	"net"
	"net/netip"
	"sync/atomic"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/edge/clientconn"
)

// hostProxies remembers which proxies the host trusts. A handler learns its app only with a request.
type hostProxies struct{ last atomic.Pointer[hostTrust] }

type hostTrust struct {
	app      *fiber.App
	networks configs.Networks // the host's and the gateway's; nil if the host lists none
	header   string           // in which the host's proxies report the client
}

// resolveClient makes the client that the host's proxies report the peer of c, and reports whether there was such a
// proxy. own are the proxies of GATEWAY_TRUSTED_PROXIES.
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
	header := trust.header // a proxy that sets this one may pass a client's X-Forwarded-For on unchanged
	if own.Contains(peer) {
		header = fiber.HeaderXForwardedFor
	}
	client := clientconn.HopsIn(header, nil, c, trust.networks)[0]
	c.SetRemoteAddr(&net.TCPAddr{IP: client.AsSlice()})
	c.Request.Header.Del(fiber.HeaderXForwardedFor) // it must not be read a second time
	return true
}

func trustOf(app *fiber.App, own configs.Networks) *hostTrust {
	config := app.Config()
	trust := &hostTrust{app: app, header: cmp.Or(config.ProxyHeader, fiber.HeaderXForwardedFor)}
	if !config.EnableTrustedProxyCheck || len(config.TrustedProxies) == 0 { // without the check, Fiber believes everyone
		return trust
	}
	trust.networks = append(trust.networks, own...)
	for _, text := range config.TrustedProxies { // Fiber ignores those that it can't parse, too
		if address, err := netip.ParseAddr(text); err == nil {
			address = address.Unmap()
			trust.networks = append(trust.networks, netip.PrefixFrom(address, address.BitLen()))
		} else if network, err := netip.ParsePrefix(text); err == nil {
			trust.networks = append(trust.networks, network)
		}
	}
	return trust
}
