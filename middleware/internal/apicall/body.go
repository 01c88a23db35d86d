package apicall

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/transport/spool"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// ErrIncompleteBody refuses a request whose body ended early.
var ErrIncompleteBody = request.Invalid("The request body was incomplete.")

// BuffersBody reports whether the API gets a request only after its whole body has arrived.
func BuffersBody(route *routing.Route, header *fasthttp.RequestHeader) bool {
	return route.BuffersBodies(isResumable(header))
}

// isResumable reports whether the request appends to a resumable upload. The tus protocol lets clients that can't send
// PATCH override the method instead.
func isResumable(header *fasthttp.RequestHeader) bool {
	if len(header.Peek("Upload-Offset")) == 0 {
		return false
	}
	return header.IsPatch() || (header.IsPost() && bytes.EqualFold(header.Peek("X-HTTP-Method-Override"), []byte(fasthttp.MethodPatch)))
}

// BodyOwner returns the spool owner for the request's body. Anyone can get an anon key, so it counts as no credential.
func BodyOwner(r *request.Record) spool.Owner {
	if r.Caller.Kind == "" || r.Caller.Kind == auth.Anon {
		return spool.Owner{}
	}
	return spool.Owner{IsAuthenticated: true, Project: r.Caller.Project}
}

const maxUploadRetrySeconds = 30

// BufferError converts an error from a spool to the response, and returns any other error unchanged.
//
// Retry-After is the time that the upload has taken so far, because slow uploads that retry sooner refill the spool
// before any can finish.
func BufferError(err error, elapsed time.Duration) error {
	var text string
	var cause error
	switch {
	case errors.Is(err, spool.ErrTooLarge):
		return &request.ErrorResponse{Status: http.StatusRequestEntityTooLarge, Code: protocol.CodePayloadTooLarge, Text: eventcode.TooLargeToBuffer}
	case errors.Is(err, spool.ErrNoSpace):
		text = eventcode.NoDiskSpace
	case errors.Is(err, spool.ErrTooManyFiles):
		text = eventcode.TooManyFiles
	case errors.Is(err, spool.ErrUnusable):
		text = eventcode.NoTempFile
		cause = fmt.Errorf("%w; %s", err, spool.Advice)
	default:
		return err
	}

	return &request.ErrorResponse{
		Status: http.StatusServiceUnavailable, Code: eventcode.TooManyUploads, Outcome: "not_applied",
		RetryAfter: min(max(1, int64(elapsed.Seconds())), maxUploadRetrySeconds), Text: text, Cause: cause,
	}
}
