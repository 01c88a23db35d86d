package request

import (
	"bytes"
	"cmp"
	"strings"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/audit/requestid"
	"github.com/project-locks/gateway/internal/protocol"
)

// minMaskedCredential is how long a credential must be before it is masked in logged request ids. Without a minimum, a
// mistake like "Bearer 1" would mask every 1 in the ids.
const minMaskedCredential = 12

// An id is left out of the log if a request exceeds these limits, because searching it for secrets would be slow.
const (
	maxSearchedID     = 2 * auth.MaxLength // bytes
	maxSearchedTokens = 16
)

// externalIDs holds the ids that other systems assigned to a request. They may contain secrets, so log them only
// through addIDs, which masks them.
type externalIDs struct {
	request     string   // the request's first X-Request-Id
	added       string   // the request's last X-Request-Id, if hasSeveral is set
	hasSeveral  bool     // true if the request has more than one X-Request-Id
	IsFromProxy bool     // true if the request's X-Request-Id came from a trusted proxy
	response    string   // the response's X-Request-Id
	trace       string   // the trace id
	tokens      []string // the values of the request's lock token header
	bearer      []byte   // the request's Bearer token, possibly unverified; nil if there is no X-Request-Id
}

// readIDs fills in r.ids from the request headers.
func (r *Record) readIDs(h *fasthttp.RequestHeader) {
	if r.Has.noAuditedIDs && r.Span == nil {
		return
	}

	if sent := h.PeekAll(requestid.Header); len(sent) > 0 {
		r.ExternalIDs.request = string(sent[0])
		if len(sent) > 1 {
			r.ExternalIDs.added, r.ExternalIDs.hasSeveral = string(sent[len(sent)-1]), true
		}
		r.ExternalIDs.bearer = bytes.Clone(CutBearer(h.PeekAll(fiber.HeaderAuthorization)))
	}

	if r.Span != nil && r.Span.SpanContext().HasTraceID() {
		r.ExternalIDs.trace = r.Span.SpanContext().TraceID().String()
	} else {
		r.ExternalIDs.trace = requestid.TraceID(TraceHeaders{h}.Get("traceparent"))
	}

	for _, token := range h.PeekAll(protocol.HeaderLockToken) {
		r.ExternalIDs.tokens = append(r.ExternalIDs.tokens, string(token))
	}
}

// isLockToken reports whether the request sends id as a lock token.
func isLockToken(h *fasthttp.RequestHeader, id string) bool {
	for _, token := range h.PeekAll(protocol.HeaderLockToken) {
		if bytes.EqualFold(token, []byte(id)) {
			return true
		}
	}
	return false
}

// readResponseID records the response's X-Request-Id, unless that id is already known.
func (r *Record) readResponseID(h *fasthttp.ResponseHeader) {
	if id := h.Peek(requestid.Header); r.ExternalIDs.response == "" && string(id) != r.RequestID {
		r.ExternalIDs.response = string(id)
	}
}

// ReadHostResponseID is like readResponseID, but for an app that embeds the gateway. The app might not normalize header
// names, so this also looks for Fiber's spelling, X-Request-ID.
func (r *Record) ReadHostResponseID(h *fasthttp.ResponseHeader) {
	r.ExternalIDs.response = cmp.Or(string(h.Peek(fiber.HeaderXRequestID)), string(h.Peek(requestid.Header)))
}

// addIDs adds the request's X-Request-Id, the trace id and the upstream's request id to e. Duplicate ids are omitted to
// save space in the history.
func (r *Record) addIDs(e *audit.Event) {
	// Overwrite the ids with their masked versions. Masking needs the request's credential, which may be gone by the
	// time the request's last audit line is written.
	ids := &r.ExternalIDs
	ids.request = r.withoutSecrets(ids.request)
	ids.added = r.withoutSecrets(ids.added)
	ids.response = r.withoutSecrets(ids.response)
	ids.trace = r.withoutSecrets(ids.trace)

	switch {
	case ids.IsFromProxy && ids.hasSeveral: // haproxy adds its id after the client's instead of replacing it
		e.ProxyRequestID = ids.added
		e.ClientRequestID = unlessRepeated(ids.request, e)
	case ids.IsFromProxy:
		e.ProxyRequestID = ids.request
	default:
		e.ClientRequestID = unlessRepeated(ids.request, e)
	}
	e.TraceID = unlessRepeated(ids.trace, e)
	e.UpstreamRequestID = unlessRepeated(ids.response, e)
}

func unlessRepeated(id string, e *audit.Event) string {
	if id == "" || requestid.Duplicates(id, e.IDs()...) {
		return ""
	}
	return id
}

// withoutSecrets returns a version of id that is safe to log. It returns "" if id contains the request's lock token,
// which would let anyone reading the log take over the lease.
func (r *Record) withoutSecrets(id string) string {
	if id == "" || len(id) > maxSearchedID || len(r.ExternalIDs.tokens) > maxSearchedTokens {
		return ""
	}

	folded := foldToken(id)
	for _, token := range r.ExternalIDs.tokens {
		if token = foldToken(token); token != "" && strings.Contains(folded, token) {
			return ""
		}
	}

	// Adopted API keys have no fixed format, so no pattern can find them. Mask the exact credential that the request sent.
	for _, credential := range [...][]byte{r.SentCredential, r.ExternalIDs.bearer} {
		if minMaskedCredential <= len(credential) && len(credential) <= len(id) {
			id = strings.ReplaceAll(id, string(credential), "[token]")
		}
	}
	return requestid.Cut(MaskedStart(id))
}

func foldToken(text string) string { return strings.ToLower(strings.ReplaceAll(text, "-", "")) }
