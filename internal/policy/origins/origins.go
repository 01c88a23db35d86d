// Package origins parses the allowed origins in a route's cors setting and matches them against the Origin header.
package origins

import (
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/net/publicsuffix"
)

// Pattern is an origin whose host may begin with "*.", and whose port may be "*".
type Pattern struct {
	scheme, host string
	port         string // includes the leading colon; empty for the scheme's default
}

const anyPort = ":*"

func split(origin string) (p Pattern) {
	p.scheme, p.host, _ = strings.Cut(origin, "://")
	if colon := strings.LastIndexByte(p.host, ':'); colon > strings.LastIndexByte(p.host, ']') {
		p.port = p.host[colon:]
		p.host = p.host[:colon]
	}
	return p
}

var (
	validScheme  = regexp.MustCompile(`^[a-z][a-z0-9+.-]*$`)
	defaultPorts = map[string]string{"http": ":80", "https": ":443"}
)

// Parse parses an origin pattern. It refuses forms that browsers never send, since they would silently fail to match.
func Parse(text string) (Pattern, error) {
	p := split(text)
	domain, hasWildcard := strings.CutPrefix(p.host, "*.")
	defaultPort, isHTTP := defaultPorts[strings.ToLower(p.scheme)]

	switch {
	case text == "null":
		return p, errors.New("any site can send the null origin from a sandboxed frame; list real origins")
	case strings.ContainsAny(text, ", "):
		return p, errors.New("has several values in one string; write them as a list, as in [https://a.example, https://b.example]")
	case isHTTP && text != strings.ToLower(text):
		return p, errors.New("browsers send an origin in lower case; write it that way")
	case !validScheme.MatchString(p.scheme) || p.host == "":
		return p, errors.New("must be a scheme and a host, as in https://app.example.com")
	case strings.ContainsAny(p.host+p.port, "/?#@"):
		return p, errors.New("an origin can't have a user name, path or trailing slash; write it like https://app.example.com")
	case !isName(domain) && (hasWildcard || !isIPv6(domain)):
		return p, errors.New("the host must be an IP address in its shortest form, or a name in ASCII (Punycode), " +
			"which may begin with *. for all its subdomains")
	case hasWildcard && !isDomain(domain):
		return p, errors.New("the wildcard would allow other people's sites; write your own domain after it, as in https://*.example.com")
	case p.port != anyPort && !isPort(p.port):
		return p, errors.New("the port must be * or a number from 1 to 65535")
	case isHTTP && p.port == defaultPort:
		return p, fmt.Errorf("browsers leave out the default port; write %s://%.100s", p.scheme, p.host)
	}
	return p, nil
}

// IsPublic reports whether anyone can register a subdomain that the pattern matches, as with *.github.io.
func (p Pattern) IsPublic() bool {
	domain, hasWildcard := strings.CutPrefix(p.host, "*.")
	suffix, _ := publicsuffix.PublicSuffix("any." + domain)
	return hasWildcard && domain != "localhost" && len(suffix) >= len(domain)
}

// Match reports whether the value of an Origin header matches one of the patterns.
func Match(patterns []Pattern, origin string) bool {
	sent := split(origin)
	for _, p := range patterns {
		hasHost := p.host == sent.host
		if suffix, hasWildcard := strings.CutPrefix(p.host, "*"); hasWildcard {
			hasHost = strings.HasSuffix(sent.host, suffix) && isName(sent.host)
		}

		hasPort := p.port == sent.port || p.port == anyPort
		if p.scheme == sent.scheme && hasHost && hasPort {
			return isPort(sent.port)
		}
	}
	return false
}

// isName reports whether host is a hostname or an IPv4 address.
func isName(host string) bool {
	const allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"
	for label := range strings.SplitSeq(host, ".") {
		if label == "" || strings.Trim(label, allowed) != "" {
			return false
		}
	}
	return true
}

// isDomain reports whether name is specific enough that all its subdomains could belong to one owner.
func isDomain(name string) bool {
	isNumeric := strings.Trim(name, ".0123456789") == ""
	return name == "localhost" || (strings.Contains(name, ".") && !isNumeric)
}

func isIPv6(host string) bool {
	address, err := netip.ParseAddr(strings.Trim(host, "[]"))
	return err == nil && address.Is6() && host == "["+address.WithZone("").String()+"]"
}

// isPort reports whether text is empty or a colon followed by a port number.
func isPort(text string) bool {
	if text == "" {
		return true
	}
	_, err := strconv.ParseUint(text[1:], 10, 16)
	return err == nil && text[1] != '0'
}
