package admission

import (
	"errors"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/health/traffic"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// IdentifyRefusedKey records the owner of the Bearer token for a request that was refused before authentication, for
// example by auth: deny. It affects only the audit line.
func (a *Admission) IdentifyRefusedKey(c *fasthttp.RequestCtx, r *request.Record) {
	if wasChecked := r.SentCredential != nil; wasChecked {
		return
	}
	credential := request.CutBearer(c.Request.Header.PeekAll(fiber.HeaderAuthorization))
	if len(credential) == 0 {
		return
	}

	principal, _, err := a.ownerOf(credential, request.MayWait(c))
	if refusal, ok := errors.AsType[*auth.Refusal](err); ok && refusal.Expired != nil {
		principal = *refusal.Expired
		err = nil
	}
	if err == nil && principal.Kind != auth.Anon && principal.Kind != auth.Platform {
		r.SetPrincipal(principal)
		r.Plan = a.Policy().Project(principal.Project).Plan
	}
}

// TrafficMonitor implements Admitter.
func (a *Admission) TrafficMonitor() *traffic.Monitor { return a.Traffic }

// CurrentPolicy implements Admitter.
func (a *Admission) CurrentPolicy() *policy.Policy {
	if a.Policy == nil {
		return nil
	}
	return a.Policy()
}

// IsRevokedOrExpired reports whether a credential is known to be revoked or expired.
func (a *Admission) IsRevokedOrExpired(credential []byte) bool {
	p, revoked, err := a.ownerOf(credential, false)
	if refusal, ok := errors.AsType[*auth.Refusal](err); ok {
		return refusal.Expired != nil
	}
	return err == nil && (revoked || a.Policy().Project(p.Project).Revoked(p.KeyID))
}
