package middleware

import (
	"errors"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
)

// An API key is "known" if it has a valid signature or is in the registry, even if it is revoked or expired. Auditors
// need to see how such keys were used. During a flood, the gateway therefore logs more refusals for known keys than for
// unauthenticated clients.

// hasKnownKey reports whether the request's credential is a known key. This excludes the anon key, which is public, and
// platform tokens without a project, which anyone can make up.
func (r *Record) hasKnownKey() bool { return r.ProjectID != "" && !r.hasAnonKey() }

// tracksRefusal reports whether r is the kind of refusal that gets a higher logging limit if its API key is known. That
// covers the gateway's own 400, 401 and 403 responses, but only in strict mode or with GATEWAY_AUDIT_FORWARDED=all.
func (a *Audit) tracksRefusal(r *Record) bool {
	switch r.Status {
	case fasthttp.StatusBadRequest, fasthttp.StatusUnauthorized, fasthttp.StatusForbidden:
		isOwnRefusal := r.Code != "" && r.upstreamTime == 0
		return isOwnRefusal && (a.Forwarded == configs.AuditAll || a.Strict)
	}
	return false
}

// IdentifyRefusedKey records the owner of the Bearer token for a request that was refused before authentication, for
// example by auth: deny. It affects only the audit line.
func (a *Admission) IdentifyRefusedKey(c *fasthttp.RequestCtx, r *Record) {
	if wasChecked := r.sentCredential != nil; wasChecked {
		return
	}
	credential := cutBearer(c.Request.Header.PeekAll(fiber.HeaderAuthorization))
	if len(credential) == 0 {
		return
	}

	principal, _, err := a.ownerOf(credential, mayWait(c))
	if refusal, ok := errors.AsType[*auth.Refusal](err); ok && refusal.Expired != nil {
		principal = *refusal.Expired
		err = nil
	}
	if err == nil && principal.Kind != auth.Anon && principal.Kind != auth.Platform {
		r.setPrincipal(principal)
		r.Plan = a.Policy().Project(principal.Project).Plan
	}
}
