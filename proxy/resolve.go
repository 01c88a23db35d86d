package proxy

import (
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/edge/routing"
	"github.com/project-locks/gateway/middleware"
)

// Resolve returns what a proxy with these settings, and their Policy, would do with a path: its route as
// the policy has it, and the path at the upstream. The route is zero if none matches. The error is the one
// that the request would get. Resolve connects to nothing.
func Resolve(settings configs.Settings, path string) (route policy.Route, atUpstream string, err error) {
	found, err := routing.New(settings, settings.Policy).Find(path)
	if err != nil {
		return route, "", pathProblem(err)
	}
	if found.Auth == policy.AuthDeny {
		return found.Given, "", middleware.PermitRoute(&middleware.Caller{}, &found.Route)
	}
	return found.Given, string(found.AppendTarget(nil, []byte(path))), nil
}
