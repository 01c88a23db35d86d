package middleware

import (
	"errors"
	"slices"
	"time"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/configs/policy"
)

const notAdmitted = "route no longer admits the caller"

// Recheck returns a function that checks the caller again, for requests that stay open, like WebSockets. Call
// Recheck after Identify, before the handler returns.
//
// The function says in a few words why a route no longer admits the caller, or returns "" if it still does. It may
// wait up to a second for a key set, and isn't safe for concurrent use.
func (a *Admission) Recheck(r *Record) func(policy.Route) (reason string) {
	if r.Caller.Kind == "" {
		return recheckAnonymous
	}

	caller := r.Caller
	verify := a.Credentials.Follow(r.credential)
	return func(route policy.Route) string {
		current, err := verify()
		// If the issuer's key set is unavailable, assume that the credential is still valid. If the set is there
		// but lacks the signing key, the key was withdrawn: it can't be new, since it has verified this credential
		// before.
		if refusal, ok := errors.AsType[*auth.Refusal](err); ok && refusal.Unavailable && !refusal.NewKey {
			current = caller.Principal
			err = nil
		}

		switch project := a.Policy().Project(caller.Project); {
		case caller.Expired(time.Now()):
			return "credential expired"
		case err != nil:
			return "credential no longer accepted"
		case current.Kind != caller.Kind || current.Project != caller.Project:
			return "role or project changed"
		case slices.ContainsFunc(caller.Permissions, func(had string) bool { return !current.Can(had) }):
			return "permission withdrawn" // the upstream was told that the caller has it
		case project.Revoked(caller.KeyID):
			return "key revoked"
		case project.Suspended:
			return "project suspended"
		case project.Denied:
			return "project no longer listed"
		case PermitRoute(&Caller{current, project}, &route) == nil:
			return ""
		case route.Auth == string(auth.ServiceRole):
			return "service-role key required"
		}
		return notAdmitted
	}
}

// recheckAnonymous is the function that Recheck returns for a request without a credential.
func recheckAnonymous(route policy.Route) (reason string) {
	if route.Auth == configs.ProxyAuthOff || route.Auth == configs.ProxyAuthOptional {
		return ""
	}
	if route.Auth == policy.AuthDeny {
		return notAdmitted
	}
	return "credential required"
}
