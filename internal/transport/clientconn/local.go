package clientconn

import (
	"slices"

	"github.com/valyala/fasthttp"
)

// proxyHeaders lists the headers that common proxies add.
var proxyHeaders = []string{"X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-Ip", "Forwarded", "Via"}

// IsLocal reports whether a request came straight from this machine. A proxy on this machine may be serving any client,
// so a request with a proxy's header isn't local, whether or not the gateway trusts that proxy.
func IsLocal(c *fasthttp.RequestCtx) bool {
	peer := addressOf(c.RemoteAddr())
	isUnixSocket := peer.IsUnspecified()
	if !peer.IsLoopback() && !isUnixSocket && peer != addressOf(c.LocalAddr()) {
		return false
	}

	// By default, nginx adds no proxy headers, but it forwards requests as HTTP/1.0.
	if string(c.Request.Header.Protocol()) == "HTTP/1.0" {
		return false
	}
	return !slices.ContainsFunc(proxyHeaders, func(name string) bool { return len(c.Request.Header.Peek(name)) > 0 })
}
