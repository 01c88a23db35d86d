package middleware

import (
	"errors"
	"time"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/edge/clientconn"
	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// account says which project and caller a request's usage belongs to. The zero account counts nothing.
type account struct {
	meter   *usage.Meter
	project uuid.UUID
	caller  usage.Caller

	// These fields are only for requests to the API.
	reserved bool      // true while the meter has set aside one of the project's remaining requests for this one
	sentAt   time.Time // when the request was sent to the API; zero until then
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
	a.meter.Add(usage.Request{Time: at, Project: a.project, Caller: a.caller, Outcome: outcome, Reserved: a.reserved})
	a.reserved = false
}

func (a *account) addRefusal(r *Record, by usage.Limit) {
	a.meter.Add(usage.Request{Time: r.Time, Project: a.project, Caller: a.caller, Outcome: usage.Refused, Limit: by})
}

// release gives back the reservation of a request that ends without being sent.
func (a *account) release() {
	if a.reserved {
		a.meter.Release(a.project)
		a.reserved = false
	}
}

// MarkSent records that an admitted request may have reached the API, so that it counts as usage from now on.
// Counting can't wait for the response, which may take hours. Further calls do nothing.
func (r *Record) MarkSent() {
	if a := &r.account; a.meter != nil && a.sentAt.IsZero() {
		a.sentAt = time.Now()
		a.add(a.sentAt, usage.Admitted)
	}
}

// meter checks a request to the API against the limits per day and month, and then calls count for the other
// checks. A refusal is recorded as usage at once. An admitted request is only reserved, and becomes usage when
// it's sent.
func (a *Admission) meter(c *fasthttp.RequestCtx, r *Record, caller *Caller, count func() (store.Decision, error)) error {
	account := a.accountOf(c, caller)
	if account.meter == nil {
		_, err := count()
		return err
	}

	var left allowances
	var unavailable error
	if !r.unbilled {
		left, unavailable = allowancesOf(account, &caller.Policy.Limits)
	}
	if q, isUsedUp := left.usedUp(); isUsedUp {
		account.addRefusal(r, q.hit)
		a.Refusals.Count(caller.Project, caller.Policy.Name)
		left.setHeaders(c, r)
		return usedUpProblem(q, r.Time, caller.Policy.UsedUpStatus)
	}
	if unavailable != nil {
		return unavailable
	}

	d, err := count()
	problem, _ := errors.AsType[*Problem](err)
	switch {
	case err == nil && r.unbilled:
		// The route doesn't count as usage.
	case err == nil:
		r.account = account
		left.reserve(&r.account)
	case problem != nil && problem.Code == CodeForwardLimited:
		account.addRefusal(r, countedQuota(ratelimit.Requests, d.Quota).hit)
	}

	left.setHeaders(c, r)
	return err
}

// addUsage adds what only the response shows: the outcome of a lock request, or the failure of a request that was
// sent to the API.
func (r *Record) addUsage() {
	switch isForLocks := r.permitted; {
	case r.account.meter == nil:
		// The request belongs to no account.
	case !isForLocks && r.account.sentAt.IsZero():
		r.account.release()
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
