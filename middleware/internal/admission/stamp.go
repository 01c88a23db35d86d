package admission

import (
	"time"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/quota/stamp"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// AppendStamp appends the header line that tells an app what this gateway has counted, if anything. target is the
// forwarded path and query.
func (a *Admission) AppendStamp(b []byte, r *request.Record, target []byte) []byte {
	if r.Tally.IsEmpty() || !a.Stamps.HasKey() {
		return b
	}

	b = append(b, protocol.HeaderCounted+": "...)
	b = a.Stamps.Append(b, stamp.Request{ID: r.RequestID, Method: r.Method, Target: target}, &r.Tally, time.Now())
	return append(b, "\r\n"...)
}

// countedInFront returns what a gateway in front of this app has counted for the project, or nil. project is uuid.Nil
// for an anonymous request.
func (a *Admission) countedInFront(c *fasthttp.RequestCtx, r *request.Record, project uuid.UUID) *stamp.Tally {
	if !r.Has.Stamp || !a.Stamps.HasKey() {
		return nil
	}

	if r.Tally.IsEmpty() { // otherwise an earlier checkpoint has accepted the stamp
		header := &c.Request.Header
		sent := stamp.Request{ID: r.RequestID, Method: r.Method, Target: header.RequestURI()}
		a.Stamps.Accept(header.Peek(protocol.HeaderCounted), project, sent, &r.Tally, r.Time)
	}
	if r.Tally.IsEmpty() || r.Tally.Project != project {
		return nil
	}
	return &r.Tally
}
