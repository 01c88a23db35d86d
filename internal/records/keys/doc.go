// Package keys tracks the keys that gateways have seen, so that an operator can tell which ones exist, which are
// unused, and whether clients are still sending a revoked or expired key.
//
// Each service-role or anon key with an id has one row in a list shared by all gateways. Requests only update memory.
// In the background, the gateway writes new or changed keys within seconds and subsequent uses every half hour. It does
// no I/O when there is nothing to write.
//
// The rows are purely informational. A key's signature and the policy decide whether it's accepted.
package keys
