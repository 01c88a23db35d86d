package policy

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
	"golang.org/x/net/http/httpguts"
)

// maxFixedHeaderBytes limits the total size of the names and values in response_headers.
const maxFixedHeaderBytes = 8 << 10

// fixedHeader is an entry in response_headers.
type fixedHeader struct{ name, value string }

// ResponseHeaders iterates over the names and values in response_headers. An empty value means that the header is
// removed from the API's response.
func (p *Policy) ResponseHeaders(yield func(name, value string) bool) {
	for _, h := range p.orDefault().responseHeaders {
		if !yield(h.name, h.value) {
			return
		}
	}
}

// SendsRealIP reports whether the gateway sends the client's address to the API in X-Real-IP (send_real_ip: true).
func (p *Policy) SendsRealIP() bool { return p.orDefault().sendsRealIP }

// Compresses reports whether the gateway compresses the API's responses (compress: true).
func (p *Policy) Compresses() bool { return p.orDefault().compresses }

// forbiddenHeaders lists the headers that aren't allowed in response_headers, grouped by reason. Names are lowercase,
// and a trailing * matches any suffix.
var forbiddenHeaders = []struct {
	why   string
	names []string
}{{
	why: "controls the connection or the response's framing; remove it",
	names: []string{
		"connection", "keep-alive", "te", "trailer", "transfer-encoding", "upgrade", "proxy-*", "http2-settings", "sec-websocket-*",
		"content-length", "content-encoding",
	},
}, {
	why:   "is a CORS header; use the route's cors field instead",
	names: []string{"access-control-*"},
}, {
	why:   "would give all clients the same cookie; have the API set its cookies",
	names: []string{"set-cookie", "set-cookie2"},
}, {
	why:   "tells clients about their limits, which differ between responses; remove it",
	names: []string{"ratelimit", "ratelimit-*", "x-ratelimit-*", "retry-after", "x-should-retry"},
}, {
	why:   "is one of the gateway's own headers; remove it",
	names: []string{"x-volcano-*"},
}, {
	why: "is specific to each response, so it can't have a fixed value; have the API set it",
	names: []string{
		"content-type", "content-range", "content-location", "content-digest", "repr-digest", "digest", "content-md5", "etag",
		"last-modified", "location", "vary", "date", "age", "allow", "www-authenticate", "preference-applied", "x-request-id", "request-id",
	},
}}

// whyForbidden returns the reason a header isn't allowed in response_headers, or "" if it's allowed.
func whyForbidden(name string) string {
	name = strings.ToLower(name)
	matches := func(pattern string) bool {
		prefix, isPrefix := strings.CutSuffix(pattern, "*")
		return name == pattern || (isPrefix && strings.HasPrefix(name, prefix))
	}

	for _, kind := range forbiddenHeaders {
		if slices.ContainsFunc(kind.names, matches) {
			return kind.why
		}
	}
	return ""
}

// responseHeaders parses response_headers. Errors never quote a value, which might be a secret.
func (p *parser) responseHeaders(n *yaml.Node) {
	size := 0
	p.mapping(n, func(key, value *yaml.Node) {
		h := fixedHeader{key.Value, value.Value}
		size += len(h.name) + len(h.value)
		p.policy.responseHeaders = append(p.policy.responseHeaders, h)

		// Catch Caddy's syntax, which prefixes header names with + or -.
		hasSign := strings.IndexAny(h.name, "-+") == 0
		switch why := whyForbidden(h.name); {
		case !httpguts.ValidHeaderFieldName(h.name) || hasSign || strings.Contains(h.name, "*"):
			p.errorf(key.Line, `isn't a valid header name; write the full name, as in X-Frame-Options: DENY, or Server: "" to remove a header`)
		case why != "":
			p.errorf(key.Line, "%s", why)
		case value.Kind != yaml.ScalarNode || isEmpty(value):
			p.errorf(key.Line, `must be a string, or "" to remove the API's header`)
		case !httpguts.ValidHeaderFieldValue(h.value) || h.value != strings.TrimSpace(h.value):
			p.errorf(key.Line, "must be one line, without spaces around it; to write a long value on several lines, begin it with >-")
		case h.value != "":
			p.warnIfBrowsersIgnore(key.Line, h)
		}
	})

	if size > maxFixedHeaderBytes {
		p.errorf(n.Line, "has %d bytes, and at most %d are allowed; shorten or remove some headers", size, maxFixedHeaderBytes)
	}
}
