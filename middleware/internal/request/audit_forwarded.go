package request

import (
	"bytes"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// Length limits, in bytes, for request values in audit events. Longer values are truncated.
const (
	maxAuditedPath  = 512
	MaxAuditedName  = 128
	maxMaskedHeader = 1 << 10 // how much of a user agent or id is scanned for credentials
)

// writeForwarded logs a forwarded request if the configuration calls for it.
func (a *Audit) writeForwarded(c *fasthttp.RequestCtx, r *Record) {
	destination := a.destinationOf(c, r)
	if destination == auditlog.Nowhere {
		return
	}

	e := a.describeForwarded(c, r)
	if r.Stream.end.By != "" { // the stream was interrupted, so this event also records how it ended
		addEnd(&e, &r.Stream.end)
	}

	r.Stream.auditedIn = a.addForwarded(r, destination, e)

	// The charge is now logged. Clear it so that the stream's end event doesn't report it again.
	r.Account.Billed = 0
	r.Stream.isEstimateLogged = r.Stream.Estimate != ""
}

// describeForwarded builds the audit event for a forwarded request and its response.
func (a *Audit) describeForwarded(c *fasthttp.RequestCtx, r *Record) audit.Event {
	a.Client(c)
	r.readResponseID(&c.Response.Header)

	path := r.firstLine.path
	if path == "" {
		path = PathOf(c.Request.Header.RequestURI())
	}
	e := a.forwardedEvent(r, path)
	e.UserAgent = agentOf(string(r.userAgent))
	return e
}

// forwardedEvent builds the audit event for a forwarded request. r.Client must already be set.
func (a *Audit) forwardedEvent(r *Record, path string) audit.Event {
	r.Gateway = a.Gateway

	e := r.MainEvent()
	e.Route = r.Route
	e.Upstream = r.Upstream
	e.Method = r.Method
	e.Path = path
	e.Credits = r.Account.Billed
	e.CostEstimated = r.hasUnloggedEstimate()
	e.UpstreamMS = milliseconds(r.UpstreamTime)
	e.QueueMS = milliseconds(r.queueTime)
	e.Plan = r.Plan
	return e
}

// WriteMalformed logs a request that couldn't be parsed. It follows the rules for forwarded requests, because the path
// is unknown and may have been one of the upstream's.
func (a *Audit) WriteMalformed(c *fasthttp.RequestCtx, r *Record) {
	if destination := a.destinationOf(c, r); destination != auditlog.Nowhere {
		a.addForwarded(r, destination, a.event(c, r))
	}
}

// addForwarded writes an event and returns where it was actually written. Anonymous requests go through AddAnonymous,
// which keeps them from evicting customers' events from the history. Requests that destinationOf has already
// throttled skip that step.
func (a *Audit) addForwarded(r *Record, destination auditlog.Destination, e audit.Event) auditlog.Destination {
	isAnonymous := r.Caller.Kind == "" && !r.TriedFirstLine()
	if isAnonymous && a.alwaysLogs(r) {
		return a.log.AddAnonymous(e, auditlog.Caller{Address: e.Client})
	}
	a.log.AddTo(destination, e)
	return destination
}

// destinationOf decides where to log a non-lock request. During a flood of similar requests, only some are logged and
// the rest are just counted.
func (a *Audit) destinationOf(c *fasthttp.RequestCtx, r *Record) auditlog.Destination {
	isInterrupted := r.Code == eventcode.Incomplete

	// Two kinds of result are written to the log even during a flood, though the searchable history may omit them:
	//   - The result of a request whose start was logged in strict mode. Without it, the request would look unfinished.
	//   - A 4xx or 5xx response from the upstream to a customer's request.
	isErrorOfAPI := r.Code == "" && r.Status >= fasthttp.StatusBadRequest
	least := auditlog.Nowhere
	if (r.TriedFirstLine() && !isInterrupted) || (isErrorOfAPI && r.isCustomer()) {
		least = auditlog.LogOnly
	}

	// An interrupted response gets a second audit event. In two cases, that event goes wherever the first one went,
	// even during a flood:
	//   - Credits were charged after the first event was written. The credits in the log must add up to the bill.
	//   - The gateway ended the response. A shutdown ends all streams at once, which would look like a flood.
	if isInterrupted && (r.hasUnloggedBill() || eventcode.IsByGateway(r.Stream.end.By)) {
		least = r.Stream.auditedIn
	}

	hasSucceeded := r.Code == "" && r.Status < fasthttp.StatusBadRequest
	switch {
	case a.Forwarded == configs.AuditOff:
		return auditlog.Nowhere
	case a.alwaysLogs(r), least == auditlog.Everywhere:
		return auditlog.Everywhere
	case hasSucceeded && a.Forwarded == configs.AuditErrors:
		return least
	}

	isOverQuota := r.Limit != "" && !limitdef.IsSetOnRoute(r.Limit)
	isPublic := r.hasAnonKey()
	flood := auditlog.Flood{
		Operation: r.Operation, ProjectID: r.ProjectID, Status: r.Status,
		OverQuota: isOverQuota && !isPublic, KnownKey: a.tracksRefusal(r) && r.HasKnownKey(),
		Succeeded: hasSucceeded, Interrupted: isInterrupted, EndedBy: r.Stream.end.By, Duplicate: r.Duplicate,
	}
	return a.log.ChooseDestination(flood, a.sender(c, r), least)
}

// alwaysLogs reports whether requests like r are all logged, even during a flood.
func (a *Audit) alwaysLogs(r *Record) bool {
	// In strict mode, a client that fills the disk with audit lines makes authenticated requests fail. To prevent that,
	// throttle logging for clients with an anon key or no credential.
	if a.Strict && !r.isCustomer() && !r.TriedFirstLine() {
		return false
	}

	// A 503 for an unverified credential doesn't count as a failure: anyone can cause one with a made-up key id.
	hasFailed := r.Status >= fasthttp.StatusInternalServerError && r.unverified == nil

	// An error code usually means that the gateway refused the request. But a forwarded request can have a code too,
	// for example if the client disconnected. wasSent excludes interrupted responses, because they already got an audit
	// event when the response began.
	wasSent := r.UpstreamTime > 0 && r.Code != eventcode.Incomplete
	wasAdmitted := r.Code == "" || wasSent
	return hasFailed || (wasAdmitted && (r.Has.Fence || a.Forwarded == configs.AuditAll))
}

// AuditIncomplete records that the response to a forwarded request was interrupted after its headers were sent.
func AuditIncomplete(c *fasthttp.RequestCtx) {
	if r := RecordOf(c); r != nil && r.Audit != nil {
		r.Code = eventcode.Incomplete
		r.Duration = time.Since(r.Time)
		r.Audit.writeForwarded(c, r)
	}
}

// PathOf returns the path of a request target for the audit log. It omits anything that could contain a secret: the
// query, absolute-URL targets, and tokens in paths like /verify/TOKEN.
func PathOf(target []byte) string {
	if !bytes.HasPrefix(target, []byte("/")) {
		return ""
	}
	if end := bytes.IndexAny(target, "?#"); end >= 0 {
		target = target[:end]
	}
	return humanize.Truncate(mask.Tokens(string(target)), maxAuditedPath)
}

// agentOf returns a User-Agent header for the audit log, without the credentials that some clients put there.
func agentOf(header string) string {
	return humanize.Truncate(MaskedStart(header), MaxAuditedName)
}

// MaskedStart returns the start of a header's value, with credentials masked.
func MaskedStart(value string) string {
	if len(value) > maxMaskedHeader {
		return mask.TokensInTruncated(value[:maxMaskedHeader])
	}
	return mask.Tokens(value)
}
