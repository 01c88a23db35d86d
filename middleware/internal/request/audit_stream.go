package request

import (
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/audit/streamend"
)

// writeEnd writes the end event for a response that wasn't interrupted.
func (a *Audit) writeEnd(c *fasthttp.RequestCtx, r *Record) {
	destination := a.destinationOfEnd(c, r)
	if destination == auditlog.Nowhere {
		return
	}

	// The end event repeats the caller and path from the request's event, so that a search finds both. Its timestamp is
	// the time the stream ended. With the request's timestamp, it could be sorted among events that are hours old.
	usual := a.describeForwarded(c, r)
	e := audit.Event{
		Operation: audit.Stream, Time: time.Now(), Status: usual.Status, Credits: usual.Credits, CostEstimated: usual.CostEstimated,
		OldSecret: usual.OldSecret, Plan: usual.Plan, UserAgent: usual.UserAgent, Duplicate: usual.Duplicate,
		Method: usual.Method, Path: usual.Path, Route: usual.Route, Upstream: usual.Upstream,
	}
	r.addCommonFields(&e)
	addEnd(&e, &r.Stream.end)
	a.log.AddTo(destination, e)
}

// destinationOfEnd returns where to write an end event, which is normally wherever the request was logged. Streams
// ended by the gateway are logged even with GATEWAY_AUDIT_FORWARDED=errors, because the customer may ask what happened.
func (a *Audit) destinationOfEnd(c *fasthttp.RequestCtx, r *Record) auditlog.Destination {
	usual := r.Stream.auditedIn
	endedBy := r.Stream.end.By
	if usual == auditlog.Everywhere || a.Forwarded != configs.AuditErrors || !eventcode.IsByGateway(endedBy) {
		return usual
	}

	flood := auditlog.Flood{Operation: audit.Stream, ProjectID: r.ProjectID, Status: r.Status, EndedBy: endedBy, Duplicate: r.Duplicate}
	return a.log.ChooseDestination(flood, a.sender(c, r), usual)
}

// addEnd fills in the fields of e that describe how a stream ended.
func addEnd(e *audit.Event, end *streamend.End) {
	e.EndedBy = end.By
	e.Reason = end.Reason
	e.FirstByteMS = milliseconds(end.FirstByte)
	e.TotalMS = milliseconds(end.Total)
	e.BytesSent = end.Sent
	e.BytesReceived = end.Received
}
