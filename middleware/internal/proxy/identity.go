package proxy

import "github.com/project-locks/gateway/internal/protocol"

// These headers tell the upstream about a verified credential.
const (
	HeaderProjectID = protocol.HeaderProjectID
	HeaderRole      = protocol.HeaderRole
	HeaderKeyID     = protocol.HeaderKeyID
	HeaderUserID    = protocol.HeaderUserID

	HeaderIssuer      = protocol.HeaderIssuer      // the token's issuer, from the policy; user ids are unique only per issuer
	HeaderPermissions = protocol.HeaderPermissions // a comma-separated list; * stands for all permissions
	HeaderExpires     = protocol.HeaderExpires     // a time in RFC 3339 format
	HeaderSuspended   = protocol.HeaderSuspended   // "true" for a suspended project, otherwise absent
	HeaderPlan        = protocol.HeaderPlan        // the project's plan, if it has one and the policy has send_plan: true
)
