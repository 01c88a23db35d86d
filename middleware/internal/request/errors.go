package request

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"strings"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/utils"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/health/traffic"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/quota"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/lockcore/store"
)

// ErrorResponse is the error sent to the client. Its JSON is the response body.
type ErrorResponse struct {
	Status int    `json:"-"`
	Text   string `json:"error"` // human-readable explanation; never quotes a credential
	Code   string `json:"code"`

	AvailableAt string `json:"available_at,omitempty"` // lock_held: when the lock becomes free, unless it's renewed or released
	Holder      string `json:"holder,omitempty"`       // lock_held: who holds the lock
	AcquiredAt  string `json:"acquired_at,omitempty"`  // lock_held: when the holder acquired the lock
	Outcome     string `json:"outcome,omitempty"`      // lock_service_unavailable: not_applied or unknown
	Field       string `json:"field,omitempty"`        // registry calls: the input at fault

	RetryAfter int64  `json:"-"` // Retry-After header, in seconds; omitted if 0
	Allow      string `json:"-"` // method_not_allowed: the Allow header
	Cause      error  `json:"-"` // underlying error; logged but never sent to the client

	Job *JobBody `json:"-"` // lease_limit_reached: the job's state; if the job has already run, the client needs no lease

	Limit      string `json:"-"` // name of the limit that refused the request, for the audit event
	LimitGroup string `json:"-"` // route group that the limit belongs to, if any
	IsByIPList bool   `json:"-"` // true if blocked_ips or allowed_ips refused the request
	IsUsedUp   bool   `json:"-"` // true if a quota or long-window limit is exhausted, so retries may fail for hours

	Unverified *auth.Refusal `json:"-"` // why the credential can't be verified yet
	StaleFence *Fence        `json:"-"` // the check that aborted an upload with lease_ended; used for the audit event
}

func (p *ErrorResponse) Error() string { return p.Text }
func (p *ErrorResponse) Unwrap() error { return p.Cause }

// Invalid returns an [ErrorResponse] with status 400 and the given text.
func Invalid(text string) *ErrorResponse {
	return &ErrorResponse{Status: fiber.StatusBadRequest, Code: protocol.CodeInvalidRequest, Text: text}
}

// Unauthorized returns an [ErrorResponse] with status 401 and the given text.
func Unauthorized(text string) *ErrorResponse {
	return &ErrorResponse{Status: fiber.StatusUnauthorized, Code: protocol.CodeUnauthorized, Text: text}
}

// Forbidden returns an [ErrorResponse] with status 403 and the given text.
func Forbidden(text string) *ErrorResponse {
	return &ErrorResponse{Status: fiber.StatusForbidden, Code: protocol.CodeForbidden, Text: text}
}

// ErrShuttingDown refuses an API request that arrives too late to be billed and audited.
var ErrShuttingDown = &ErrorResponse{
	Status: fiber.StatusServiceUnavailable, Code: eventcode.ShuttingDown, Outcome: "not_applied", RetryAfter: 1,
	Text: "The gateway is shutting down, so the request was not forwarded. Try again.",
}

// Unavailable returns the 503 error for a failed store call.
func Unavailable(err error) *ErrorResponse {
	p := &ErrorResponse{
		Status: fiber.StatusServiceUnavailable, Code: protocol.CodeUnavailable, Cause: err, Outcome: "unknown",
		Text: "The lock service failed or did not respond in time, so the operation may have been applied. " +
			"It's safe to retry with the same lock token, but check who holds the lock before you retry a force release.",
	}
	if errors.Is(err, store.ErrNotApplied) {
		p.Outcome = "not_applied"
		p.Text = "The lock service is unavailable; the operation was not applied. Try again."
	}
	if refusal, ok := errors.AsType[store.Refusal](err); ok {
		p.Text = string(refusal)
	}
	return p
}

// ErrorByStatus maps the statuses of Fiber and fasthttp errors to responses. The original messages aren't used
// because they would quote the request.
var ErrorByStatus = map[int]ErrorResponse{
	fiber.StatusBadRequest: {Status: 400, Code: protocol.CodeInvalidRequest, Text: "The request is not valid HTTP."},
	fiber.StatusNotFound: {Status: 404, Code: protocol.CodeNotFound,
		Text: "Not found. Lock endpoints are exactly /locks/{key} and /locks/{key}/lease."},
	fiber.StatusMethodNotAllowed: {Status: 405, Code: protocol.CodeMethod, Text: "Method not allowed; see the Allow header."},
	fiber.StatusRequestTimeout:   {Status: 408, Code: protocol.CodeRequestTimeout, Text: "The request did not arrive in time."},
	fiber.StatusRequestEntityTooLarge: {Status: 413, Code: protocol.CodePayloadTooLarge,
		Text: fmt.Sprintf("The request body is larger than %d bytes.", protocol.MaxBody)},
	fiber.StatusRequestHeaderFieldsTooLarge: *HeadersTooLarge(protocol.MaxHeader),
}

// HeadersTooLarge returns the 431 error for a request head of more than limit bytes.
func HeadersTooLarge(limit int) *ErrorResponse {
	return &ErrorResponse{
		Status: fiber.StatusRequestHeaderFieldsTooLarge, Code: protocol.CodeHeadersTooLarge,
		Text: fmt.Sprintf("The request line and headers are larger than %d bytes.", limit),
	}
}

// ToErrorResponse converts an error to a response. The details of an unexpected error go only to the log.
func ToErrorResponse(err error) *ErrorResponse {
	if p, ok := errors.AsType[*ErrorResponse](err); ok {
		return p
	}
	if reported, ok := errors.AsType[*fiber.Error](err); ok {
		if p, ok := ErrorByStatus[reported.Code]; ok {
			return &p
		}
	}
	return &ErrorResponse{
		Status: fiber.StatusInternalServerError, Code: protocol.CodeInternal, Cause: err,
		Text: "The gateway failed to handle this request; see the gateway's log for this request id.",
	}
}

// ForwardingError is like ToErrorResponse, for an error from the proxy. When the gateway forwards to an API, a 404 mentions
// the lock endpoints only if a lock token or the path suggests a lock client with the wrong URL.
func ForwardingError(c *fasthttp.RequestCtx, err error) *ErrorResponse {
	isForAPI := RecordOf(c).Operation == telemetry.Forward && len(c.Request.Header.Peek(protocol.HeaderLockToken)) == 0
	_, isErrorResponse := errors.AsType[*ErrorResponse](err)
	if !isErrorResponse && isForAPI && errors.Is(err, fiber.ErrNotFound) && !strings.Contains(string(c.Path())+"/", "/locks/") {
		return &ErrorResponse{Status: fiber.StatusNotFound, Code: protocol.CodeNotFound, Text: "Not found. The gateway doesn't forward this path to an API."}
	}
	return ToErrorResponse(err)
}

// WriteError sends an error. It is Fiber's ErrorHandler.
func WriteError(c *fiber.Ctx, err error) error {
	WriteErrorResponse(c.Context(), ToErrorResponse(err))
	return nil
}

// WriteErrorResponse writes p as the response and logs its cause.
func WriteErrorResponse(c *fasthttp.RequestCtx, p *ErrorResponse) {
	if c.RequestBodyStream() != nil { // the client may still be sending the body
		clientconn.SetUnread(c.Conn(), true)
	}

	r := RecordOf(c)
	r.SetErrorResponse(p)
	if p.Cause != nil {
		r.Log.Log(r.Context, logLevel(p.Cause), "request failed", "request_id", r.RequestID, "code", p.Code, "error", p.Cause)
	}

	header := &c.Response.Header
	if p.Status == fiber.StatusUnauthorized {
		header.Add(fiber.HeaderWWWAuthenticate, r.KeyOnly.challenge()) // Add, not Set: the proxy may have added the route's scheme
	}
	if p.RetryAfter > 0 {
		header.Set(fiber.HeaderRetryAfter, strconv.FormatInt(p.RetryAfter, 10))
	}
	if p.IsUsedUp { // some SDKs would otherwise sleep for the full Retry-After
		header.Set("X-Should-Retry", "false")
	}
	if p.Allow != "" {
		header.Set(fiber.HeaderAllow, p.Allow)
	}

	// Errors for forwarded requests repeat the request id in the body, since that is what customers send to support.
	// Lock and registry errors don't, because their format is fixed.
	var requestID string
	if r.Operation == telemetry.Forward {
		requestID = r.RequestID
		quota.DropDistantReset(header, p.Status)
		r.setSDKHeaders(header)
	}

	body, _ := json.Marshal(struct {
		Error any `json:"error"` // shadows ErrorResponse's "error" field
		*ErrorResponse
		Job       *JobBody `json:"job,omitempty"`
		RequestID string   `json:"request_id,omitempty"`
	}{r.errorField(p), p, p.Job, requestID}) // can't fail: all fields are plain data
	WriteJSON(c, p.Status, body)
}

// WriteJSON writes a JSON response. The caller must not modify body afterward.
func WriteJSON(c *fasthttp.RequestCtx, status int, body []byte) {
	c.SetStatusCode(status)
	c.Response.Header.SetContentType(fiber.MIMEApplicationJSON)
	c.Response.SetBodyRaw(body)
}

// logLevel returns the level at which to log the cause of a failed request. Errors that affect many requests use the
// debug level, because the store or its circuit breaker already logs them once.
func logLevel(cause error) slog.Level {
	if errors.Is(cause, traffic.ErrConnections) { // the proxy logs one warning per minute
		return slog.LevelDebug
	}
	if errors.Is(cause, store.ErrDown) || errors.Is(cause, store.ErrIsolated) ||
		errors.Is(cause, store.ErrFull) || errors.Is(cause, store.ErrSlotMigrating) {
		return slog.LevelDebug
	}
	return slog.LevelError
}

// ErrLeaseEnded turns a grant into a 503 if the lease expires before the response is sent. The client must not believe
// that it holds the lock.
var ErrLeaseEnded = fmt.Errorf("%w: the lease ended before the response was ready", store.ErrUnknown)

// SetHeader sets a response header, without the cost of normalizing its name. The name must be in canonical
// form, like X-Ratelimit-Limit.
func SetHeader(c *fasthttp.RequestCtx, name, value string) {
	c.Response.Header.SetCanonical(utils.UnsafeBytes(name), utils.UnsafeBytes(value)) // SetCanonical copies both arguments
}
