package admission

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"golang.org/x/net/http/httpguts"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// contactProvider ends the text of a refusal that only the gateway's operator can lift.
const contactProvider = " Contact the API provider if you need access."

var (
	errDenied    = request.Forbidden("This path is closed to requests with this method.")
	errSuspended = request.Forbidden("This project is suspended." + contactProvider)
	errUnlisted  = request.Forbidden("This project isn't on the gateway's list of allowed projects." + contactProvider)
	errRemoved   = request.Forbidden("This project was removed." + contactProvider)

	errAnonKey = request.Forbidden("An anon key is public, so it can't access this path. " +
		"Log in and send your access token, or ask the API provider to allow the 'anon' role.")

	errNotInPlan = &request.ErrorResponse{
		Status: http.StatusForbidden, Code: protocol.CodeNotInPlan,
		Text: "The project's plan doesn't include this path; change to a plan that does.",
	}
)

// BlockedError returns the error for a suspended or denied project.
func BlockedError(project *policy.Project) error {
	switch {
	case project.Removed:
		return errRemoved
	case project.Suspended:
		return errSuspended
	}
	return errUnlisted
}

// PermitRoute returns an error if a route doesn't admit a verified caller.
func PermitRoute(caller *request.Caller, route *policy.Route) error {
	switch {
	case route.Auth == policy.AuthDeny:
		return errDenied
	case caller.Kind == auth.Platform && route.Auth == configs.ProxyAuthOptional:
		// Admit the caller as anonymous.
	case caller.Kind == auth.Platform:
		return request.Unauthorized("The credential is either an unknown API key or a platform token, which this path doesn't accept. " +
			"Use an API key or access token for your project.")
	case caller.Policy.Denied:
		return BlockedError(&caller.Policy)
	case route.Lock.Value != "" && !caller.CanManageLocks():
		return request.Forbidden("This path requires a lock, so it needs a service-role key with the 'locks.manage' permission.")
	case route.Lock.Value != "" && caller.Policy.Suspended:
		return errSuspended
	case route.Auth == configs.ProxyAuthRequired && caller.Kind == auth.Anon:
		return errAnonKey
	case route.Auth == string(auth.ServiceRole) && caller.Kind != auth.ServiceRole:
		return request.Forbidden("This path needs a service-role key.")
	case !fitsHeader(caller.KeyID) || !fitsHeader(caller.UserID):
		return request.Unauthorized("Not accepted: the credential's key id (jti) or user id (sub) contains a character that isn't valid " +
			"in an HTTP header, or starts or ends with a space.")
	case route.Auth == policy.AuthRequirement:
		return checkRequirement(caller, route.Requirement)
	}
	return nil
}

// permitGuards returns an error unless every guard that the request has reached admits the caller.
func permitGuards(r *request.Record, caller *request.Caller) error {
	for _, guard := range r.Guards {
		if err := PermitRoute(caller, guard); err != nil {
			return err
		}
	}
	return nil
}

// checkRequirement returns an error describing the requirement that the caller fails to meet, if any. The error doesn't
// list the allowed projects or plans, whose names may be private.
func checkRequirement(caller *request.Caller, needs *policy.Requirement) error {
	switch {
	case needs == nil || !slices.Contains(needs.Roles, caller.Kind):
		return request.Forbidden("This credential has the '" + string(caller.Kind) + "' role, which can't access this path. Use a credential with a different role.")
	case needs.Projects != nil && !slices.Contains(needs.Projects, caller.Project):
		return request.Forbidden("This credential belongs to a project that can't access this path." + contactProvider)
	case caller.Policy.Suspended:
		return errSuspended
	}

	for _, permission := range needs.Permissions {
		if !caller.Can(permission) {
			return request.Forbidden(fmt.Sprintf("This path requires the '%.100s' permission, which this credential doesn't have.", permission))
		}
	}

	// Check the plan last, so that customers are told to upgrade only if that would help.
	if needs.Plans != nil && (caller.Policy.Plan == "" || !slices.Contains(needs.Plans, caller.Policy.Plan)) {
		return errNotInPlan
	}
	return nil
}

// fitsHeader reports whether value can be sent in a header unchanged. It rejects leading and trailing spaces, because
// receivers trim them.
func fitsHeader(value string) bool {
	return strings.TrimSpace(value) == value && httpguts.ValidHeaderFieldValue(value)
}
