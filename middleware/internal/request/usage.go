package request

import (
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/quota/usage"
)

// MarkSent records that an admitted request may have reached the API and counts it as usage. Counting can't wait for
// the response, which may take hours. Subsequent calls do nothing.
func (r *Record) MarkSent() { r.Account.MarkSent(r.Terms.Cost > 0) }

// BillCredits adds credits to the project's usage, replacing the cost reserved for the request. The proxy calls it once,
// when the API's response begins, unless the cost is reported in a body that hasn't arrived yet.
//
// A request without a project is free. So is a request on a route that reads no credential, even if its fence check
// identified a project.
func (r *Record) BillCredits(credits int64) {
	if r.Caller.Project == uuid.Nil {
		credits = 0
	}
	r.Account.Settle(max(0, credits))
}

// AddUsage records usage that depends on the response: the outcome of a lock request, or the failure of a forwarded request.
func (r *Record) AddUsage() {
	if !r.Stream.costFollows {
		r.Account.Settle(0)
	}

	switch isForLocks := r.Permitted; {
	case !isForLocks && r.Account.SentAt.IsZero():
		// The request was admitted but never sent.
	case !isForLocks && r.Status >= fasthttp.StatusInternalServerError:
		r.Account.Add(r.Account.SentAt, usage.Failed)
	case !isForLocks:
		// MarkSent already counted this API request.
	case r.Code == protocol.CodeRateLimited:
		r.Account.AddRefusal(r.Time, usage.LocksPerMinute)
	case r.Code == protocol.CodeLeaseLimit:
		r.Account.AddRefusal(r.Time, usage.MaxLeases)
	default:
		r.Account.Add(r.Time, usage.LockPermitted)
	}
}
