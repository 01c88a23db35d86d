package proxy

import (
	"net/http"
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// HeaderSecret carries GATEWAY_UPSTREAM_SECRET on routes with send_secret, so that the upstream can refuse requests
// that bypassed the gateway.
const HeaderSecret = "X-Volcano-Gateway-Secret" //nolint:gosec // only the name of the header

// appendSecret appends HeaderSecret if the route enables it.
func (x *exchange) appendSecret(b []byte) []byte {
	if !x.route.SendSecret || x.proxy.secret == nil || echoesHeaders(x.record.Method) {
		return b
	}
	return appendHeader(b, HeaderSecret, x.proxy.secret)
}

// echoesHeaders reports whether servers respond to this method by echoing the request headers. TRACK is an alias for
// TRACE in older versions of IIS.
func echoesHeaders(method string) bool {
	return strings.EqualFold(method, http.MethodTrace) || strings.EqualFold(method, "TRACK")
}

// isSecret reports whether a normalized name matches HeaderSecret. It returns false if no secret is configured.
func (p *Proxy) isSecret(normalized []byte) bool {
	return p.secret != nil && string(normalized) == "xvolcanogatewaysecret"
}

// dropSecret removes HeaderSecret from a response in case the upstream echoed it.
func (p *Proxy) dropSecret(from *response) {
	if p.secret == nil {
		return
	}

	from.headers = slices.DeleteFunc(from.headers, func(h header) bool {
		var buffer [64]byte
		return p.isSecret(clientconn.NormalizeHeader(buffer[:0], h.name))
	})
}
