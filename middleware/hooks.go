package middleware

import (
	"cmp"
	"errors"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/edge/browser"
	"github.com/project-locks/gateway/internal/edge/hooks"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// maxAuditedReason bounds a hook's own words in an audit event, in bytes.
const maxAuditedReason = 256

var errForeignCookies = Unauthorized("A credential is missing." + hooks.CookiesIgnored)

// ignoreBadHookCredential forgets what FindCredential has found, if that would get 401. A browser keeps sending an old cookie,
// which would otherwise shut its user out of the login page. Unlike verify, it leaves no trace in the request's record.
func (a *Admission) ignoreBadHookCredential(c *fasthttp.RequestCtx) {
	hooked := hooks.Of(c)
	credential := hooked.Search().Credential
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

// refuseForwarded responds to a request that the proxy has ended with an error.
func refuseForwarded(c *fasthttp.RequestCtx, err error) {
	byHook, isByHook := errors.AsType[*hooks.Error](err)
	switch {
	case !isByHook:
		browser.AllowOrigin(c)
		writeProblem(c, problem(err))
		return
	case byHook.IsWritten: // the proxy has set its status and its headers
		c.Response.SetBodyRaw(byHook.Body)
	default:
		browser.AllowOrigin(c)
		writeProblem(c, &Problem{Status: byHook.Status, Code: codeOf(byHook), Text: byHook.Text, Cause: byHook.Cause})
	}

	r := RecordOf(c)
	r.setHookError(byHook)
	r.trafficInfo.isByFindCredential = hooks.Of(c).Search().HasStopped
}

func codeOf(byHook *hooks.Error) string { return cmp.Or(byHook.Code, CodeInternal) }

// setHookError records that the request has ended in a hook.
func (r *Record) setHookError(byHook *hooks.Error) {
	r.Code = codeOf(byHook)
	r.reason = humanize.Truncate(mask.Tokens(byHook.Reason), maxAuditedReason)
	r.trafficInfo.errorText = cmp.Or(byHook.Summary, byHook.Text)
	r.trafficInfo.isByHook = true
}
