package autotls

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

const (
	requestTimeout   = 30 * time.Second
	pollInterval     = 500 * time.Millisecond // used unless the CA sends Retry-After
	maxRequests      = 500                    // per session; enough to keep polling until orderTimeout
	maxResponseBytes = 64 << 10
)

// session sends the sequential HTTP requests that make up one call to the CA. Unlike the bare ACME client, it limits
// the number and size of responses and reports Retry-After in errors.
type session struct {
	transport *http.Transport
	names     []string // domain names that the call concerns

	requests   int
	retryAfter time.Duration // Retry-After of the last 429
}

func newTransport() *http.Transport { return &http.Transport{Proxy: http.ProxyFromEnvironment} }

// RoundTrip implements http.RoundTripper.
func (s *session) RoundTrip(request *http.Request) (*http.Response, error) {
	s.requests++
	if s.requests > maxRequests {
		return nil, fmt.Errorf("gave up after %d requests to the CA", maxRequests)
	}
	if err := checkDestination(request.URL, s.names, testing.Testing()); err != nil {
		return nil, err
	}

	response, err := s.transport.RoundTrip(request)
	if err != nil {
		return nil, err
	}

	if response.StatusCode == http.StatusTooManyRequests {
		s.retryAfter = parseRetryAfter(response.Header.Get("Retry-After"))
	}
	response.Body = http.MaxBytesReader(nil, response.Body, maxResponseBytes)
	return response, nil
}

// end closes the connections and updates *err if a response was too large or the call was rate limited.
func (s *session) end(err *error) {
	s.transport.CloseIdleConnections()

	if _, isTooLarge := errors.AsType[*http.MaxBytesError](*err); isTooLarge {
		*err = fmt.Errorf("a response from the CA is larger than %d bytes", maxResponseBytes)
	}
	if *err != nil && s.retryAfter > 0 {
		*err = rateLimitError{*err, s.retryAfter}
	}
}

// parseRetryAfter parses a Retry-After header, capped at maxHold. It returns 0 if the header is missing or invalid.
func parseRetryAfter(header string) time.Duration {
	if seconds, err := strconv.ParseUint(header, 10, 64); err == nil || errors.Is(err, strconv.ErrRange) {
		return time.Duration(min(seconds, uint64(maxHold/time.Second))) * time.Second
	}
	if date, err := http.ParseTime(header); err == nil {
		return min(max(time.Until(date), 0), maxHold)
	}
	return 0
}

// reservedDomains lists domains for which public CAs don't issue certificates.
var reservedDomains = []string{"example.com", "example.net", "example.org", "example", "test", "invalid", "localhost", "local", "internal"}

// checkDestination returns an error if a request must not be sent. The default CA is public, so a test that forgot to
// set GATEWAY_ACME_URL would register an account there and use up the machine's rate limits. Go tests are therefore
// restricted to loopback.
//
// Reserved names like example.com are also never sent to Let's Encrypt. That rule catches tests of the compiled binary
// and configurations copied from an example.
func checkDestination(to *url.URL, names []string, isTest bool) error {
	host := strings.ToLower(to.Hostname())
	isLocal := host == "localhost" || net.ParseIP(host).IsLoopback()
	isReserved := func(name string) bool { return isWithin(name, reservedDomains...) }

	switch {
	case to.Scheme != "https":
		return errors.New("the CA returned a URL that doesn't use https")
	case isTest && !isLocal:
		return errors.New("a Go test may only use a CA on its own machine; set GATEWAY_ACME_URL to one, like Pebble")
	case isWithin(host, "letsencrypt.org") && slices.ContainsFunc(names, isReserved):
		return errors.New("this name is reserved, so the gateway didn't contact Let's Encrypt; " +
			"set GATEWAY_DOMAINS to a domain you own, or GATEWAY_ACME_URL to a private CA")
	}
	return nil
}

// isWithin reports whether name is one of the domains or a subdomain of one.
func isWithin(name string, domains ...string) bool {
	return slices.ContainsFunc(domains, func(domain string) bool { return strings.HasSuffix("."+name, "."+domain) })
}
