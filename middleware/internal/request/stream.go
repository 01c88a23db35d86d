package request

import (
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/audit/streamend"
	"github.com/project-locks/gateway/internal/policy/costrule"
	"github.com/project-locks/gateway/internal/telemetry"
)

// streamState holds a Record's state for a response that outlives its handler.
type streamState struct {
	discard     func() // aborts the response; nil unless the response is in flight
	costFollows bool   // true while waiting for the response body to report the cost; credits stay reserved

	Estimate         costrule.Reason // why the cost is an estimate; empty if it isn't
	isEstimateLogged bool            // true once an audit line has reported the estimate

	auditedIn auditlog.Destination // where the request's main audit event was written
	metrics   *telemetry.Routes    // metrics in which the request was counted
	end       streamend.End        // zero until the response has ended; its By field is set only for streams
}

// hasUnloggedEstimate reports whether the request's next audit line must flag its credits as estimated, even if they're 0.
func (r *Record) hasUnloggedEstimate() bool {
	return r.Stream.Estimate != "" && !r.Stream.isEstimateLogged
}

// hasUnloggedBill reports whether the request was charged after its last audit line.
func (r *Record) hasUnloggedBill() bool { return r.Account.Billed > 0 || r.hasUnloggedEstimate() }

// HasPermits reports whether the request counts towards a limit on concurrent requests.
func (r *Record) HasPermits() bool { return r.Account.HasPermits() }

// MarkEstimated marks the next credits charged as an estimate. It also applies to responses that don't outlive their handler.
func (r *Record) MarkEstimated(reason costrule.Reason) { r.Stream.Estimate = reason }

// BeginStream keeps the request's concurrency permits until SettleStream is called. If costFollows is true, it keeps the
// reserved credits too. The caller must then call SettleStream and ReportStream once each, in that order. If fasthttp
// drops the request without sending the response, the Record calls discard, which must make both calls.
func (r *Record) BeginStream(costFollows bool, discard func()) {
	r.Stream.costFollows = costFollows
	r.Stream.discard = discard
	r.Account.KeepPermits()
}

// SettleStream releases the permits and, if costFollows was true, charges the credits. It may block on the store.
func (r *Record) SettleStream(credits int64) {
	r.Stream.costFollows = false
	r.Account.End(credits)
}

// ReportStream records the stream's end event and updates the metrics.
func (r *Record) ReportStream(c *fasthttp.RequestCtx, end *streamend.End) {
	r.Stream.discard = nil
	r.Stream.end = *end

	isStream := end.IsStream(r.Duration)
	if isStream {
		r.Stream.metrics.CountStream(r.Route, end)
	} else {
		r.Stream.end.By = "" // an end event may still log the cost; keep reports from counting that as a stream
	}

	switch {
	case r.Audit == nil:
	case end.Interrupted:
		AuditIncomplete(c)
	case isStream || r.hasUnloggedBill():
		r.Audit.writeEnd(c, r)
	}
}
