package eventcode

// NoFirstLine is the reason recorded when a lock request or registry call is refused because its initial audit line
// couldn't be written in time.
const NoFirstLine = "GATEWAY_AUDIT_STRICT is set, and its first line wasn't written in time."

// NoAuditLog is the reason recorded when a lock request or registry call is refused because the audit log is failing.
const NoAuditLog = "The audit log is required, and couldn't be written."
