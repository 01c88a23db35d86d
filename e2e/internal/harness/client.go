package harness

import (
	"crypto/tls"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
)

// Client sends requests to one gateway with one credential.
type Client struct {
	t          testing.TB
	Gateway    *Gateway
	Credential string // "" sends no Authorization header
	HTTP       *http.Client
}

// Client returns a client with a service-role key for project.
func (g *Gateway) Client(t testing.TB, project uuid.UUID) *Client {
	t.Helper()
	return g.ClientWith(t, g.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: project}))
}

// ClientWith returns a client that uses the given credential, which may be empty.
func (g *Gateway) ClientWith(t testing.TB, credential string) *Client {
	transport := &http.Transport{MaxIdleConnsPerHost: 64, TLSClientConfig: &tls.Config{RootCAs: g.Roots}}
	t.Cleanup(transport.CloseIdleConnections)
	return &Client{t: t, Gateway: g, Credential: credential, HTTP: &http.Client{Transport: transport, Timeout: MaxWait}}
}

// From makes the client connect from the given loopback address, without TLS. It returns c.
func (c *Client) From(address net.IP) *Client {
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: address}}
	c.HTTP.Transport = &http.Transport{DialContext: dialer.DialContext}
	c.t.Cleanup(c.HTTP.CloseIdleConnections)
	return c
}

// Mint signs a credential with the gateway's secret. A service-role key has all permissions by default.
func (g *Gateway) Mint(t testing.TB, grant auth.Grant) string {
	t.Helper()
	if grant.IssuedAt.IsZero() {
		grant.IssuedAt = time.Now()
	}
	if grant.Kind == auth.ServiceRole && grant.Permissions == nil {
		grant.Permissions = []string{"*"}
	}
	credential, err := auth.Mint([]byte(g.Settings["GATEWAY_JWT_SECRET"]), grant)
	if err != nil {
		t.Fatal(err)
	}
	return credential
}

// Acquire sends an [Acquire] request.
func (c *Client) Acquire(key string, token uuid.UUID, ttl int) Response {
	c.t.Helper()
	return c.Do(Acquire(key, token, ttl))
}

// Renew sends a [Renew] request.
func (c *Client) Renew(key string, token uuid.UUID, ttl int) Response {
	c.t.Helper()
	return c.Do(Renew(key, token, ttl))
}

// Release sends a [Release] request.
func (c *Client) Release(key string, token uuid.UUID) Response {
	c.t.Helper()
	return c.Do(Release(key, token))
}

// Read sends a [Read] request.
func (c *Client) Read(key string) Response {
	c.t.Helper()
	return c.Do(Read(key))
}

// ForceRelease sends a [ForceRelease] request.
func (c *Client) ForceRelease(key string) Response {
	c.t.Helper()
	return c.Do(ForceRelease(key))
}

// Do sends a request and fails the test if there is no response.
func (c *Client) Do(r Request) Response {
	c.t.Helper()
	got, err := c.Send(r)
	if err != nil {
		c.t.Fatal(err)
	}
	return got
}

// Send is like Do, but returns an error instead of failing the test. That makes it safe to call from any goroutine.
func (c *Client) Send(r Request) (Response, error) {
	got := Response{t: c.t, gateway: c.Gateway, Request: r}
	out, err := c.HTTPRequest(r)
	if err != nil {
		return got, err
	}

	got.Sent = time.Now()
	in, err := c.HTTP.Do(out)
	if err != nil {
		return got, err
	}
	defer in.Body.Close() //nolint:errcheck // read to its end

	body, err := io.ReadAll(in.Body)
	got.Received = time.Now()
	got.Status = in.StatusCode
	got.Header = in.Header
	got.Body = string(body)
	if strings.HasPrefix(r.Path, "/locks") && got.Status != http.StatusNotFound {
		c.Gateway.traffic.addAnswered(got.Header.Get(RequestIDHeader))
	}
	return got, err
}

// HTTPRequest returns what Send would send, for tests that read the response themselves.
func (c *Client) HTTPRequest(r Request) (*http.Request, error) {
	out, err := http.NewRequestWithContext(c.t.Context(), r.Method, c.Gateway.URL, strings.NewReader(r.Body))
	if err != nil {
		return nil, err
	}
	out.URL = &url.URL{Scheme: out.URL.Scheme, Host: out.URL.Host, Opaque: r.Path}
	if strings.HasPrefix(r.Path, "//") { // net/http would prepend the scheme to an opaque URL that starts with //
		out.URL.Opaque = ""
		out.URL.Path = r.Path
	}

	if c.Credential != "" {
		out.Header.Set(AuthorizationHeader, "Bearer "+c.Credential)
	}
	maps.Copy(out.Header, r.Header)

	for _, value := range out.Header[AuthorizationHeader] {
		_, credential, _ := strings.Cut(value, " ")
		c.Gateway.traffic.addSecret(credential)
	}
	for _, token := range out.Header[LockTokenHeader] {
		c.Gateway.traffic.addToken(token)
	}
	return out, nil
}

// OverQuota repeats a request until it gets 429, and returns that response.
func (c *Client) OverQuota(r Request) Response {
	for {
		if got := c.Do(r); got.Status == http.StatusTooManyRequests {
			return got
		}
	}
}

// UntilDecided retries a lock request for as long as the store is unavailable.
func (c *Client) UntilDecided(r Request) (got Response) {
	c.t.Helper()
	testkit.Eventually(c.t, "the store decides", func() bool {
		got = c.Do(r)
		return got.Status != http.StatusServiceUnavailable
	})
	return got
}

// UntilWaiting waits until reading the lock shows count waiters.
func (c *Client) UntilWaiting(key string, count int) {
	c.t.Helper()
	testkit.Eventually(c.t, fmt.Sprintf("%d clients wait", count), func() bool {
		return strings.Contains(c.Read(key).Body, fmt.Sprintf(`"waiting":%d}`, count))
	})
}

// Environ returns an environment that makes commands such as `gateway run` use this client's gateway and credential.
func (c *Client) Environ() Settings {
	return Settings{"LOCKS_URL": c.Gateway.URL, "LOCKS_KEY": c.Credential, "PATH": os.Getenv("PATH")}
}
