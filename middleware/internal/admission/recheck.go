package admission

import (
	"errors"
	"slices"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/edge/preflight"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/middleware/internal/request"
)

const notAdmitted = "route no longer admits the caller"

var errCallerChanged = request.Unauthorized("Not accepted: the access rules for this credential or path changed while the request was waiting, " +
	"so it was not forwarded. Try again.")

// slowAdmission is how long admission may take before the caller is checked again. Loading a
// project's usage can take many seconds, and a key that is revoked meanwhile must not pass.
const slowAdmission = time.Second

// Readmit rechecks the caller of an admitted request that has been waiting. If the caller has lost access, Readmit
// returns the error that a new request would get. It still admits the request if the credential has merely expired or
// the project is only partially suspended, just as an in-flight response may finish in those cases.
func (a *Admission) Readmit(c *fasthttp.RequestCtx, r *request.Record, route policy.Route) error {
	if err := a.PermitIP(c, r, &route); err != nil {
		return err
	}

	isAnonymous := r.Caller.Kind == ""
	if isAnonymous && preflight.KindOf(&c.Request.Header, r.Has.Fence).ActionOn(&route) == preflight.Forward {
		return nil
	}
	if reason, mayFinish := a.RecheckResponse(r)(route); reason == "" || mayFinish {
		return requireLock(c, r, &route)
	}

	// The caller's access has changed, but the route may still admit them, for example with fewer permissions.
	// Authenticate again so that the API receives the current identity. The role and project must stay the same,
	// because the request was already counted against them.
	counted := r.Caller.Principal
	r.Caller = request.Caller{}
	if err := a.Identify(c, r, route); err != nil {
		return err
	}
	if r.Caller.Kind != counted.Kind || r.Caller.Project != counted.Project {
		return errCallerChanged
	}
	return requireLock(c, r, &route)
}

// RecheckResponse returns a function that rechecks the caller of a long-lived request, such as a WebSocket or a
// download. Call RecheckResponse after Identify and before the handler returns.
//
// The function returns a short reason if the route no longer allows the caller, or "" if it still does. Its mayFinish
// result reports whether a finite response may run to completion anyway. That is allowed in three cases:
//   - The credential has merely expired.
//   - The project is only partially suspended.
//   - The project has moved to another plan that the route allows.
//
// The function may block for up to a second waiting for an issuer's signing keys. It isn't safe for concurrent use.
func (a *Admission) RecheckResponse(r *request.Record) func(policy.Route) (reason string, mayFinish bool) {
	keyOnly := r.KeyOnly
	recheck := a.recheckCaller(r)
	admitsIP := a.recheckIP(r)
	return func(route policy.Route) (string, bool) {
		if keyOnly.IsOutdated(&route) {
			return "route reads another credential", false
		}
		if !admitsIP(&route) {
			return "IP address no longer allowed", false
		}
		return recheck(route)
	}
}

// recheckCaller implements the credential checks of RecheckResponse. It assumes that the route still reads the same credential.
func (a *Admission) recheckCaller(r *request.Record) func(policy.Route) (reason string, mayFinish bool) {
	if r.Caller.Kind == "" {
		return func(route policy.Route) (string, bool) { return recheckAnonymous(route), false }
	}

	admitted := r.Caller.Principal
	admittedPlan := r.Caller.Policy.Plan
	guards := slices.Clone(r.Guards)
	verify := a.follow(r.Credential)
	return func(route policy.Route) (string, bool) {
		current, err := verify()
		refusal, _ := errors.AsType[*auth.Refusal](err)
		isExpired := admitted.Expired(time.Now())
		switch {
		case err == nil:
		case refusal != nil && refusal.Expired != nil: // keep checking, so that expiry doesn't mask a revocation
			current = *refusal.Expired
			isExpired = true
		case refusal != nil && refusal.Unavailable && !refusal.NewKey:
			// The issuer's key set is unavailable, so assume the credential is still valid. This doesn't apply if the
			// signing key is unknown (NewKey). That key verified the credential earlier, so the issuer must have
			// withdrawn it since.
			current = admitted
		default:
			return "credential no longer accepted", false
		}

		latest := a.Policy()
		project := latest.Project(admitted.Project)
		if reason := whyAccessIsLost(&admitted, request.Caller{Principal: current, Policy: project}, &route); reason != "" {
			return reason, false
		}
		for _, guard := range guards {
			if reason := whyAccessIsLost(&admitted, request.Caller{Principal: current, Policy: project}, guard); reason != "" {
				return reason, false
			}
		}

		switch {
		case isExpired:
			return "credential expired", true
		case project.Suspended:
			return "project suspended", true
		case latest.SendsPlan() && project.Plan != admittedPlan: // the upstream was sent the old plan
			return "plan changed", true
		}
		return "", false
	}
}

// whyAccessIsLost returns the reason a caller no longer has the access it was admitted with, or "" if it still does. It
// ignores partial suspension.
func whyAccessIsLost(admitted *auth.Principal, current request.Caller, route *policy.Route) (reason string) {
	switch project := &current.Policy; {
	case current.Kind != admitted.Kind || current.Project != admitted.Project:
		return "role or project changed"
	case slices.ContainsFunc(admitted.Permissions, func(had string) bool { return !current.Can(had) }):
		return "permission withdrawn" // the upstream still believes that the caller has the permission
	case project.Revoked(admitted.KeyID):
		return "key revoked"
	case project.Denied && project.Suspended:
		return "project suspended"
	case project.Denied:
		return "project no longer listed"
	}

	current.Policy.Suspended = false // otherwise a route with roles would refuse the caller just for being suspended
	switch {
	case PermitRoute(&current, route) == nil:
		return ""
	case route.Auth == string(auth.ServiceRole):
		return "service-role key required"
	}
	return notAdmitted
}

// recheckAnonymous returns the reason a route no longer admits anonymous requests, or "" if it still does.
func recheckAnonymous(route policy.Route) (reason string) {
	if route.Auth == configs.ProxyAuthOff || route.Auth == configs.ProxyAuthOptional {
		return ""
	}
	if route.Auth == policy.AuthDeny {
		return notAdmitted
	}
	return "credential required"
}
