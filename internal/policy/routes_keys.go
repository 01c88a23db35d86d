package policy

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
	"golang.org/x/net/http/httpguts"
)

// KeySchemeNone is the [Route.KeyScheme] for an Authorization header that contains a bare key.
const KeySchemeNone = "none"

// reservedHeaders can't be used as a key_header, because their value is never just a credential.
var reservedHeaders = []string{"authorization", "connection", "content-length", "content-type", "cookie", "host", "transfer-encoding", "user-agent"}

func (p *parser) keyHeader(n *yaml.Node) string {
	name, ok := p.text(n)
	isUsable := httpguts.ValidHeaderFieldName(name) && !slices.Contains(reservedHeaders, strings.ToLower(name))
	if ok && !isUsable {
		p.errorf(n.Line, "must be the name of a header that contains only the key, such as apikey, not %s", describe(n))
	} else if advice := notLiteral(n); ok && advice != "" {
		p.warnf(n.Line, "%s", advice)
	}
	return name
}

// handshakeSchemes can't be used as a key_scheme, because their credentials change with each login.
var handshakeSchemes = []string{"digest", "kerberos", "negotiate", "ntlm"}

// keyScheme parses key_scheme. Errors don't quote the value, which may be an entire header, including the key.
func (p *parser) keyScheme(n *yaml.Node) string {
	before := p.errs.count
	scheme := p.exact(n)

	switch lower := strings.ToLower(scheme); {
	case p.errs.count > before:
	case lower == KeySchemeNone:
		return KeySchemeNone
	case lower == "bearer": // it's always accepted, so this only overrides an inherited scheme
		return ""
	case slices.Contains(handshakeSchemes, lower):
		p.errorf(n.Line, "%s doesn't send a key, so the gateway can't check it; remove this field, and let the API check it", scheme)
	case !httpguts.ValidHeaderFieldName(scheme):
		p.errorf(n.Line, "must be the word before the key in the Authorization header, such as Token or Basic, or none if there is no such word")
	}
	return scheme
}

// keyQuery parses key_query. Errors don't quote the value, which may include a key.
func (p *parser) keyQuery(n *yaml.Node) string {
	before := p.errs.count
	name := p.exact(n)
	if p.errs.count == before && strings.ContainsAny(name, "?=&#%+ ") {
		p.errorf(n.Line, "must be only the name of a query parameter, such as api_key, without ?=&#%%+ or spaces")
	}
	return name
}
