package eventcode

// NoFirstLine is the reason of a lock request or a registry call that was refused because its first line couldn't be written in time.
const NoFirstLine = "GATEWAY_AUDIT_STRICT is set, and its first line wasn't written in time."

// NoAuditLog is the reason of a lock request or a registry call that was refused because the audit log is failing.
const NoAuditLog = "The audit log is required, and couldn't be written."
