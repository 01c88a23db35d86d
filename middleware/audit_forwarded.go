package middleware

import (
	"bytes"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/mask"
	"github.com/project-locks/gateway/internal/records/auditlog"
)

// Longer texts from a request are cut off in its event, in bytes.
const (
	maxAuditedPath = 512
	maxAuditedName = 128
)

// codeIncomplete appears only in events: the client has already received a status.
const codeIncomplete = "response_incomplete"

// writeForwarded records a forwarded request, if the settings ask for it.
func (a *Audit) writeForwarded(c *fasthttp.RequestCtx, r *Record) {
	if !a.wants(c, r) {
		return
	}
	e := a.event(c, r)
	e.Route, e.Upstream, e.ProxyRequestID = r.Route, r.Upstream, r.proxyRequestID
	e.Method, e.Path = shorten(r.Method, maxAuditedName), pathOf(c.Request.Header.RequestURI())
	a.addForwarded(c, r, e)
}

// writeMalformed records a request that couldn't be parsed. Its path is unknown, so it may have been for the upstream.
func (a *Audit) writeMalformed(c *fasthttp.RequestCtx, r *Record) {
	if a.wants(c, r) {
		a.addForwarded(c, r, a.event(c, r))
	}
}

// addForwarded keeps requests without a credential from pushing the customers' events out of the history. Refusals
// don't need that, because wants has limited them.
func (a *Audit) addForwarded(c *fasthttp.RequestCtx, r *Record, e audit.Event) {
	isAnonymous := r.Caller.Kind == ""
	if isAnonymous && a.wantsEach(r) {
		a.log.AddAnonymous(e, auditlog.Caller{Address: a.client(c)})
		return
	}
	a.log.Add(e)
}

// wants reports whether a request that isn't for locks gets an event. It counts refusals towards their flood.
func (a *Audit) wants(c *fasthttp.RequestCtx, r *Record) bool {
	switch {
	case a.Forwarded == configs.AuditOff:
		return false
	case a.wantsEach(r):
		return true
	case r.Code == "" && r.Status < fasthttp.StatusBadRequest:
		return false
	}
	return a.log.Admit(auditlog.Flood{Operation: r.Operation, ProjectID: r.ProjectID, Status: r.Status}, a.sender(c, r))
}

// wantsEach reports whether all such requests get a line, however many there are.
func (a *Audit) wantsEach(r *Record) bool {
	hasFailed := r.Status >= fasthttp.StatusInternalServerError && r.unverified == nil // anyone can make up a key id
	isFromTheAPI := r.Code == ""
	return hasFailed || (isFromTheAPI && (r.Has.Fence || a.Forwarded == configs.AuditAll))
}

// AuditIncomplete records that the response to a forwarded request broke off after its headers were sent.
func AuditIncomplete(c *fasthttp.RequestCtx) {
	if r := RecordOf(c); r != nil && r.audit != nil {
		r.Code, r.Duration = codeIncomplete, time.Since(r.Time)
		r.audit.writeForwarded(c, r)
	}
}

// pathOf returns the path of a request target. A query or a whole URL could contain a secret, and so could a
// link like /verify/TOKEN.
func pathOf(target []byte) string {
	if !bytes.HasPrefix(target, []byte("/")) {
		return ""
	}
	if end := bytes.IndexAny(target, "?#"); end >= 0 {
		target = target[:end]
	}
	return shorten(mask.Tokens(string(target)), maxAuditedPath)
}

// shorten returns the start of a text. It doesn't keep the memory of a longer one.
func shorten[T string | []byte](text T, limit int) string {
	if len(text) > limit {
		return string(text[:limit]) + "…"
	}
	return string(text)
}
