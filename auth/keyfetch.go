package auth

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"

	"github.com/project-locks/gateway/clients/go/dialer"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/setup/input"
)

const (
	maxSetBytes    = 1 << 20 // maximum key set size after decompression
	maxHeaderBytes = 64 << 10
	maxRedirects   = 3
)

// ParseKeyURL parses a key set URL. It requires https except on loopback, because anyone who can tamper with the
// response can forge credentials. Errors never quote the URL, which may contain a token.
func ParseKeyURL(address string) (*url.URL, error) {
	u, err := url.Parse(address)
	switch {
	case err != nil || (u.Scheme != "https" && u.Scheme != "http") || u.Hostname() == "":
		return nil, errors.New("not a key set URL; use https://HOST/PATH")
	case u.Scheme == "http" && !isLoopback(u.Hostname()):
		return nil, errors.New("not safe: anyone on the network path could replace the keys; " +
			"use https:// (http:// is only for localhost and loopback addresses)")
	case u.User != nil:
		return nil, errors.New("contains a user name; remove it")
	case strings.Contains(address, "#"):
		return nil, errors.New("contains a fragment (#); remove it")
	}
	return u, nil
}

func isLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return (err == nil && ip.IsLoopback()) || strings.EqualFold(host, "localhost")
}

// CheckKeyURL fetches the key set once and returns an error if it is unusable.
func CheckKeyURL(ctx context.Context, address string) error {
	return keySource{address: address}.check(ctx)
}

func newKeyClient() *http.Client {
	return &http.Client{
		Transport: &http.Transport{
			Proxy:                  http.ProxyFromEnvironment,
			DialContext:            dialer.DialContext,
			DisableKeepAlives:      true, // the next fetch is usually minutes away, so an open connection wouldn't be reused
			MaxResponseHeaderBytes: maxHeaderBytes,
		},
		CheckRedirect: checkRedirect,
	}
}

var errRedirect = errors.New("invalid redirect")

// checkRedirect allows up to maxRedirects redirects, as long as the scheme doesn't change.
func checkRedirect(to *http.Request, via []*http.Request) error {
	if len(via) > maxRedirects {
		return fmt.Errorf("%w: more than %d in a row", errRedirect, maxRedirects)
	}
	if to.URL.Scheme != via[0].URL.Scheme {
		return fmt.Errorf("%w: to another scheme", errRedirect)
	}
	if _, err := ParseKeyURL(to.URL.String()); err != nil {
		return fmt.Errorf("%w: %w", errRedirect, err)
	}

	to.Header.Del("Referer") // would leak the previous URL, whose query may contain a token
	return nil
}

// fetchJSON returns the document at a URL. Its errors quote neither the URL nor the response.
func fetchJSON(ctx context.Context, client *http.Client, from *url.URL) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, from.String(), nil)
	if err != nil {
		return nil, redact(err)
	}
	request.Header.Set("Accept", "application/jwk-set+json, application/json")

	response, err := client.Do(request)
	if err != nil {
		return nil, redact(err)
	}
	defer response.Body.Close() //nolint:errcheck // it was only read
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("the response has status %d instead of 200", response.StatusCode)
	}

	body, err := io.ReadAll(io.LimitReader(response.Body, maxSetBytes+1))
	if err != nil {
		return nil, fmt.Errorf("the response was cut short: %w", redact(err))
	}
	if len(body) > maxSetBytes {
		return nil, fmt.Errorf("the response is larger than %d bytes", maxSetBytes)
	}
	return input.Text(body), nil
}

// redact makes an error safe to log. All timeouts get the same message, because KeyURL compares messages to detect a
// repeated error. Other errors are truncated to 200 characters, because a certificate error lists every host name in
// the certificate.
func redact(err error) error {
	if timeout, ok := errors.AsType[net.Error](err); ok && timeout.Timeout() {
		return errors.New("timed out")
	}
	return fmt.Errorf("%.200s", mask.HTTPError(err, errRedirect).Error())
}
