package admission

import (
	"cmp"
	"fmt"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// Identify authenticates an API request and sets r.Caller. It returns an error if the route doesn't admit the caller.
// route.Auth must be set.
func (a *Admission) Identify(c *fasthttp.RequestCtx, r *request.Record, route policy.Route) error {
	r.Terms.Unbilled = route.Unbilled
	r.TrafficInfo.IsAlarmOff = route.NoAlarm // Admit sets this too, but the proxy may refuse the request before then

	switch route.Auth {
	case configs.ProxyAuthOff:
		return nil
	case policy.AuthDeny:
		return request.Forbidden(fmt.Sprintf("This path is closed to %s requests.", mask.Method(r.Method))) // other methods may be open
	}

	// On a key_only route, a fenced request must include the route's key. Otherwise CheckFence would fall back to the
	// Authorization header, which key_only reserves for the API.
	if route.KeyOnly && r.Has.Fence && route.Auth == configs.ProxyAuthOptional {
		route.Auth = configs.ProxyAuthRequired
	}
	required := route.Auth != configs.ProxyAuthOptional
	if isFirstCheck := r.Credential == nil; isFirstCheck && !required {
		a.ignoreBadHookCredential(c)
	}

	credential, source, err := findCredential(c, r, &route)
	r.KeyOnly = newKeyOnlyUse(r, &route, source)
	switch {
	case err != nil:
		return err
	case len(credential) == 0 && required:
		return noCredential(c, r, &route)
	case len(credential) == 0:
		return nil
	}

	caller, err := a.verify(c, credential, required)
	if err == nil && caller.DPoPBound {
		err = checkBoundToken(c, credential, &route)
	}
	if err == nil {
		err = cmp.Or(PermitRoute(&caller, &route), permitGuards(r, &caller))
	}

	// The API may use the access_token and apikey query parameters for its own credentials. If authentication is
	// optional, treat a request with a bad credential in those parameters as anonymous, unless the credential was
	// clearly meant for the gateway.
	isForGateway := isIssuersNewKey(err) || isRegistryUnread(err) || isByIPList(err) || caller.Policy.Denied
	mayBeForTheAPI := source == fromBrowser && !required && !isForGateway
	switch {
	case err != nil && mayBeForTheAPI:
		return nil
	case err == nil && caller.Kind != auth.Platform: // a platform token counts as anonymous, even if it names a project
		r.Caller = caller
		r.Credential = credential
		setTerms(r, &route)
	}
	return err
}

func newKeyOnlyUse(r *request.Record, route *policy.Route, source credentialSource) request.KeyOnlyUse {
	if route.KeyOnly {
		return request.KeyOnlyUse{IsSet: true, Matters: r.Has.Authorization}
	}
	return request.KeyOnlyUse{Matters: source == fromAuthorization || source == fromBrowser}
}
