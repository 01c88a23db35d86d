package proxy

import (
	"bytes"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2/utils"
	"golang.org/x/net/http/httpguts"

	"github.com/project-locks/gateway/internal/edge/headerrules"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// trustedHeaders holds GATEWAY_TRUSTED_HEADERS, the headers that trusted proxies set. It maps each normalized name to
// the spellings that may be forwarded. A name listed with a "-" prefix has no spellings and is never forwarded.
type trustedHeaders map[string][]string

func newTrustedHeaders(names []string) trustedHeaders {
	trusted := trustedHeaders{}
	for _, name := range names {
		normalized := string(clientconn.NormalizeHeader(nil, []byte(name)))
		spellings := trusted[normalized]
		if !strings.HasPrefix(name, "-") {
			spellings = append(spellings, name)
		}
		trusted[normalized] = spellings
	}
	return trusted
}

// mayPass reports whether a request header may be forwarded to the upstream. It ignores case and punctuation in names
// because CGI-style servers don't distinguish X-Real-IP from X_Real_IP.
func (t trustedHeaders) mayPass(name, normalized []byte, fromTrustedProxy bool) bool {
	if headerrules.IsGatewayHeader(normalized) {
		return false
	}

	spellings, listed := t[string(normalized)]
	if !listed {
		return !headerrules.IsForwardingHeader(normalized)
	}

	// Allow only the listed spelling: a proxy that overwrites X-Real-IP would still forward a client's X_Real_IP.
	return fromTrustedProxy && slices.ContainsFunc(spellings, func(s string) bool { return request.IsHeader(name, s) })
}

// isSetByProxy reports whether a header accepted by mayPass was set by a trusted proxy rather than by the client.
func (t trustedHeaders) isSetByProxy(normalized []byte) bool {
	_, listed := t[string(normalized)]
	return listed
}

// authenticatesConnection reports whether an Authorization or WWW-Authenticate value uses a scheme that authenticates
// the whole connection rather than one request. The upstream would treat the next client on that connection as the same
// user.
func authenticatesConnection(value []byte) bool {
	for item := range bytes.SplitSeq(value, []byte(",")) {
		item = bytes.TrimSpace(item)
		for _, scheme := range [...]string{"NTLM", "Nego", "Kerberos"} { // "Nego" matches Negotiate and Nego2
			if len(item) >= len(scheme) && request.IsHeader(item[:len(scheme)], scheme) {
				return true
			}
		}
	}
	return false
}

// cutLine returns the first line without its line ending, and the rest. complete is false if there's no line ending.
func cutLine(lines []byte) (line, rest []byte, complete bool) {
	line, rest, complete = cutByte(lines, '\n')
	if last := len(line) - 1; last >= 0 && line[last] == '\r' {
		line = line[:last]
	}
	return line, rest, complete
}

// cutByte is a faster bytes.Cut for one byte. It runs twice for each header of a request and its response.
func cutByte(b []byte, separator byte) (before, after []byte, found bool) {
	if i := bytes.IndexByte(b, separator); i >= 0 {
		return b[:i], b[i+1:], true
	}
	return b, nil, false
}

// parseHeader splits a header line into its name and its trimmed value. Both are nil if the line has no colon.
func parseHeader(line []byte) (name, value []byte) {
	name, value, found := cutByte(line, ':')
	if !found {
		return nil, nil
	}

	for len(value) > 0 && isBlank(value[0]) {
		value = value[1:]
	}
	for len(value) > 0 && isBlank(value[len(value)-1]) {
		value = value[:len(value)-1]
	}
	return name, value
}

func isBlank(c byte) bool { return c == ' ' || c == '\t' }

// isValidHeader reports whether a header is well formed and can be forwarded unchanged.
func isValidHeader(name, value []byte) bool {
	return httpguts.ValidHeaderFieldName(utils.UnsafeString(name)) && httpguts.ValidHeaderFieldValue(utils.UnsafeString(value))
}
