package protocol

// These headers tell the API about a verified credential.
const (
	HeaderProjectID = "X-Volcano-Project-Id"
	HeaderRole      = "X-Volcano-Role"
	HeaderKeyID     = "X-Volcano-Key-Id"
	HeaderUserID    = "X-Volcano-User-Id"

	HeaderIssuer      = "X-Volcano-Issuer"             // the token's issuer, from the policy; user ids are unique only per issuer
	HeaderPermissions = "X-Volcano-Permissions"        // a comma-separated list; * stands for all permissions
	HeaderExpires     = "X-Volcano-Credential-Expires" // a time in RFC 3339 format
	HeaderSuspended   = "X-Volcano-Project-Suspended"  // "true" for a suspended project, otherwise absent
	HeaderPlan        = "X-Volcano-Plan"               // the project's plan, if it has one and the policy has send_plan: true

	HeaderFenceExpires = "X-Volcano-Fence-Expires" // expiry time of the lease in HeaderFence
)

// Headers for lock requests.
const (
	HeaderLockToken = "X-Volcano-Lock-Token"  //nolint:gosec // a header name, not a secret; it proves ownership of a lease
	HeaderHolder    = "X-Volcano-Lock-Holder" // human-readable name of the lock's holder
)

// HeaderRequestID identifies a request: a UUID from the client, or one that the gateway generates.
// Every response has it, and every audit line starts with it.
const HeaderRequestID = "X-Volcano-Request-Id"

// HeaderFence names the lock that a forwarded request depends on: <lock key>=<fencing token>.
const HeaderFence = "X-Volcano-Fence"

// HeaderCounted tells an app what the gateway in front of it has counted. In a response, it carries the app's receipt.
// See package stamp.
const HeaderCounted = "X-Volcano-Counted"

// HeaderVia marks each pass of a request through a gateway, so that forwarding loops can be stopped.
const HeaderVia = "X-Volcano-Via"

// Headers for scheduled jobs.
const (
	HeaderJob         = "X-Volcano-Job"
	HeaderJobRecorded = "X-Volcano-Job-Recorded"

	// HeaderJobReason explains why a run failed.
	HeaderJobReason = "X-Volcano-Job-Reason"
)
