package proxy

import (
	"bytes"
	"slices"
	"strings"

	"github.com/gofiber/fiber/v2/utils"
	"golang.org/x/net/http/httpguts"

	"github.com/project-locks/gateway/internal/edge/clientconn"
	"github.com/project-locks/gateway/middleware"
)

// trustedHeaders has the headers that the trusted proxies set, by their normalized names. One that is listed with a
// minus has no spelling, and so never passes. nil: they may set any.
type trustedHeaders map[string][]string

func newTrustedHeaders(names []string) trustedHeaders {
	if len(names) == 0 {
		return nil
	}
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

// mayPass reports whether a header of a request is meant for the upstream. Names are compared without case and
// punctuation: CGI and its descendants don't distinguish X-Real-IP and X_Real_IP, for example.
func (t trustedHeaders) mayPass(name, normalized []byte, fromTrustedProxy bool) bool {
	switch string(normalized) {
	case "connection", "proxyconnection", "keepalive", "proxyauthenticate", "proxyauthorization", "te", "trailer", "transferencoding",
		"upgrade", "contentlength", "http2settings", "host", "expect", // they concern this connection only
		"xvolcanoprojectid", "xvolcanorole", "xvolcanokeyid", "xvolcanouserid", "xvolcanofence", "xvolcanofenceexpires", "xvolcanorequestid",
		"xvolcanoissuer", "xvolcanopermissions", "xvolcanocredentialexpires", "xvolcanoprojectsuspended",
		"xforwardedfor", "xforwardedproto", "xforwardedhost", "forwarded", // the gateway sets its own
		"proxy", "scriptname", "pathinfo": // variables that CGI takes for its own
		return false
	}
	if t == nil {
		return fromTrustedProxy || !describesOriginal(normalized)
	}
	spellings, listed := t[string(normalized)]
	if !listed {
		return !describesOriginal(normalized)
	}
	// A proxy that overwrites X-Real-IP leaves a client's X_Real_IP alone.
	return fromTrustedProxy && slices.ContainsFunc(spellings, func(s string) bool { return middleware.IsHeader(name, s) })
}

// isSetByProxy reports whether a header that may pass comes from a trusted proxy, and not from its client.
func (t trustedHeaders) isSetByProxy(normalized []byte) bool {
	_, listed := t[string(normalized)]
	return listed || describesOriginal(normalized)
}

// describesOriginal reports whether proxies use a header to describe the original request. Frameworks believe these.
func describesOriginal(normalized []byte) bool {
	switch string(normalized) {
	case // the client's address
		"xrealip", "xremoteip", "xremoteaddr", "xoriginatingip", "clientip", "xclientip", "trueclientip", "xtrueclientip", "xrealclientip",
		"xclusterclientip", "proxyclientip", "wlproxyclientip", "httpclientip", "fastlyclientip", "flyclientip", "akamaiclientip",
		"incapclientip", "xsucuriclientip", "xazureclientip", "xazuresocketip", "xappengineuserip", "xenvoyexternaladdress",
		"cfconnectingip", "cfconnectingipv6", "cfpseudoipv4", "doconnectingip", "xconnectingip", "xforwarded", "forwardedfor", "xforwardedby",
		"xforwardedclientip", "xoriginalfor", "xoriginalforwardedfor", "xoriginalip", "xoriginalremoteaddr",
		// the URL and the method
		"xforwardedscheme", "xforwardedprotocol", "xforwardedssl", "xforwardedserver", "xforwardedport", "xforwardedprefix",
		"xforwardedpath", "xforwardedpathbase", "xforwardedcontext", "xforwardedscriptname", "xforwardeduri", "xforwardedurl",
		"xforwardedquery", "xforwardedmethod", "xoriginalproto", "xoriginalhost", "xoriginalforwardedhost", "xoriginalprefix",
		"xoriginalpath", "xoriginaluri", "xoriginalurl", "xoriginalmethod", "xrewriteurl",
		// the user
		"xforwardeduser", "xforwardeduserid", "xforwardedusername", "xforwardedpreferredusername", "xforwardedlogin", "xforwardedname",
		"xforwardedemail", "xforwardedgroups", "xforwardedrole", "xforwardedroles", "xforwardedaccesstoken", "xforwardedauthorization",
		"xforwardedclientcert", "xforwardedtlsclientcert", "xforwardedtlsclientcertinfo":
		return true
	}
	return false
}

// authenticatesConnection reports whether a credential or a list of challenges has a scheme that logs in the
// connection, not the request. The next client on that connection would be the same user.
func authenticatesConnection(value []byte) bool {
	for item := range bytes.SplitSeq(value, []byte(",")) {
		item = bytes.TrimSpace(item)
		for _, scheme := range [...]string{"NTLM", "Nego", "Kerberos"} { // Negotiate and Nego2
			if len(item) >= len(scheme) && middleware.IsHeader(item[:len(scheme)], scheme) {
				return true
			}
		}
	}
	return false
}

// cutLine cuts off the first line, without its end. It reports whether the line has one.
func cutLine(lines []byte) (line, rest []byte, complete bool) {
	line, rest, complete = bytes.Cut(lines, []byte("\n"))
	return bytes.TrimSuffix(line, []byte("\r")), rest, complete
}

// parseHeader returns the name and the value in a line. Without a colon, there's no name.
func parseHeader(line []byte) (name, value []byte) {
	name, value, found := bytes.Cut(line, []byte(":"))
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

// isValidHeader reports whether a header can be passed on as it is.
func isValidHeader(name, value []byte) bool {
	return httpguts.ValidHeaderFieldName(utils.UnsafeString(name)) && httpguts.ValidHeaderFieldValue(utils.UnsafeString(value))
}
