package proxy

import "github.com/project-locks/gateway/internal/audit/requestid"

// normalizedIDHeader is the normalized name of X-Request-Id.
const normalizedIDHeader = "xrequestid"

// appendRequestID sends the gateway's id as X-Request-Id, if the API would get none. Many frameworks adopt it, so their
// logs join ours even if they crash before they respond. Call it after appendClientHeaders.
func (x *exchange) appendRequestID(b []byte) []byte {
	// Clients reuse the ids that they choose, and an API may drop a request whose X-Request-Id it has seen before.
	isChosenByClient := x.record.Has.RequestID

	// If the operator has said who sets the header, the API may rely on that.
	_, isForProxies := x.proxy.trustedHeaders[normalizedIDHeader]
	if x.passesID || isChosenByClient || isForProxies || x.hooked.MaySet(normalizedIDHeader) {
		return b
	}
	return appendHeader(b, requestid.Header, x.record.RequestID)
}
