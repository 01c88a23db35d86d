package proxy

import "github.com/project-locks/gateway/internal/audit/requestid"

// normalizedIDHeader is the normalized name of X-Request-Id.
const normalizedIDHeader = "xrequestid"

// appendRequestID sends the gateway's request ID as X-Request-Id if the API wouldn't otherwise receive one. Many
// frameworks adopt this ID, so their logs can be correlated with the gateway's even if they crash before responding.
// Call it after appendClientHeaders.
func (x *exchange) appendRequestID(b []byte) []byte {
	// Client-chosen IDs may be reused, and an API may drop a request whose X-Request-Id it has seen before.
	isChosenByClient := x.record.Has.RequestID

	// If the header is listed in GATEWAY_TRUSTED_HEADERS, the API may assume that it comes from a trusted proxy.
	_, isForProxies := x.proxy.trustedHeaders[normalizedIDHeader]
	if x.passesID || isChosenByClient || isForProxies || x.hooked.MaySet(normalizedIDHeader) {
		return b
	}
	return appendHeader(b, requestid.Header, x.record.RequestID)
}
