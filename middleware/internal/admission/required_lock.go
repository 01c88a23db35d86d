package admission

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/describe"
	"github.com/project-locks/gateway/internal/policy/routekey"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/middleware/internal/request"
)

const codeLockRequired = "lock_required"

// requireLock returns an error if the route has a lock and the request's fence doesn't name it. CheckFence verifies
// the lease itself. The error reveals the lock's name, so the caller must already have passed PermitRoute.
func requireLock(c *fasthttp.RequestCtx, r *request.Record, route *policy.Route) error {
	if route.Lock.Value == "" {
		return nil
	}

	path := describe.Path(&c.Request.Header)
	required := routekey.FillFromPath(route.Lock.Value, route.Prefix, path)
	if protocol.CheckKey(required) != nil {
		return invalidLockName(route, path)
	}

	named, mismatch := "no lock", ""
	if r.Has.Fence {
		if name, _, _ := bytes.Cut(c.Request.Header.Peek(protocol.HeaderFence), []byte("=")); string(name) == required {
			return nil // CheckFence refuses a malformed or repeated header
		}

		sent, _, err := readFence(c)
		if err != nil {
			return err
		}
		named = mask.Name(sent)
		mismatch = " The header that you sent is for a different lock, " + named + "."
	}

	r.ClearLease() // a reload may have changed the lock while the request waited
	r.LockKey = required
	r.Reason = "it requires " + mask.Name(required) + ", but the request named " + named

	return &request.ErrorResponse{
		Status: http.StatusPreconditionRequired, Code: codeLockRequired,
		Text: fmt.Sprintf("This path requires the lock %s, so the request was not forwarded. Acquire that lock and send the header '%s: %[1]s=FENCING_TOKEN'.",
			mask.Name(required), protocol.HeaderFence) + mismatch,
	}
}

// invalidLockName returns the error for a path whose wildcard values don't form a valid lock name.
func invalidLockName(route *policy.Route, path string) error {
	wildcards := routekey.Placeholders(route.Lock.Value)
	culprit := strings.Join(wildcards, " or ") // the values may be valid individually but too long when combined
	for _, wildcard := range wildcards {
		if protocol.CheckKey(routekey.FillFromPath(wildcard, route.Prefix, path)) != nil {
			culprit = wildcard
		}
	}
	return request.Invalid(fmt.Sprintf("This path requires the lock %s, but the value of %s can't be part of a lock name. "+
		"A lock name has at most %d characters and may contain only ASCII letters, digits, '.', '_', ':' and '-'.", route.Lock.Value, culprit, protocol.MaxKey))
}
