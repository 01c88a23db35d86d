package middleware

import (
	"slices"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// Caller is the verified sender of a request. It converts to gateway.Caller, which documents the fields.
type Caller struct {
	auth.Principal
	RequestID    string
	LockKey      string
	FencingToken int64
	LeaseEnd     time.Time
	Suspended    bool
	Plan         string
}

// CallerOf returns the sender of a request that the proxy has admitted. It returns false for an anonymous request.
func CallerOf(c *fasthttp.RequestCtx) (Caller, bool) { return callerIn(request.RecordOf(c)) }

func callerIn(r *request.Record) (Caller, bool) {
	if r.Caller.Kind == "" {
		return Caller{}, false
	}

	caller := Caller{
		Principal: r.Caller.Principal, Suspended: r.Caller.Policy.Suspended, Plan: r.Caller.Policy.Plan,
		RequestID: r.RequestID, LockKey: r.LockKey, FencingToken: r.FencingToken, LeaseEnd: r.FencedUntil,
	}
	caller.Permissions = slices.Clone(caller.Permissions) // a copy, so that a handler can't change the cached credential
	return caller, true
}
