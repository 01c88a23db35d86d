package customers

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
	"time"

	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/protocol"
)

// Limits for one attempt.
const (
	callTimeout = 30 * time.Second
	maxResponse = 16 << 20 // bytes; a page holds 1,000 entries of up to about 4 KiB each

	reportTimeout = time.Minute // the gateway allows 45 seconds for a bill
	maxReport     = 512 << 20   // bytes; a bill has a line for each of up to a million customers
)

// send sends a call to the gateway at base and decodes the response.
func (c *Client) send(ctx context.Context, base string, r call) error {
	response, err := c.exchange(ctx, base, r)
	if err != nil {
		return err
	}

	if response.status != http.StatusOK && response.status != http.StatusCreated {
		return r.refusal(ctx, response)
	}
	if !r.accept(response.body) {
		return fmt.Errorf("status %d, but %w", response.status, ErrNoRegistry)
	}
	return nil
}

// reply is a fully read response.
type reply struct {
	status    int
	requestID string
	body      []byte
}

// exchange sends a call and reads the response.
func (c *Client) exchange(ctx context.Context, base string, r call) (reply, error) {
	if err := ctx.Err(); err != nil {
		return reply{}, unavailable(err)
	}

	timeout, maxBody := r.limits()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	request, err := c.newRequest(ctx, base, r)
	if err != nil {
		return reply{}, kindError{err, ErrInvalid}
	}

	client := *c.HTTPClient
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	response, err := client.Do(request)
	switch failedDial := dialErrorIn(err); {
	case failedDial != nil:
		return reply{}, unavailable(fmt.Errorf("can't reach the gateway: %w", failedDial))
	case errors.Is(err, locks.ErrClosed): // only the in-memory transport returns this
		return reply{}, unavailable(errors.New("the gateway is closed"))
	case err != nil:
		return reply{}, r.failed(fmt.Errorf("no response from %s: %w", request.URL.Host, mask.HTTPError(err, context.Canceled)))
	}
	defer response.Body.Close() //nolint:errcheck // only read

	body, err := io.ReadAll(io.LimitReader(response.Body, int64(maxBody)+1))
	switch {
	case err != nil:
		return reply{}, r.failed(fmt.Errorf("incomplete response from %s: %w", request.URL.Host, mask.HTTPError(err, context.Canceled)))
	case len(body) > maxBody:
		return reply{}, r.failed(fmt.Errorf("the response from %s is larger than %d MiB", request.URL.Host, maxBody>>20))
	}
	return reply{status: response.StatusCode, requestID: response.Header.Get(protocol.HeaderRequestID), body: body}, nil
}

func (r call) limits() (timeout time.Duration, maxBody int) {
	if r.isReport {
		return reportTimeout, maxReport
	}
	return callTimeout, maxResponse
}

// dialErrorIn returns the connection failure that caused err, or nil if err has another cause.
func dialErrorIn(err error) error {
	if failed, ok := errors.AsType[*net.OpError](err); ok && failed.Op == "dial" {
		return failed
	}
	return nil
}

// newRequest serializes a call. That copies its strings, which matters in an app, because Fiber reuses theirs.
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

// failed classifies the error of a call that may have reached the registry.
func (r call) failed(err error) error {
	if r.isWrite {
		return fmt.Errorf("%w; %w", err, ErrUnknownOutcome)
	}
	return unavailable(err)
}

// kinds classifies the registry's error codes.
var kinds = map[string]error{
	protocol.CodeInvalidRequest:  ErrInvalid,
	protocol.CodePayloadTooLarge: ErrInvalid,
	protocol.CodeHeadersTooLarge: ErrInvalid,
	protocol.CodeNotFound:        ErrNotFound,
	protocol.CodeConflict:        ErrConflict,
	protocol.CodeNoRegistry:      ErrNoRegistry,
}

// refusal converts an unsuccessful response to an error.
func (r call) refusal(ctx context.Context, response reply) error {
	var decoded struct{ Error, Code, Field, Outcome string }
	_ = json.Unmarshal(response.body, &decoded) // a load balancer or upstream may not respond with JSON

	status := response.status
	err := &Error{
		Status: status, Code: decoded.Code, Field: decoded.Field, Message: cmp.Or(decoded.Error, http.StatusText(status)),
		RequestID: response.requestID,
	}

	// A registry never returns 404 for the project list and never reports an upstream error. Either one means that the
	// request didn't reach a registry.
	isListMissing := status == http.StatusNotFound && strings.HasPrefix(r.path, "/projects?") && err.Code != protocol.CodeNoRegistry
	isFromUpstream := err.Code == protocol.CodeUpstream || err.Code == protocol.CodeUpstreamTimeout

	// A registry names the input that it didn't find, so any other 404 doesn't prove that a customer is gone.
	isBareNotFound := err.Code == protocol.CodeNotFound && err.Field == ""

	switch {
	case isListMissing || isFromUpstream:
		return fmt.Errorf("status %d, so %w", status, ErrNoRegistry)
	case status >= http.StatusInternalServerError && !r.isWrite && ctx.Err() != nil: // an in-memory read was cut short
		return unavailable(ctx.Err())
	case status >= http.StatusInternalServerError && decoded.Outcome == "not_applied":
		return unavailable(err)
	case status >= http.StatusInternalServerError:
		return r.failed(err)
	case status == http.StatusTooManyRequests: // a rate limiter, such as a balancer's, didn't pass the call on
		return unavailable(err)
	case r.isTooNewFor(err):
		return errOldGateway
	case err.Code == "" || isBareNotFound:
		return fmt.Errorf("status %d, and %w", status, ErrNoRegistry)
	case kinds[err.Code] != nil:
		return kindError{err, kinds[err.Code]}
	}
	return err
}
