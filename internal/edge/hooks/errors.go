package hooks

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/project-locks/gateway/internal/credential/mask"
)

// The error codes that only hooks lead to.
const (
	CodeRefused     = "refused"
	CodeUnavailable = "hook_unavailable"
	CodeTimeout     = "hook_timeout"
)

// Error ends a request because of a hook. It wraps nothing, so that no error of a hook can pass for one of the gateway.
type Error struct {
	Status int
	Code   string // empty for a failure, which has the gateway's usual code for a 500
	Text   string // the message for the client
	Reason string // the reason in the audit log; may be empty
	Cause  error  // the error for the service log; nil for a refusal

	// Summary is for the gateway's status, if Text has the hook's own words. Those may quote the request.
	Summary string

	IsWritten bool   // true if the hook has written the response itself
	Body      []byte // the body of that response
}

func (e *Error) Error() string { return e.Text }

// All requests share these errors, so never modify them.
var (
	// ErrCancelled is the result of hooks whose context was cancelled.
	ErrCancelled = unavailable("The gateway is shutting down", nil)

	// ErrNewFilter ends a request whose route has gained a filter since the request passed the others.
	ErrNewFilter = unavailable("The route got another filter while the request waited", nil)
)

// CookiesIgnored ends the text of a 401 if FindCredential wasn't shown the request's cookies.
const CookiesIgnored = " The gateway has ignored the cookies, because a page of another origin has sent the request; " +
	`the route's cors has to list that origin, with credentials, and an img tag also needs crossorigin="use-credentials".`

var errMissing = errors.New("the policy refers to it, but this program has no such filter: add it to its Filters, or remove it from the route")

func refusal(by hook, status int, text string) *Error {
	return &Error{
		Status: status, Code: CodeRefused, Text: text,
		Reason: by.String() + ": " + text, Summary: "The " + by.String() + " has refused the request.",
	}
}

func writtenRefusal(by hook, status int, body []byte) *Error {
	e := refusal(by, status, fmt.Sprintf("responded with %d", status))
	e.IsWritten = true
	e.Body = body
	return e
}

// failure keeps only the text of its cause, without the credentials that a hook may have put there.
func failure(by hook, cause error) *Error {
	return &Error{
		Status: http.StatusInternalServerError, Text: "A hook of the gateway failed; see the gateway's log for this request id.",
		Reason: by.String() + ": failed", Cause: errors.New(by.String() + ": " + mask.Tokens(cause.Error())),
	}
}

func unavailable(why string, cause error) *Error {
	return &Error{
		Status: http.StatusServiceUnavailable, Code: CodeUnavailable, Reason: why, Cause: cause,
		Text: why + "; the request was not forwarded. Try again.",
	}
}

// interruption returns the error for a request that has ended while it was in a hook.
func interruption(in hook, cause error) *Error {
	if !errors.Is(cause, context.DeadlineExceeded) {
		return ErrCancelled
	}
	return &Error{
		Status: http.StatusGatewayTimeout, Code: CodeTimeout, Reason: in.String() + ": timed out",
		Text:  "A hook of the gateway did not finish in time; the request was not forwarded. Try again.",
		Cause: fmt.Errorf("%s: didn't return within the route's timeout", in),
	}
}
