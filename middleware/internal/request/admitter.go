package request

import (
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/health/traffic"
	"github.com/project-locks/gateway/internal/policy"
)

// Admitter is what a Record needs from the gateway that admits its request.
type Admitter interface {
	// CurrentPolicy returns the policy in effect, which may be nil.
	CurrentPolicy() *policy.Policy

	// TrafficMonitor returns nil if the gateway doesn't watch its traffic.
	TrafficMonitor() *traffic.Monitor

	// IdentifyRefusedKey records the owner of the credential of a request that was refused before authentication.
	IdentifyRefusedKey(*fasthttp.RequestCtx, *Record)

	// IsRevokedOrExpired reports whether a credential is known to be revoked or expired.
	IsRevokedOrExpired(credential []byte) bool
}
