package request

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/edge/hooks"
	"github.com/project-locks/gateway/internal/health/traffic"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// codeKeyUnknown is the code that metrics and traces use for a 503 caused by a credential with an unknown key. Anyone
// can trigger such a 503 with a made-up key id, so alerts need a way to exclude it. Clients still get CodeUnavailable,
// the lock protocol's only 503 code.
const codeKeyUnknown = "key_unknown"

// NotAccepted records a refused credential and returns the error response. If the credential merely can't be verified
// right now, the status is 503 instead of 401, so that the client retries.
func (r *Record) NotAccepted(refusal *auth.Refusal) *ErrorResponse {
	r.Issuer = refusal.Issuer
	if !refusal.Unavailable {
		return Unauthorized("Not accepted: " + refusal.Reason + ".")
	}
	return &ErrorResponse{
		Status: fiber.StatusServiceUnavailable, Code: protocol.CodeUnavailable, Outcome: "not_applied",
		Text:       "Not verified: " + refusal.Reason + ". Try again.",
		RetryAfter: int64(math.Ceil(refusal.RetryAfter.Seconds())),
		Unverified: refusal,
	}
}

var bufferReasons = []string{eventcode.NoDiskSpace, eventcode.TooManyFiles, eventcode.NoTempFile, eventcode.TooLargeToBuffer}

// SetErrorResponse records the error sent to the client. For credential errors, upstream failures, refused bodies and invalid
// lock or API requests, the error text also becomes the audit reason.
func (r *Record) SetErrorResponse(p *ErrorResponse) {
	r.Code = p.Code
	r.Outcome = p.Outcome
	r.Limit = p.Limit
	r.LimitGroup = p.LimitGroup
	r.unverified = p.Unverified
	r.TrafficInfo.errorText = p.Text
	r.TrafficInfo.lacksStreamSlot = errors.Is(p.Cause, traffic.ErrStreamSlots)
	r.TrafficInfo.lacksConnection = errors.Is(p.Cause, traffic.ErrConnections)

	isAboutCredential := p.Status == fiber.StatusUnauthorized || p.Status == fiber.StatusForbidden || p.Unverified != nil
	isLockRequest := r.Audit != nil && r.Operation != audit.Registry // exclude registry errors, whose text quotes client input
	hasFixedText := isLockRequest || r.Operation == telemetry.Forward
	isAboutForm := p.Limit == limitdef.MaxBody || (p.Code == protocol.CodeInvalidRequest && hasFixedText)
	isAboutBuffer := slices.Contains(bufferReasons, p.Text)
	isAboutUpstream := p.Code == protocol.CodeUpstream || p.Code == protocol.CodeUpstreamTimeout // the text says whether the API got the request
	if isAboutCredential || isAboutForm || isAboutBuffer || isAboutUpstream {
		r.Reason = p.Text
	}
	if f := p.StaleFence; f != nil {
		r.Reason = eventcode.SentFence(f.Token)
		r.ClearLease()
		r.SetDecision(*f.Lease)
	}

	// Leave the quota fields out of the audit event for a max_body refusal, where readers would mistake them for the
	// size limit. They may already be set, because a chunked body is refused only after the request has been counted.
	if p.Limit == limitdef.MaxBody {
		r.QuotaUsed = 0
		r.QuotaLimit = 0
	}
}

// maxAuditedReason is the maximum length, in bytes, of a hook-supplied reason in an audit event.
const maxAuditedReason = 256

// CodeOf returns the error code for a request that a hook ended.
func CodeOf(byHook *hooks.Error) string { return cmp.Or(byHook.Code, protocol.CodeInternal) }

// SetHookError records that a hook ended the request.
func (r *Record) SetHookError(byHook *hooks.Error) {
	r.Code = CodeOf(byHook)
	r.Reason = humanize.Truncate(mask.Tokens(byHook.Reason), maxAuditedReason)
	r.TrafficInfo.errorText = cmp.Or(byHook.Summary, byHook.Text)
	r.TrafficInfo.isByHook = true
}
