package admission

import (
	"errors"
	"time"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/quota/stamp"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// This file reads the stamp of a gateway in front of this app; see package stamp.

// CountedInFront returns the stamp of a gateway in front of this app that has counted the request for the project, or
// nil. project is uuid.Nil for an anonymous request.
func (a *Admission) CountedInFront(c *fasthttp.RequestCtx, r *request.Record, project uuid.UUID) *stamp.Stamp {
	if !r.IsGuarded {
		return nil
	}

	_ = a.acceptStamp(c, r, project) // FinishStamp logs the error
	if !r.Stamp.IsSigned() || r.Stamp.Project != project {
		return nil
	}
	return &r.Stamp
}

// FinishStamp accepts the stamp of a request that has passed or failed its last checkpoint, unless that has happened
// already. If the stamp is invalid and the app has served the request, it logs a warning. Any client that reaches the
// app can cause one, so it logs at most one per minute.
func (a *Admission) FinishStamp(c *fasthttp.RequestCtx, r *request.Record, wasServed bool) {
	err := a.acceptStamp(c, r, r.Caller.Project)
	if err != nil && wasServed && a.stampWarning.OncePer(time.Minute) {
		r.Log.Warn("a request's "+protocol.HeaderCounted+" header was rejected, so the app counted the request itself; "+
			"if it came through a gateway on the same store, it may be billed twice",
			"reason", err.Error(), "request_id", r.RequestID)
	}
}

// acceptStamp fills in r.Stamp. It does nothing if the app shares its usage with no gateway, if the request has no
// stamp, or if the stamp has been accepted already.
func (a *Admission) acceptStamp(c *fasthttp.RequestCtx, r *request.Record, project uuid.UUID) error {
	if a.Stamps == nil || !r.Has.Stamp || r.Stamp.IsSigned() {
		return nil
	}

	header := &c.Request.Header
	sent := stamp.Request{ID: r.RequestID, Method: r.Method, Target: header.RequestURI()}
	value := header.Peek(protocol.HeaderCounted)
	err := a.Stamps.Accept(value, project, sent, &r.Stamp, r.Time)
	if !errors.Is(err, stamp.ErrSignature) {
		return err
	}

	// The app may have refused the request before it knew the project, or only one of the two may need a credential.
	// The project that the gateway names is safe to try, because the stamp is signed for it.
	named, _ := uuid.ParseBytes(header.Peek(protocol.HeaderProjectID))
	if named == project {
		return err
	}
	return a.Stamps.Accept(value, named, sent, &r.Stamp, r.Time)
}

// followStamp returns what a gateway in front has counted for the project, or nil. If that gateway bills a fixed price
// instead of the app's, the app's credit limits count that price.
func (a *Admission) followStamp(c *fasthttp.RequestCtx, r *request.Record, project uuid.UUID) *stamp.Tally {
	front := a.CountedInFront(c, r, project)
	if front == nil {
		return nil
	}

	if cost := front.FixedCost(); cost > 0 && front.PaysFor(r.Terms.Cost) && !r.Terms.Unbilled {
		r.Terms.Cost = cost
		r.Terms.HasCost = true
	}
	return &front.Tally
}
