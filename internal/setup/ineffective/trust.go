package ineffective

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/quota/limitdef"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// forwardedHeaders lists the headers that are accepted from a trusted proxy even if they aren't in
// GATEWAY_TRUSTED_HEADERS. The risk field describes what a client can do if the proxy doesn't overwrite the header.
var forwardedHeaders = []struct{ name, risk string }{
	{"X-Forwarded-For", "forge its address and evade its limit"},
	{"X-Forwarded-Proto", "choose the scheme that the API sees"},
	{"X-Forwarded-Host", "choose the host that the API sees"},
}

// trust warns about the settings for proxies in front of the gateway.
func (f *finder) trust() {
	hasProxies := len(f.TrustedProxies) > 0
	hasHeaders := len(f.TrustedHeaders) > 0
	trustsAHeader := slices.ContainsFunc(f.TrustedHeaders, func(name string) bool { return !strings.HasPrefix(name, "-") })

	switch {
	case hasProxies && hasHeaders:
		f.forwardedHeaders()
	case hasProxies:
		f.warnAboutHeaders("not set, so clients can pass forged headers like X-Real-IP and X-Forwarded-User to the API through a trusted proxy; " +
			"list the headers that the proxy sets, like X-Forwarded-For,X-Forwarded-Proto,X-Forwarded-Host")
	case trustsAHeader: // entries starting with "-" only strip a header, which works without a proxy
		f.warnAboutHeaders("no proxy is trusted, so these headers never reach the API; " +
			"set GATEWAY_TRUSTED_PROXIES, or put a minus sign before each header that should only be removed")
	}

	isRealIP := func(name string) bool { return strings.EqualFold(name, "X-Real-IP") }
	if f.policy.SendsRealIP() && slices.ContainsFunc(f.TrustedHeaders, isRealIP) {
		f.warnAboutHeaders("lists X-Real-IP, but the policy sets send_real_ip, so the proxy's own header never reaches the API; " +
			"remove send_real_ip, or list only the other headers that the proxy sets, like X-Forwarded-For")
	}
}

// forwardedHeaders warns about each X-Forwarded header that is trusted without being listed in GATEWAY_TRUSTED_HEADERS.
// It also warns if per-caller limits can't tell anonymous clients apart because X-Forwarded-For is ignored.
func (f *finder) forwardedHeaders() {
	for _, header := range forwardedHeaders {
		isListed := slices.ContainsFunc(f.TrustedHeaders, func(name string) bool { return strings.EqualFold(name, header.name) })
		if !isListed && clientconn.TrustsHeader(f.TrustedHeaders, header.name) {
			f.warnAboutHeaders(fmt.Sprintf("%s isn't listed but is trusted by default, so a client may be able to %s; "+
				"add %[1]s if the proxy sets it, or -%[1]s if it doesn't", header.name, header.risk))
		}
	}

	limitsCallers := f.setsLimit(func(l limitdef.Limit) bool { return l.Owner == limitdef.Caller || l.Owner == limitdef.Address })
	if limitsCallers && !clientconn.TrustsHeader(f.TrustedHeaders, "X-Forwarded-For") {
		f.warnAboutHeaders("has -X-Forwarded-For, so all anonymous clients appear to have the proxy's address " +
			"and share one per-caller or per-IP limit; configure the proxy to set X-Forwarded-For, then remove the minus sign")
	}
}

func (f *finder) warnAboutHeaders(text string) {
	f.warnings = append(f.warnings, "GATEWAY_TRUSTED_HEADERS: "+text)
}

// proxyProtocol warns about settings that would let a client forge a PROXY header.
func (f *finder) proxyProtocol() {
	switch {
	case len(f.ProxyProtocolFrom) == 0:
		f.variable("no peer may send a PROXY header; set GATEWAY_PROXY_PROTOCOL_FROM", "GATEWAY_PROXY_PROTOCOL_OPTIONAL")
	case f.ProxyProtocolOptional:
		f.warnings = append(f.warnings, "GATEWAY_PROXY_PROTOCOL_OPTIONAL: clients can forge their addresses "+
			"until the load balancer sends a PROXY header, so remove this setting as soon as it does")
	}

	if coversAllAddresses(f.ProxyProtocolFrom) {
		f.warnings = append(f.warnings, "GATEWAY_PROXY_PROTOCOL_FROM: has a /0 network, "+
			"so any peer can forge its address; list only the load balancers")
	}
}

func coversAllAddresses(networks []netip.Prefix) bool {
	return slices.ContainsFunc(networks, func(network netip.Prefix) bool { return network.Bits() == 0 })
}
