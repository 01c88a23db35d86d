package middleware

import (
	"errors"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/edge/clientconn"
	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/lockcore/store"
)

// account is whose usage a request is. The zero account counts nothing.
type account struct {
	meter   *usage.Meter
	project uuid.UUID
	caller  usage.Caller
}

func (a *Admission) accountOf(c *fasthttp.RequestCtx, caller *Caller) account {
	meter, _ := a.Usage.(*usage.Meter)
	if meter == nil || caller.Project == uuid.Nil {
		return account{}
	}
	who := usage.Caller{Kind: usage.User, ID: caller.UserID}
	isShared := caller.Kind == auth.Anon // by all visitors, so its ids say nothing
	switch {
	case !isShared && caller.UserID != "":
	case !isShared && caller.KeyID != "":
		who = usage.Caller{Kind: usage.Key, ID: caller.KeyID}
	default:
		who = usage.Caller{Kind: usage.Address, ID: clientconn.Client(clientconn.Address(c, a.Trusted)).String()}
	}
	return account{meter, caller.Project, who}
}

func (a account) add(r *Record, outcome usage.Outcome) {
	a.meter.Add(usage.Request{Time: r.Time, Project: a.project, Caller: a.caller, Outcome: outcome})
}

func (a account) addRefusal(r *Record, by usage.Limit) {
	a.meter.Add(usage.Request{Time: r.Time, Project: a.project, Caller: a.caller, Outcome: usage.Refused, Limit: by})
}

// meter checks a request to the API against the limits per day and month, then calls count for the other checks, and
// adds the outcome to the usage. It does so at once, because an admitted request may last for hours.
func (a *Admission) meter(c *fasthttp.RequestCtx, r *Record, caller *Caller, count func() (store.Decision, error)) error {
	account := a.accountOf(c, caller)
	if account.meter == nil {
		_, err := count()
		return err
	}
	var left allowances
	if !r.unbilled {
		left = allowancesOf(account, &caller.Policy.Limits)
	}
	if usedUp := left.usedUp(); usedUp != nil {
		account.addRefusal(r, usedUp.limit)
		a.Refusals.Count(caller.Project, caller.Policy.Name)
		left.setHeaders(c, r)
		return usedUp.problem(r.Time)
	}
	d, err := count()
	problem, _ := errors.AsType[*Problem](err)
	switch {
	case err == nil && r.unbilled:
	case err == nil:
		account.add(r, usage.Admitted)
		r.account = account
		left.spend()
	case problem == nil || problem.Code != CodeForwardLimited:
	case d.Quota.OverCallerLimit():
		account.addRefusal(r, usage.CallerPerMinute)
	default:
		account.addRefusal(r, usage.PerMinute)
	}
	left.setHeaders(c, r)
	return err
}

// addUsage adds what only the response shows: the outcome of a lock request, or the failure of an admitted one.
func (r *Record) addUsage() {
	switch isForLocks := r.permitted; {
	case r.account.meter == nil:
	case !isForLocks && r.Status >= fasthttp.StatusInternalServerError:
		r.account.add(r, usage.Failed)
	case !isForLocks:
	case r.Code == CodeRateLimited:
		r.account.addRefusal(r, usage.LocksPerMinute)
	case r.Code == CodeLeaseLimit:
		r.account.addRefusal(r, usage.MaxLeases)
	default:
		r.account.add(r, usage.LockPermitted)
	}
}
