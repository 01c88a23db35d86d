package admission

import (
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/ratelimit"
)

var errFenceEnded = &request.ErrorResponse{
	Status: http.StatusPreconditionFailed, Code: protocol.CodeLeaseEnded,
	Text: "The lease in the " + protocol.HeaderFence + " header has ended, so the request was not forwarded. Stop the work that the lock protects.",
}

var errLateReply = errors.New("the store confirmed the lease twice, but each reply arrived after the lease was due to expire")

// CheckFence counts the request and returns an error unless the sender holds the lease identified by the fence.
//
// Call it again just before forwarding: while the request waited for its body or for the upstream, the lock's owner or
// the lease's expiry may have changed, and the store's first reply may have been late. Repeated checks aren't counted.
//
// On a route with auth: off, a fenced request counts against its project's limits but costs no credits.
func (a *Admission) CheckFence(c *fasthttp.RequestCtx, r *request.Record) (err error) {
	if !r.Has.Fence || r.FenceJustConfirmed() {
		return nil
	}

	caller := r.Caller
	if caller.Kind == "" { // with GATEWAY_PROXY_AUTH=off, the credential hasn't been checked yet
		if caller, err = a.Authenticate(c); err != nil {
			return err
		}
		r.Terms.Throttles = throttlesOf(&caller, nil)
	}
	if err := PermitLocks(caller); err != nil {
		return err
	}

	key, token, err := readFence(c)
	if err != nil {
		return err
	}
	r.LockKey = key

	// Only the first check counts the request. A nonzero FencedUntil means that the first check has already passed.
	read := lockcore.Command{Op: lockcore.Read, Key: key}
	if isFirst := r.FencedUntil.IsZero(); isFirst {
		return a.applyLimits(c, r, &caller, &request.Fence{Read: read, Token: token})
	}

	err = reconfirmFence(r, func() error {
		d, err := a.Count(c, &caller, ratelimit.Peek(caller.Project, ratelimit.Requests), read)
		return confirmFence(r, token, d, err)
	})
	if errors.Is(err, errLateReply) {
		return fenceUnavailable(err)
	}
	return err
}

// confirmFence checks the result of a lock read. It returns an error unless the lock has an unexpired lease with the
// given fencing token.
func confirmFence(r *request.Record, token int64, d store.Decision, err error) error {
	errorResponse, failed := errors.AsType[*request.ErrorResponse](err)
	switch {
	case failed && errorResponse.Code == protocol.CodeUnavailable:
		return fenceUnavailable(errorResponse.Cause)
	case err != nil:
		return err
	}

	remaining := d.Lease.ExpiresAt.Sub(d.At) // on the store's clock
	if d.Lease.FencingToken != token || remaining <= 0 {
		r.Reason = eventcode.SentFence(token)
		return errFenceEnded
	}

	r.FencedAt = time.Now()
	r.FencedUntil = r.Sent.Add(remaining) // r.Sent precedes the store call, so this never overestimates the expiry
	return nil
}

// reconfirmFence runs check, which must call confirmFence. If the store's reply is late, the lock may already have a new owner, so it runs check again.
// After two consecutive late replies, reconfirmFence returns errLateReply.
func reconfirmFence(r *request.Record, check func() error) error {
	for {
		wasLate := r.FenceReplyIsLate()
		if err := check(); err != nil || !r.FenceReplyIsLate() {
			return err
		}
		if wasLate {
			return errLateReply
		}
	}
}

// fenceUnavailable returns the error for a fence that couldn't be checked before forwarding.
func fenceUnavailable(cause error) *request.ErrorResponse {
	return &request.ErrorResponse{
		Status: http.StatusServiceUnavailable, Code: protocol.CodeUnavailable, Cause: cause, Outcome: "not_applied",
		Text: "The lease in the " + protocol.HeaderFence + " header couldn't be verified, so the request was not forwarded. Try again.",
	}
}

// readFence returns the lock key and the fencing token that the request depends on.
func readFence(c *fasthttp.RequestCtx) (key string, token int64, err error) {
	values := c.Request.Header.PeekAll(protocol.HeaderFence)
	key, number, _ := strings.Cut(string(values[0]), "=")
	token, err = strconv.ParseInt(number, 10, 64)
	if len(values) > 1 || err != nil || token <= 0 || protocol.CheckKey(key) != nil {
		return "", 0, request.Invalid("The " + protocol.HeaderFence + " header must be a single value in the format LOCK_KEY=FENCING_TOKEN, like report=1797499052964521.")
	}
	return key, token, nil
}
