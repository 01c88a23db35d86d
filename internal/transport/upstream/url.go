package upstream

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const maxHosts = 64 // maximum number of hosts per service

// URL is the base URL of a service.
type URL struct {
	Scheme string // http or https
	Host   string // comma-separated list of HOST or HOST:PORT
	Path   string // without a trailing slash; may be empty
}

// Parse parses the URLs of a service's instances. Errors never quote a URL, since it may contain a password.
func Parse(urls ...string) (URL, error) {
	if len(urls) == 0 || len(urls) > maxHosts {
		return URL{}, fmt.Errorf("has %d URLs; list 1 to %d", len(urls), maxHosts)
	}
	if len(urls) == 1 {
		return parseOne(urls[0])
	}

	var all URL
	for i, text := range urls {
		u, err := parseOne(text)
		switch {
		case err != nil:
			return URL{}, fmt.Errorf("URL %d: %w", i+1, err)
		case i == 0:
			all = u
		case u.Scheme != all.Scheme || u.Path != all.Path:
			return URL{}, fmt.Errorf("URL %d: scheme or path differs from the first; instances may differ only in host and port", i+1)
		case slices.Contains(all.Hosts(), u.Host):
			return URL{}, fmt.Errorf("URL %d: listed twice; remove it", i+1)
		default:
			all.Host += "," + u.Host
		}
	}
	return all, nil
}

// Hosts returns each HOST or HOST:PORT.
func (u URL) Hosts() []string { return strings.Split(u.Host, ",") }

// Addresses returns the hosts in lower case, each with its port.
func (u URL) Addresses() []string {
	addresses := u.Hosts()
	for i, host := range addresses {
		addresses[i] = net.JoinHostPort(u.split(strings.ToLower(host)))
	}
	return addresses
}

// Service returns a name that is the same for all URLs with the same scheme and hosts.
func (u URL) Service() string {
	return u.Scheme + "://" + strings.Join(slices.Sorted(slices.Values(u.Addresses())), ",")
}

// split returns the name and the port of one of the hosts.
func (u URL) split(host string) (name, port string) {
	parsed := url.URL{Host: host}
	if u.Scheme == "https" {
		return parsed.Hostname(), cmp.Or(parsed.Port(), "443")
	}
	return parsed.Hostname(), cmp.Or(parsed.Port(), "80")
}

// String returns the URL of each host, separated by commas.
func (u URL) String() string {
	return u.Scheme + "://" + strings.Join(u.Hosts(), u.Path+","+u.Scheme+"://") + u.Path
}

var oneHost = regexp.MustCompile(`^(\[[0-9a-fA-F:.%]+\]|[\w.-]+)(:[0-9]+)?$`)

func parseOne(text string) (URL, error) {
	parsed, err := url.Parse(text)
	switch {
	case err != nil || (parsed.Scheme != "http" && parsed.Scheme != "https") || !oneHost.MatchString(parsed.Host):
		return URL{}, errors.New("not an http or https URL; use something like http://HOST:PORT or https://HOST/PATH")
	case !validPort(parsed.Port()):
		return URL{}, errors.New("invalid port; use 1 to 65535")
	case parsed.User != nil:
		return URL{}, errors.New("contains a user name; remove it")
	case strings.ContainsAny(text, "?#"):
		return URL{}, errors.New("contains a query or fragment; remove it")
	}

	base := strings.TrimRight(parsed.EscapedPath(), "/")
	if !plainPath(base) {
		return URL{}, errors.New("unsupported base path; it must not begin with /locks, or contain //, /./, /../, %, ; or \\")
	}
	return URL{Scheme: parsed.Scheme, Host: parsed.Host, Path: base}, nil
}

// validPort reports whether text is a port number, or is empty, which means the scheme's default port.
func validPort(text string) bool {
	port, err := strconv.ParseUint(text, 10, 16)
	return text == "" || (err == nil && port > 0)
}

// plainPath reports whether text can be a base path. It rejects paths that servers interpret in different ways. It
// also rejects /locks, which would send every request to the upstream's own lock routes.
func plainPath(text string) bool {
	if text == "" {
		return true
	}

	isUnambiguous := path.Clean(text) == text && !strings.ContainsAny(text, `%;\`)
	isBelowLocks := strings.HasPrefix(strings.ToLower(text)+"/", "/locks/")
	return isUnambiguous && !isBelowLocks
}
