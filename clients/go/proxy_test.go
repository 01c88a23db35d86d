package locks

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

const proxyURL = "http://alice:s3cret@proxy.test:3128"

// newProxyClient returns a client whose proxy is simulated in memory by serve. If serve is nil, dialing fails.
func newProxyClient(t *testing.T, gateway, proxy string, serve func(net.Conn)) *Client {
	t.Helper()
	parsed, err := url.Parse(proxy)
	if err != nil {
		t.Fatal(err)
	}

	transport := defaultTransport.Clone()
	transport.Proxy = http.ProxyURL(parsed)
	transport.DialContext = func(context.Context, string, string) (net.Conn, error) {
		if serve == nil {
			return nil, &net.OpError{Op: "dial", Err: io.ErrClosedPipe}
		}
		near, far := net.Pipe()
		go func() {
			defer func() { _ = far.Close() }()
			serve(far)
		}()
		return near, nil
	}

	client := New(gateway, "sk-key")
	client.HTTPClient = &http.Client{Transport: transport}
	return client
}

// responding returns a fake proxy that reads a request, waits for delay, and then sends text.
func responding(text string, delay time.Duration) func(net.Conn) {
	return func(conn net.Conn) {
		_, _ = conn.Read(make([]byte, 4096))
		time.Sleep(delay)
		_, _ = io.WriteString(conn, text)
	}
}

func proxyStatus(status string) string { return "HTTP/1.1 " + status + "\r\nConnection: close\r\n\r\n" }

func TestProxy_ErrorsIncludeAddressButNotPassword(t *testing.T) {
	const secure, plain = "https://gateway.test", "http://gateway.test"
	for name, c := range map[string]struct {
		gateway   string
		serve     func(net.Conn)
		wantText  string
		failsFast bool
	}{
		"407":               {secure, responding(proxyStatus("407 Who are you"), 0), "password", true},
		"slow 407":          {secure, responding(proxyStatus("407 Who are you"), 2*time.Second), "407", true},
		"407 without TLS":   {plain, responding(proxyStatus("407 Who are you"), 2*time.Second), "password", true},
		"403":               {secure, responding(proxyStatus("403 Forbidden"), 0), "403", true},
		"proxy's own page":  {plain, responding(proxyStatus("200 OK")+"<html>", 0), "invalid response", true},
		"502":               {secure, responding(proxyStatus("502 Bad Gateway"), 0), "502", false},
		"502 without TLS":   {plain, responding(proxyStatus("502 Bad Gateway"), 0), "502", false},
		"down":              {secure, nil, "no response", false},
		"closes connection": {secure, responding("", 0), "no response", false},
		"cut-off response":  {plain, responding("HTTP/1.1 201 Created\r\nContent-Length: 9\r\n\r\n{", 0), "incomplete", false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				start := time.Now()
				_, err := newProxyClient(t, c.gateway, proxyURL, c.serve).Every(t.Context(), "job", 3*time.Minute, nil)

				text := fmt.Sprint(err)
				if !strings.Contains(text, "proxy.test:3128") || !strings.Contains(text, c.wantText) || strings.Contains(text, "s3cret") {
					t.Errorf("Every: got error %q, want %q and the proxy's address, but not its password", text, c.wantText)
				}
				if took := time.Since(start); (took < time.Minute) != c.failsFast {
					t.Errorf("Every returned after %v; want it to fail before its one-minute wait ends: %v", took, c.failsFast)
				}
				time.Sleep(time.Minute) // lets the proxy finish
			})
		})
	}
}

// A 503 from the proxy doesn't show that the settings are right, because the request never reached the gateway.
// So a later 407 must not be retried.
func TestProxy_RefusalAfterProxyOutageIsNotRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var attempts atomic.Int32
		client := newProxyClient(t, "https://gateway.test", proxyURL, func(conn net.Conn) {
			if attempts.Add(1) == 1 {
				responding(proxyStatus("503 Starting"), 0)(conn)
				return
			}
			responding(proxyStatus("407 Who are you"), 0)(conn)
		})

		_, err := client.Every(t.Context(), "job", time.Hour, nil)
		if attempts.Load() != 2 {
			t.Errorf("Every: got %v after %d attempts, want 2 attempts", err, attempts.Load())
		}
	})
}

func TestProxy_RefusalIsPermanentWithCustomTransport(t *testing.T) {
	socks := func(conn net.Conn) { // asks for a password, then rejects it
		responding("\x05\x02", 0)(conn)
		responding("\x01\x01", 0)(conn)
	}
	for proxy, serve := range map[string]func(net.Conn){
		proxyURL:                                responding(proxyStatus("407 Proxy Authentication Required"), 0),
		"socks5://alice:s3cret@proxy.test:3128": socks,
	} {
		client := newProxyClient(t, "https://gateway.test", proxy, serve)
		client.HTTPClient.Transport.(*http.Transport).OnProxyConnectResponse = nil //nolint:errcheck,forcetypeassert // see newProxyClient

		_, err := client.Get(t.Context(), "job")
		if !isPermanent(err) || !strings.Contains(err.Error(), "proxy.test:3128") {
			t.Errorf("%s: got %v, want a permanent error that names the proxy", proxy, err)
		}
	}
}

// With an unescaped #, / or ? in the password, the username and the start of the password parse as a host and port.
func TestProxy_HidesUnescapedPassword(t *testing.T) {
	for _, proxy := range []string{"http://alice:4711#x@proxy.test", "http://alice:4711/x@proxy.test", "http://alice:4711?x@proxy.test"} {
		_, err := newProxyClient(t, "https://gateway.test", proxy, nil).Get(t.Context(), "job")
		if text := fmt.Sprint(err); strings.Contains(text, "4711") || !strings.Contains(text, "percent-encode") {
			t.Errorf("%s: got %q, want advice to percent-encode and no part of the password", proxy, text)
		}
	}
}
