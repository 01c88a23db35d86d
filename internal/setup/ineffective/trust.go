package ineffective

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// trust warns about the settings for proxies in front of the gateway.
func (f *finder) trust() {
	hasProxies := len(f.TrustedProxies) > 0
	trustsAHeader := slices.ContainsFunc(f.TrustedHeaders, func(name string) bool { return !strings.HasPrefix(name, "-") })
	if trustsAHeader && !hasProxies { // entries starting with "-" only strip a header, which works without a proxy
		f.warnAboutHeaders("no proxy is trusted, so these headers never reach the API; " +
			"set GATEWAY_TRUSTED_PROXIES, or put a minus sign before each header that should only be removed")
	}

	limitsCallers := f.setsLimit(func(l limitdef.Limit) bool { return l.Owner == limitdef.Caller || l.Owner == limitdef.Address })
	if hasProxies && limitsCallers && !clientconn.TrustsHeader(f.TrustedHeaders, "X-Forwarded-For") {
		f.warnAboutHeaders("has -X-Forwarded-For, so all anonymous clients appear to have the proxy's address " +
			"and share one per-caller or per-IP limit; configure the proxy to set X-Forwarded-For, then remove the minus sign")
	}

	isRealIP := func(name string) bool { return strings.EqualFold(name, "X-Real-IP") }
	if f.policy.SendsRealIP() && slices.ContainsFunc(f.TrustedHeaders, isRealIP) {
		f.warnAboutHeaders("lists X-Real-IP, but the policy sets send_real_ip, so the proxy's own header never reaches the API; " +
			"remove send_real_ip, or remove X-Real-IP from the list")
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
