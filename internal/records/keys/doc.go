// Package keys tracks the API keys that gateways have seen. It lets an operator tell which keys exist, which are
// unused, and whether clients are still sending a revoked or expired key.
//
// Each service-role or anon key with an id has one row in a list shared by all gateways. Requests only update memory,
// and the gateway writes the rows in the background. A new or changed key is written within seconds. Later uses of the
// key are written every half hour. The gateway does no I/O when there is nothing to write.
//
// The rows are purely informational. A key's signature and the policy decide whether it's accepted.
package keys
