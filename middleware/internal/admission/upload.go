package admission

import (
	"errors"
	"net/http"
	"time"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/ratelimit"
)

const uploadAborted = ", so the upload was aborted. The upstream received an incomplete request. "

// FollowFence returns a function that rechecks the request's fence before each part of an upload. The fence must have
// passed its first check. The function may block on the store, and one other goroutine may call it, even after the
// handler has returned.
func (a *Admission) FollowFence(r *request.Record) func(isLast bool) error {
	// The handler's goroutine owns r, so the upload uses copies. Its result reaches r only through SetErrorResponse.
	own := &request.Record{Context: r.Context, FencedAt: r.FencedAt, FencedUntil: r.FencedUntil}
	f := *r.FenceCheck
	peek := ratelimit.Peek(r.Caller.Project, ratelimit.Requests)

	read := func() error {
		d, err := a.Attempt(own, peek, f.Read)
		if err != nil {
			return err
		}
		f.Lease = &d
		return confirmFence(own, f.Token, d, nil)
	}

	return func(isLast bool) error {
		// Once the known expiry has passed, check earlier parts too. A chunked body's last part is usually empty, and a
		// JSON or multipart parser may not wait for it.
		canWait := !isLast && time.Now().Before(own.FencedUntil)
		if canWait || own.FenceJustConfirmed() {
			return nil
		}
		return uploadError(reconfirmFence(own, read), &f)
	}
}

// uploadError converts the result of a fence check during an upload into the error for the client, if any.
func uploadError(err error, checked *request.Fence) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, errFenceEnded):
		return &request.ErrorResponse{
			Status: http.StatusPreconditionFailed, Code: protocol.CodeLeaseEnded, StaleFence: checked,
			Text: "The lease in the " + protocol.HeaderFence + " header has ended" + uploadAborted + "Stop the work that the lock protects.",
		}
	}
	return &request.ErrorResponse{
		Status: http.StatusServiceUnavailable, Code: protocol.CodeUnavailable, Cause: err, Outcome: "unknown",
		Text: "The lease in the " + protocol.HeaderFence + " header couldn't be verified" + uploadAborted + "Try again.",
	}
}
