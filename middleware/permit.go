package middleware

import (
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// ErrorResponse is an error that the gateway sends to a client.
type ErrorResponse = request.ErrorResponse

// PermitLocks returns the [*ErrorResponse] that a caller would get from the lock endpoints, or nil if it may use them.
func PermitLocks(caller auth.Principal, project policy.Project) error {
	return admission.PermitLocks(request.Caller{Principal: caller, Policy: project})
}

// PermitRoute returns the [*ErrorResponse] that a caller would get on a route, or nil if the route admits it.
func PermitRoute(caller auth.Principal, project policy.Project, route *policy.Route) error {
	return admission.PermitRoute(&request.Caller{Principal: caller, Policy: project}, route)
}
