package request

import (
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
)

// An API key is "known" if it has a valid signature or is in the registry, even if it is revoked or expired. Auditors
// need to see how such keys were used. During a flood, the gateway therefore logs more refusals for known keys than for
// unauthenticated clients.

// HasKnownKey reports whether the request's credential is a known key. This excludes the anon key, which is public, and
// platform tokens without a project, which anyone can make up.
func (r *Record) HasKnownKey() bool { return r.ProjectID != "" && !r.hasAnonKey() }

// tracksRefusal reports whether r is the kind of refusal that gets a higher logging limit if its API key is known. That
// covers the gateway's own 400, 401 and 403 responses, but only in strict mode or with GATEWAY_AUDIT_FORWARDED=all.
func (a *Audit) tracksRefusal(r *Record) bool {
	switch r.Status {
	case fasthttp.StatusBadRequest, fasthttp.StatusUnauthorized, fasthttp.StatusForbidden:
		isOwnRefusal := r.Code != "" && r.UpstreamTime == 0
		return isOwnRefusal && (a.Forwarded == configs.AuditAll || a.Strict)
	}
	return false
}
