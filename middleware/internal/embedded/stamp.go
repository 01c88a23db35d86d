package embedded

import (
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/quota/stamp"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// This file agrees with a gateway in front of the host on who bills and reports a request; see package stamp.

// answerStamp adds an acknowledgment to the host's response if the gateway needs one. Call it once the handlers have returned,
// and before the request is charged or audited.
func (g *guardedRequest) answerStamp(wasHandled bool) {
	r, checks := g.record, g.first.Locks.Admission
	checks.FinishStamp(g.request, r, wasHandled)
	if !r.Stamp.IsSigned() {
		return
	}

	ack := stamp.Ack{IsRefused: !wasHandled && r.Code != "", IsReported: g.reportsInsteadOfGateway()}
	r.Duplicate = !ack.IsReported

	front := g.pricedInFront()
	if front != nil && !front.PaysForAnyPrice() && !front.PaysFor(g.cost().Credits) && !r.Terms.Unbilled {
		ack.Credits = g.cost().Credits
	}

	if r.Stamp.WantsAck || ack != (stamp.Ack{}) {
		g.own.scratch = checks.Stamps.AppendAck(g.own.scratch[:0], &r.Stamp, ack)
		g.host.Response.Header.SetBytesV(protocol.HeaderCounted, g.own.scratch)
	}
}

// reportsInsteadOfGateway reports whether traffic reports should count the app's audit event. They normally count the
// gateway's, which has the URL that the client sent. The app's is better if the app records more requests, or if it
// has identified a customer that the gateway hasn't.
func (g *guardedRequest) reportsInsteadOfGateway() bool {
	front, project := &g.record.Stamp, g.record.Caller.Project
	own := g.first.Observer.Audit.Level()
	if own != front.Audits {
		return own > front.Audits
	}
	return project != uuid.Nil && project != front.Project
}

// pricedInFront returns the stamp of a gateway that bills credits to the caller's project, or nil.
func (g *guardedRequest) pricedInFront() *stamp.Stamp {
	if front := &g.record.Stamp; front.IsPriced && front.Project == g.record.Caller.Project {
		return front
	}
	return nil
}

// dropStamp removes the stamp from a request that a checkpoint refuses, so that the response can't echo it.
func dropStamp(header *fasthttp.RequestHeader) {
	var spelled string
	for name := range header.All() { // the host may not normalize names
		if request.IsHeader(name, protocol.HeaderCounted) {
			spelled = string(name)
		}
	}
	if spelled != "" {
		header.Del(spelled)
	}
}
