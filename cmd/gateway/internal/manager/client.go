// Package manager is the /registry API client used by the commands that manage customers. command.go sets it up
// from the environment and turns its errors into advice.
//
// A gateway without GATEWAY_REGISTRY forwards these calls to its upstream, which could return anything. A response
// therefore counts as a success only if it contains the requested project or key.
package manager

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/clients/go/dialer"
	"github.com/project-locks/gateway/clients/go/urllist"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/protocol"
)

const (
	responseTimeout = 30 * time.Second // time limit for one attempt
	maxResponse     = 16 << 20         // bytes; a page holds 1,000 entries of up to about 4 KiB each
)

// MaxConcurrentCalls is the number of concurrent calls that a Client's connection pool is sized for.
const MaxConcurrentCalls = 8

var (
	// ErrNoRegistry means that the response didn't come from a registry.
	ErrNoRegistry = errors.New("the response isn't from a registry: check that LOCKS_URL is a gateway's public address, " +
		"that every gateway has GATEWAY_REGISTRY, and that the balancer lets you reach /registry")

	// ErrUnknownOutcome is wrapped in the returned error when a change may have been applied despite the failure.
	ErrUnknownOutcome = errors.New("the change may have been applied")
)

// IsNotManager reports whether the registry rejected the key because it isn't a manager key.
//
// A proxied route can reject a request with the same status and code, so this function checks the message. In every
// release, the registry's message mentions GATEWAY_REGISTRY_MANAGERS.
func IsNotManager(err error) bool {
	response, ok := errors.AsType[*locks.Error](err)
	return ok && response.Status == http.StatusForbidden && strings.Contains(response.Message, "GATEWAY_REGISTRY_MANAGERS")
}

// Client calls the registry through a gateway.
type Client struct {
	urls    []string
	current atomic.Int64 // index of the URL that calls try first
	key     string
	http    http.Client

	onFailover func(host string, reason error)
}

// newClient returns a client that authenticates with a manager key. Errors quote neither the key nor the URL, because a
// user who swapped the two would otherwise see the key printed.
func newClient(gatewayURL, key string, onFailover func(host string, reason error)) (*Client, error) {
	urls, err := urllist.Parse(gatewayURL)
	if err != nil {
		return nil, fmt.Errorf("LOCKS_URL: %w", err)
	}
	if key == "" || strings.ContainsFunc(key, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return nil, errors.New("LOCKS_KEY or LOCKS_KEY_FILE: not a key; it must be ASCII with no spaces, like sk-eyJhbGci")
	}

	c := &Client{urls: urls, key: key, onFailover: onFailover}
	transport := http.DefaultTransport.(*http.Transport).Clone() //nolint:errcheck,forcetypeassert // the type is known
	transport.MaxIdleConnsPerHost = MaxConcurrentCalls
	transport.DialContext = dialer.DialContext
	transport.Proxy = dialer.Proxy
	c.http.Transport = transport
	c.http.Timeout = responseTimeout
	c.http.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return c, nil
}

// call describes one request to the registry.
type call struct {
	method, path string
	body         any         // sent as JSON if non-nil
	result       any         // receives the decoded response
	isExpected   func() bool // reports whether result is what the registry would have sent
}

// do performs a call, retrying once if the outcome of a change is unknown. POST requests other than adoptions aren't
// retried, because repeating one could issue a second key.
func (c *Client) do(ctx context.Context, r call) error {
	_, isAdoption := r.body.(Adoption)
	isRepeatable := r.method != http.MethodPost || isAdoption

	err := c.attempt(ctx, r)
	if !errors.Is(err, ErrUnknownOutcome) || !isRepeatable {
		return err
	}

	// If the retry fails too, return the first error, because the first attempt may still have been applied.
	if c.attempt(ctx, r) != nil {
		return err
	}
	return nil
}

// attemptAt sends a call to the gateway at base.
func (c *Client) attemptAt(ctx context.Context, base string, r call) error {
	request, err := c.newRequest(ctx, base, r)
	if err != nil {
		return err
	}

	response, err := c.http.Do(request)
	if failed, ok := errors.AsType[*net.OpError](err); ok && failed.Op == "dial" {
		return fmt.Errorf("can't reach the gateway: %w", failed)
	}
	if err != nil {
		return r.withUnknownOutcome(fmt.Errorf("no response from %s: %w", request.URL.Host, mask.HTTPError(err)))
	}
	defer response.Body.Close() //nolint:errcheck // only read

	body, err := io.ReadAll(io.LimitReader(response.Body, maxResponse))
	switch {
	case err != nil:
		return r.withUnknownOutcome(fmt.Errorf("incomplete response from %s: %w", request.URL.Host, mask.HTTPError(err)))
	case response.StatusCode != http.StatusOK && response.StatusCode != http.StatusCreated:
		return r.refusal(response, body)
	case json.Unmarshal(body, r.result) != nil || !r.isExpected():
		return fmt.Errorf("status %d, but %w", response.StatusCode, ErrNoRegistry)
	}
	return nil
}

func (c *Client) newRequest(ctx context.Context, base string, r call) (*http.Request, error) {
	var body []byte
	if r.body != nil {
		var err error
		if body, err = json.Marshal(r.body); err != nil {
			return nil, err
		}
	}

	request, err := http.NewRequestWithContext(ctx, r.method, base+"/registry"+r.path, bytes.NewReader(body))
	if err != nil {
		return nil, mask.HTTPError(err)
	}
	request.Header.Set("Authorization", "Bearer "+c.key)
	if r.body != nil {
		request.Header.Set("Content-Type", "application/json")
	}
	return request, nil
}

// refusal converts an unsuccessful response to an error.
func (r call) refusal(response *http.Response, body []byte) error {
	var decoded struct{ Error, Code, Outcome string }
	_ = json.Unmarshal(body, &decoded) // a load balancer or upstream may not respond with JSON

	status := response.StatusCode
	err := &locks.Error{
		Status: status, Code: decoded.Code, Message: cmp.Or(decoded.Error, http.StatusText(status)),
		RequestID: response.Header.Get("X-Volcano-Request-Id"),
	}

	// A registry never returns 404 for the project list and never reports an upstream error. Either one means that the
	// request didn't reach a registry.
	isListMissing := status == http.StatusNotFound && strings.HasPrefix(r.path, "/projects?")
	switch {
	case isListMissing || decoded.Code == protocol.CodeUpstream || decoded.Code == protocol.CodeUpstreamTimeout:
		return fmt.Errorf("status %d, so %w", status, ErrNoRegistry)
	case status >= http.StatusInternalServerError && decoded.Outcome != "not_applied":
		return r.withUnknownOutcome(err)
	case decoded.Code == "":
		return fmt.Errorf("status %d, and %w", status, ErrNoRegistry)
	}
	return err
}

// withUnknownOutcome adds ErrUnknownOutcome to err unless the call is read-only.
func (r call) withUnknownOutcome(err error) error {
	if r.method == http.MethodGet {
		return err
	}
	return fmt.Errorf("%w; %w", err, ErrUnknownOutcome)
}
