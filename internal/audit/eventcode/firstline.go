package eventcode

// NoFirstLine is the reason recorded when a lock request or registry call is refused because its initial audit line
// couldn't be written in time.
const NoFirstLine = "GATEWAY_AUDIT_STRICT is set, and its first line wasn't written in time."
