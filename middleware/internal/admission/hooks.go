package admission

import (
	"errors"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/edge/hooks"
	"github.com/project-locks/gateway/middleware/internal/request"
)

var errForeignCookies = request.Unauthorized("A credential is missing." + hooks.CookiesIgnored)

// ignoreBadHookCredential discards the credential found by the FindCredential hook if it would cause a 401. The request
// then continues without it. Browsers keep sending stale cookies, and refusing those would lock users out of the login
// page. Unlike the verify method, this check doesn't modify the request's Record.
func (a *Admission) ignoreBadHookCredential(c *fasthttp.RequestCtx) {
	hooked := hooks.Of(c)
	credential := hooked.CredentialResult().Credential
	if len(credential) == 0 {
		return
	}

	owner, isRevoked, err := a.ownerOf(credential, request.MayWait(c))
	if err == nil {
		isRevoked = isRevoked || a.Policy().Project(owner.Project).Revoked(owner.KeyID)
	}

	refusal, _ := errors.AsType[*auth.Refusal](err)
	isInvalid := refusal != nil && !refusal.Unavailable
	if isInvalid || isRevoked {
		hooked.ForgetCredential()
	}
}
