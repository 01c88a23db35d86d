package middleware

import (
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// Problem is an error that the gateway sends to a client.
type Problem = request.Problem

// PermitLocks returns the [*Problem] that a caller would get from the lock endpoints, or nil if it may use them.
func PermitLocks(caller auth.Principal, project policy.Project) error {
	return admission.PermitLocks(request.Caller{Principal: caller, Policy: project})
}

// PermitRoute returns the [*Problem] that a caller would get on a route, or nil if the route admits it.
func PermitRoute(caller auth.Principal, project policy.Project, route *policy.Route) error {
	return admission.PermitRoute(&request.Caller{Principal: caller, Policy: project}, route)
}
