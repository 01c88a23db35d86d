package proxy

import "github.com/project-locks/gateway/internal/audit/requestid"

// normalizedIDHeader is the normalized name of X-Request-Id.
const normalizedIDHeader = "xrequestid"

// appendRequestID sends the gateway's request ID as X-Request-Id if the API wouldn't otherwise receive that header.
// Many frameworks log its value. The API's logs can then be matched with the gateway's, even if the API crashes before
// responding. Call it after appendClientHeaders.
func (x *exchange) appendRequestID(b []byte) []byte {
	// Don't send an ID that the client chose. The client may reuse it, and some APIs drop a request whose X-Request-Id
	// they have seen before.
	isChosenByClient := x.record.Has.RequestID

	// Don't set the header if it is listed in GATEWAY_TRUSTED_HEADERS. The API could assume that the value came from a
	// trusted proxy.
	_, isForProxies := x.proxy.trustedHeaders[normalizedIDHeader]
	if x.passesID || isChosenByClient || isForProxies || x.hookState.MaySet(normalizedIDHeader) {
		return b
	}
	return appendHeader(b, requestid.Header, x.record.RequestID)
}
