package auditlog

import (
	"cmp"
	"slices"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/records/requestid"
)

// The sentences with which the command and the console explain a search for an id.
const (
	NoProof     = "A missing event proves nothing: the request may or may not have arrived, and may have failed or succeeded."
	SearchedIDs = "The search covers X-Volcano-Request-Id, the X-Request-Id of the request and of the response, and traceparent."
	SharedIDs   = "Other customers can use the same id, so check the project and the time."
	MoreInLog   = "The audit log can have requests that the history lacks; search it with gateway audit ID --file FILE."
)

// IsForOneRequest reports whether a query has an id of any kind.
func IsForOneRequest(q audit.Query) bool { return cmp.Or(q.ID, q.RequestID, q.ProxyRequestID) != "" }

// ID is an id of a request, other than the gateway's own.
type ID struct {
	Name  string // its kind in words, like "the trace id"
	Value string
}

// FurtherIDs returns the ids that an event has besides its request id.
func FurtherIDs(e *audit.Entry) []ID {
	return slices.DeleteFunc([]ID{
		{"the client's X-Request-Id", e.ClientRequestID},
		{"the load balancer's X-Request-Id", e.ProxyRequestID},
		{"the response's X-Request-Id", e.UpstreamRequestID},
		{"the trace id", e.TraceID},
	}, func(id ID) bool { return id.Value == "" })
}

// HasOwnID reports whether a quoted id is the request id of one of the events. Otherwise they may all be other
// customers' requests, and the one that is wanted may have no event.
func HasOwnID(events []*audit.Entry, quoted string) bool {
	return slices.ContainsFunc(events, func(e *audit.Entry) bool { return requestid.Matches(quoted, e.RequestID) })
}
