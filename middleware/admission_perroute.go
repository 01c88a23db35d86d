package middleware

import (
	"crypto/sha256"
	"fmt"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// A route with a limit is counted as one more caller of its project, so the stores need no rule for it. A store counts
// only one caller in each call, so a user or address with limits of its own needs a second call.

// routeLimit is the limit that a request's route has for its project. The zero value means that there is none.
type routeLimit struct {
	prefix    string
	perMinute int64
}

var routeMinute = &limit{
	name: "route", hit: usage.PerMinute, code: CodeForwardLimited,
	usedUp: "The project has used all %d requests for this minute on the route ",
}

// countForwarded is Count for a request to the API, which may also have to pass its route's limit.
func (a *Admission) countForwarded(c *fasthttp.RequestCtx, caller *Caller, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	r := RecordOf(c)
	if r.routeLimit.perMinute == 0 {
		return a.Count(c, caller, charge, command)
	}

	// The user comes first, so that its flood can't use up the route's count for the project's other users.
	var ofUser quota
	if charge.LimitsCaller() {
		own := charge
		own.Limit = ratelimit.Unlimited
		d, err := a.Count(c, caller, own, lockcore.Command{Op: lockcore.NoOp})
		if err != nil {
			return d, err
		}
		ofUser = countedQuota(ratelimit.Requests, d.Quota)
	}

	d, err := a.countRoute(c, caller, ofUser)
	if err != nil || command.Op == lockcore.NoOp {
		return d, err
	}

	// Redis counts no caller together with a command, so a fence is read by itself.
	return a.Count(c, caller, charge.Repeat(), command)
}

// countRoute counts a request against the minute of its project and that of its route. ofUser is the user's tightest
// quota, which has already admitted it. The result has the quota that the client is told about, as the project's own.
func (a *Admission) countRoute(c *fasthttp.RequestCtx, caller *Caller, ofUser quota) (store.Decision, error) {
	r := RecordOf(c)
	hash := sha256.Sum256([]byte("route " + r.routeLimit.prefix)) // no name from callerName begins like this
	charge := ratelimit.Charge{
		Project: caller.Project, Counter: ratelimit.Requests, Limit: caller.Policy.RequestsPerMinute,
		Caller: uuid.UUID(hash[:16]), CallerLimit: r.routeLimit.perMinute,
	}

	d, err := a.decide(c, charge, lockcore.Command{Op: lockcore.NoOp})
	if err != nil {
		return d, unavailable(err)
	}

	counts := d.Quota
	shown := tightest(
		quota{limit: projectMinute[ratelimit.Requests], used: counts.Used, allowed: counts.Limit, window: ratelimit.Length, reset: counts.Reset},
		quota{limit: routeMinute, used: counts.CallerUsed, allowed: counts.CallerLimit, window: ratelimit.Length, reset: counts.Reset},
	)
	if counts.Admitted {
		shown = tightest(shown, ofUser)
		a.lifted.noteRoute(r.log, caller.Project, counts, d.At)
	}

	d.Quota = ratelimit.Result{Admitted: counts.Admitted, Limit: shown.allowed, Used: shown.used, Reset: counts.Reset}
	r.setDecision(d)
	shown.replaceHeaders(c, d.At)
	if counts.Admitted {
		return d, nil
	}

	a.Refusals.Count(caller.Project, caller.Policy.Name)
	problem := shown.problem(d.At)
	if shown.limit == routeMinute {
		problem.Text += fmt.Sprintf("%.100s.", r.routeLimit.prefix)
	}
	return d, problem
}
