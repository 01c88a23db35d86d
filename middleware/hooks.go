package middleware

import (
	"cmp"
	"errors"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/edge/browser"
	"github.com/project-locks/gateway/internal/edge/hooks"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// maxAuditedReason is the maximum length, in bytes, of a hook-supplied reason in an audit event.
const maxAuditedReason = 256

var errForeignCookies = Unauthorized("A credential is missing." + hooks.CookiesIgnored)

// ignoreBadHookCredential discards the credential found by the FindCredential hook if it would cause a 401. The request
// then continues without it. Browsers keep sending stale cookies, and refusing those would lock users out of the login
// page. Unlike the verify method, this check doesn't modify the request's Record.
func (a *Admission) ignoreBadHookCredential(c *fasthttp.RequestCtx) {
	hooked := hooks.Of(c)
	credential := hooked.CredentialResult().Credential
	if len(credential) == 0 {
		return
	}

	owner, isRevoked, err := a.ownerOf(credential, mayWait(c))
	if err == nil {
		isRevoked = isRevoked || a.Policy().Project(owner.Project).Revoked(owner.KeyID)
	}

	refusal, _ := errors.AsType[*auth.Refusal](err)
	if isInvalid := refusal != nil && !refusal.Unavailable; isInvalid || isRevoked {
		hooked.ForgetCredential()
	}
}

// refuseForwarded writes the response for an error returned by the proxy.
func refuseForwarded(c *fasthttp.RequestCtx, err error) {
	byHook, isByHook := errors.AsType[*hooks.Error](err)
	switch {
	case !isByHook:
		browser.AllowOrigin(c)
		writeProblem(c, forwardingProblem(c, err))
		return
	case byHook.IsWritten: // the proxy already set the status and headers
		c.Response.SetBodyRaw(byHook.Body)
	default:
		browser.AllowOrigin(c)
		writeProblem(c, &Problem{Status: byHook.Status, Code: codeOf(byHook), Text: byHook.Text, Cause: byHook.Cause})
	}

	r := RecordOf(c)
	r.setHookError(byHook)
	r.trafficInfo.isByFindCredential = hooks.Of(c).CredentialResult().HasStopped
}

func codeOf(byHook *hooks.Error) string { return cmp.Or(byHook.Code, protocol.CodeInternal) }

// setHookError records that a hook ended the request.
func (r *Record) setHookError(byHook *hooks.Error) {
	r.Code = codeOf(byHook)
	r.Reason = humanize.Truncate(mask.Tokens(byHook.Reason), maxAuditedReason)
	r.trafficInfo.errorText = cmp.Or(byHook.Summary, byHook.Text)
	r.trafficInfo.isByHook = true
}
