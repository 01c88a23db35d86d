package clientconn

import (
	"net"
	"slices"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/transport/socket"
)

// IsLocal reports whether a request came straight from this machine. A proxy on this machine may be serving any client,
// so a request with a proxy's header isn't local, whether or not the gateway trusts that proxy.
func IsLocal(c *fasthttp.RequestCtx) bool {
	var bound net.Addr // unknown for an app's listener
	if client, ok := socket.Unwrap[*Conn](c.Conn()); ok {
		bound = client.listener.Addr()
	}

	isUnixSocket := addressOf(c.RemoteAddr()).IsUnspecified()
	if !isUnixSocket && !IsLocalPeer(bound, c.LocalAddr(), c.RemoteAddr()) {
		return false
	}

	hasHeader := func(name string) bool { return len(c.Request.Header.Peek(name)) > 0 }
	return !IsProxied(hasHeader, string(c.Request.Header.Protocol()) == "HTTP/1.0")
}

// IsLocalPeer reports whether a TCP connection from peer to own comes from this machine. bound is the listener's
// address, or nil if it's unknown.
//
// On a listener for all interfaces, only connections to a loopback address count. A local source address isn't enough,
// because service meshes and rootless containers relay other machines' connections from such an address.
func IsLocalPeer(bound, own, peer net.Addr) bool {
	source := addressOf(peer)
	isOverLoopback := source.IsLoopback() && addressOf(own).IsLoopback()
	isFromBoundAddress := source == addressOf(bound) && !source.IsUnspecified() // how local clients reach a listener on one interface
	return isOverLoopback || isFromBoundAddress
}

// proxyHeaders lists headers that proxies add to a request. The gateway's own routes add X-Forwarded-For.
var proxyHeaders = []string{"X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-Ip", "Forwarded", "Via"}

// IsProxied reports whether a request shows signs of an HTTP proxy. By default, nginx adds no header, but it forwards
// with HTTP/1.0, which browsers, curl and the gateway's clients don't use.
func IsProxied(hasHeader func(name string) bool, isHTTP10 bool) bool {
	return isHTTP10 || slices.ContainsFunc(proxyHeaders, hasHeader)
}
