package proxy

import (
	"bytes"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/middleware/internal/apicall"
)

// buildRequest serializes the request head into x.request, along with the body if it's small. On a retry it rebuilds
// only the head, which depends on the instance and the fence.
func (x *exchange) buildRequest() error {
	if x.headSize > 0 {
		head := x.appendHead(nil)
		x.request = slices.Replace(x.request, 0, x.headSize, head...)
		x.headSize = len(head)
		return nil
	}

	x.request = x.appendHead(x.request[:0])
	x.headSize = len(x.request)

	length := x.client.Request.Header.ContentLength()
	if length <= 0 || x.kind == kindUpload {
		return nil
	}
	x.request = slices.Grow(x.request, length)[:x.headSize+length]
	if _, err := io.ReadFull(x.client.RequestBodyStream(), x.request[x.headSize:]); err != nil {
		return errIncompleteBody
	}
	return nil
}

// appendHead appends the request line and headers of the upstream request.
func (x *exchange) appendHead(b []byte) []byte {
	settings, header := &x.proxy.settings, &x.client.Request.Header
	b = append(b, x.record.Method...)
	b = append(b, ' ')
	targetStart := len(b)
	b = x.route.AppendTarget(b, header.RequestURI())
	target := b[targetStart:]
	b = append(b, " HTTP/1.1\r\n"...)

	host := header.Host()
	if settings.ProxyHost == configs.ProxyHostRewrite || len(host) == 0 {
		b = appendHeader(b, fiber.HeaderHost, x.conn.Host())
	} else {
		b = appendHeader(b, fiber.HeaderHost, host)
	}

	b = x.appendClientHeaders(b)
	b = x.appendForwarded(b)
	b = apicall.AppendIdentity(x.record, b, x.route.sendsPlan)
	b = x.appendStamp(b, target)
	b = x.appendSecret(b)
	b = x.appendRequestID(b)
	b = x.appendVia(b)

	// Finish with the framing headers: WebSocket upgrade, no body, chunked or fixed length.
	length, body := header.ContentLength(), x.client.RequestBodyStream()
	switch {
	case x.kind == kindWebSocket:
		return append(b, "Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n"...)
	case body == nil && !hasBodyByDefault(x.record.Method):
		return append(b, "\r\n"...)
	case length < 0:
		return append(b, "Transfer-Encoding: chunked\r\n\r\n"...)
	}
	b = append(b, "Content-Length: "...)
	b = strconv.AppendInt(b, int64(length), 10)
	return append(b, "\r\n\r\n"...)
}

// hasBodyByDefault reports whether requests with this method usually have a body. A server may then expect
// Content-Length even if the body is empty.
func hasBodyByDefault(method string) bool {
	return method == fiber.MethodPost || method == fiber.MethodPut || method == fiber.MethodPatch
}

func appendHeader[N, V string | []byte](b []byte, name N, value V) []byte {
	b = append(b, name...)
	b = append(b, ": "...)
	b = append(b, value...)
	return append(b, "\r\n"...)
}

// appendClientHeaders appends the client's forwardable headers unchanged, followed by the tracing and hook headers.
// fasthttp has already validated the syntax of the client's headers.
func (x *exchange) appendClientHeaders(b []byte) []byte {
	header := &x.client.Request.Header
	var named map[string]bool
	if x.record.Has.Connection {
		named = clientconn.NamedInConnection(header)
	}

	var buffer [64]byte
	for line := range bytes.Lines(header.RawHeaders()) {
		line, _, _ = cutLine(line)
		name, value := parseHeader(line)
		if len(name) == 0 {
			continue // the empty line at the end
		}

		normalized := clientconn.NormalizeHeader(buffer[:0], name)
		if !x.proxy.trustedHeaders.mayPass(name, normalized, x.fromTrustedProxy) || x.isReserved(normalized) || x.hookState.Drops(name, normalized) {
			continue
		}
		if string(normalized) == "authorization" {
			if x.isUncheckedCredential(value) {
				continue
			}
			x.authenticatesConn = x.authenticatesConn || authenticatesConnection(value)
		} else if named[string(normalized)] && !x.proxy.trustedHeaders.isSetByProxy(normalized) {
			// Drop headers listed in Connection, which are hop-by-hop, unless a trusted proxy set them. HAProxy
			// forwards the client's Connection header, so a client could otherwise remove the proxy's headers just by
			// listing them.
			continue
		}

		x.passesID = x.passesID || string(normalized) == normalizedIDHeader
		x.hasMarks = x.hasMarks || string(normalized) == "xvolcanovia" // any spelling, because a proxy may change it
		b = appendHeader(b, name, value)
	}

	for name, value := range x.trace {
		if !x.isSetByHook(name) {
			b = appendHeader(b, name, value)
		}
	}
	return x.appendHookHeaders(b)
}

// isReserved reports whether an otherwise ordinary client header must be dropped because of the current settings or policy.
func (x *exchange) isReserved(normalized []byte) bool {
	switch string(normalized) {
	case "acceptencoding": // the gateway can't read the cost from a compressed body
		return x.route.price.IsInBody()
	case "xrealip":
		return x.route.routeSet.policy.SendsRealIP()
	case "traceparent", "tracestate": // replaced by the gateway's own tracing headers, if any
		return len(x.trace) > 0 || x.proxy.tracing.DropsClientsTrace()
	}
	return x.route.price.IsHeader(normalized) || x.proxy.isSecret(normalized) || x.isTraceHeader(normalized)
}

// isTraceHeader reports whether the propagator has written a header with this normalized name, such as baggage or b3.
func (x *exchange) isTraceHeader(normalized []byte) bool {
	for name := range x.trace {
		var buffer [64]byte
		if bytes.Equal(clientconn.NormalizeHeader(buffer[:0], []byte(name)), normalized) {
			return true
		}
	}
	return false
}

// forwardedValue returns the value of a trusted proxy's X-Forwarded header, or "" if the gateway doesn't trust that header.
func (p *Proxy) forwardedValue(c *fasthttp.RequestCtx, name string) string {
	if !clientconn.TrustsHeader(p.settings.TrustedHeaders, name) {
		return ""
	}
	return clientconn.AgreedValue(&c.Request.Header, name)
}

// originalURL returns the scheme and host that the client used.
func (p *Proxy) originalURL(c *fasthttp.RequestCtx, fromTrustedProxy bool) (proto string, host []byte) {
	proto, host = clientconn.Scheme(c), c.Request.Header.Host()
	if !fromTrustedProxy {
		return proto, host
	}

	if reported := strings.ToLower(p.forwardedValue(c, fiber.HeaderXForwardedProto)); slices.Contains([]string{"http", "https", "ws", "wss"}, reported) {
		proto = reported
	}
	if reported := p.forwardedValue(c, fiber.HeaderXForwardedHost); reported != "" && isHost(reported) {
		host = []byte(reported)
	}
	return proto, host
}

// appendForwarded tells the upstream where the request comes from.
func (x *exchange) appendForwarded(b []byte) []byte {
	proto, host := x.proxy.originalURL(x.client, x.fromTrustedProxy)
	b = append(b, "X-Forwarded-For: "...)
	for i, hop := range x.hops {
		if i > 0 {
			b = append(b, ", "...)
		}
		b = hop.AppendTo(b)
	}
	b = append(b, "\r\n"...)
	b = x.appendRealIP(b)
	b = appendHeader(b, fiber.HeaderXForwardedProto, proto)
	if len(host) > 0 {
		b = appendHeader(b, fiber.HeaderXForwardedHost, host)
	}

	if x.route.Stripped != "" {
		b = appendHeader(b, "X-Forwarded-Prefix", x.route.Stripped) // if a trusted proxy sent a prefix too, this one follows it
	}
	return b
}

// appendRealIP appends an X-Real-IP header with the client's address if the policy enables it and no hook has set it.
func (x *exchange) appendRealIP(b []byte) []byte {
	const name = "X-Real-IP"
	if !x.route.routeSet.policy.SendsRealIP() || x.isSetByHook(name) {
		return b
	}
	return appendHeader(b, name, x.hops[0].String())
}
