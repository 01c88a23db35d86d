package middleware

import (
	"time"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/edge/clientconn"
	"github.com/project-locks/gateway/internal/records/usage"
)

// account says which project and caller a request's usage belongs to. The zero account counts nothing.
type account struct {
	meter   *usage.Meter
	project uuid.UUID
	caller  usage.Caller

	// These fields are only for requests to the API.
	price    price
	reserved usage.Amount      // what the meter has set aside: the request until it's sent, and its cost until the response
	inStore  *storeReservation // what the store has set aside until the response; nil without a small quota
	sentAt   time.Time         // when the request was sent to the API; zero until then
	charged  int64             // credits that the response has cost
}

// price is the cost of a request's route. It's known before the caller is.
type price struct {
	cost  int64
	isSet bool // true if the route has a cost, even one of 0
}

// accountOf returns the account for a caller's usage. Within its project, the caller is named by its user id, or else
// by its key id, or else by its address.
func (a *Admission) accountOf(c *fasthttp.RequestCtx, caller *Caller) account {
	meter, _ := a.Usage.(*usage.Meter)
	if meter == nil || caller.Project == uuid.Nil {
		return account{}
	}

	who := usage.Caller{Kind: usage.User, ID: caller.UserID}
	isShared := caller.Kind == auth.Anon // all visitors share an anon key, so its ids don't identify a caller
	switch {
	case !isShared && caller.UserID != "":
	case !isShared && caller.KeyID != "":
		who = usage.Caller{Kind: usage.Key, ID: caller.KeyID}
	default:
		who = usage.Caller{Kind: usage.Address, ID: clientconn.Client(clientconn.Address(c, a.Trusted)).String()}
	}
	return account{meter: meter, project: caller.Project, caller: who}
}

func (a *account) add(at time.Time, outcome usage.Outcome) {
	a.meter.Add(usage.Request{Time: at, Project: a.project, Caller: a.caller, Outcome: outcome})
}

func (a *account) addRefusal(r *Record, by usage.Limit) {
	a.meter.Add(usage.Request{Time: r.Time, Project: a.project, Caller: a.caller, Outcome: usage.Refused, Limit: by})
}

// release gives back what is still reserved when a request ends.
func (a *account) release() {
	a.settle(0)
	if a.reserved != (usage.Amount{}) {
		a.meter.Release(a.project, a.reserved)
		a.reserved = usage.Amount{}
	}
}

// MarkSent records that an admitted request may have reached the API, so that it counts as usage from now on.
// Counting can't wait for the response, which may take hours. Further calls do nothing.
func (r *Record) MarkSent() {
	a := &r.account
	if a.meter == nil || !a.sentAt.IsZero() {
		return
	}

	a.sentAt = time.Now()
	used := usage.Amount{Requests: a.reserved.Requests}
	a.meter.Add(usage.Request{Time: a.sentAt, Project: a.project, Caller: a.caller, Outcome: usage.Admitted, Reserved: used})
	a.reserved.Requests = 0
}

// Charge adds credits to the usage of the request's project, in place of the cost that was reserved. The proxy calls it
// once, when the API's response begins. It does nothing for a request without a project, or on a route that reads no
// credential, even if a fence has named a project.
func (r *Record) Charge(credits int64) {
	// Settle first. Once the meter has the cost, another request may raise the total to it, and it would count twice.
	a := &r.account
	a.settle(max(0, credits))
	if a.meter == nil || r.Caller.Project == uuid.Nil || credits <= 0 {
		return
	}

	a.meter.Add(usage.Request{Time: time.Now(), Project: a.project, Outcome: usage.Charged, Credits: credits, Reserved: a.reserved})
	a.reserved = usage.Amount{}
	a.charged += credits
}

// addUsage adds what only the response shows: the outcome of a lock request, or the failure of a request that was
// sent to the API.
func (r *Record) addUsage() {
	r.account.release()

	switch isForLocks := r.permitted; {
	case r.account.meter == nil:
		// The request belongs to no account.
	case !isForLocks && r.account.sentAt.IsZero():
		// It was admitted, but never sent.
	case !isForLocks && r.Status >= fasthttp.StatusInternalServerError:
		r.account.add(r.account.sentAt, usage.Failed)
	case !isForLocks:
		// MarkSent has already counted this request to the API.
	case r.Code == CodeRateLimited:
		r.account.addRefusal(r, usage.LocksPerMinute)
	case r.Code == CodeLeaseLimit:
		r.account.addRefusal(r, usage.MaxLeases)
	default:
		r.account.add(r.Time, usage.LockPermitted)
	}
}
