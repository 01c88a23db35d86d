package proxy

import (
	"net/http"
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// HeaderSecret has GATEWAY_UPSTREAM_SECRET on routes with send_secret, so that the upstream can refuse requests that
// haven't passed the gateway.
const HeaderSecret = "X-Volcano-Gateway-Secret" //nolint:gosec // only the name of the header

// appendSecret appends the header with the secret, if the route asks for it.
func (x *exchange) appendSecret(b []byte) []byte {
	if !x.route.SendSecret || x.proxy.secret == nil || echoesHeaders(x.record.Method) {
		return b
	}
	return appendHeader(b, HeaderSecret, x.proxy.secret)
}

// echoesHeaders reports whether a server would respond to this method with the request's headers. TRACK is the name
// of TRACE in older versions of IIS.
func echoesHeaders(method string) bool {
	return strings.EqualFold(method, http.MethodTrace) || strings.EqualFold(method, "TRACK")
}

// isSecret reports whether a header is that of the secret, in any spelling. Without a secret, it's an ordinary header.
func (p *Proxy) isSecret(normalized []byte) bool {
	return p.secret != nil && string(normalized) == "xvolcanogatewaysecret"
}

// dropSecret removes the secret's header from a response, in case the upstream has echoed it.
func (p *Proxy) dropSecret(from *response) {
	if p.secret == nil {
		return
	}

	from.headers = slices.DeleteFunc(from.headers, func(h header) bool {
		var buffer [64]byte
		return p.isSecret(clientconn.NormalizeHeader(buffer[:0], h.name))
	})
}
