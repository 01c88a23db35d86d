package admission

import (
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/setup/inuse"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// checkInUse refuses a request if the gateway lacks a setting that other gateways on its store use.
// Renewals and releases pass, so that the mistake costs no holder its lock.
func (a *Admission) checkInUse(r *request.Record) error {
	missing := a.InUse.Missing()
	if len(missing) == 0 || r.Operation == lockcore.Renew.String() || r.Operation == lockcore.Release.String() {
		return nil
	}
	return missingSettingError(missing[0])
}

// UnlessSettingIsMissing returns err, the reason for refusing a lock request's caller. If the gateway lacks the registry
// or the policy, it returns a 503 instead. Those may know the key, its issuer or the project, and a holder that gets 401
// or 403 gives up its lock instead of retrying at another gateway.
func (a *Admission) UnlessSettingIsMissing(err error) error {
	for _, part := range a.InUse.Missing() {
		if part.KnowsCallers {
			return missingSettingError(part)
		}
	}
	return err
}

func missingSettingError(part inuse.Part) *request.ErrorResponse {
	return &request.ErrorResponse{
		Status: fasthttp.StatusServiceUnavailable, Code: protocol.CodeUnavailable, Outcome: "not_applied",
		Text: "This gateway refused the request because it was started without " + part.Setting() + ", which " + part.Role + "s on its store have used. " +
			"Its operator must set it; see the gateway's log.",
	}
}
