// Package keys remembers the keys that gateways have seen, so that an operator can tell which ones exist, which are
// unused, and whether a revoked or expired key is still being tried.
//
// Each service-role or anon key with an id has one row in a list that all gateways share. A request only changes its
// gateway's memory. In the background, the gateway writes a new or changed key within seconds, and later uses every
// half hour. Without uses to write, it does no I/O.
//
// The rows are only information: a key's signature and the policy decide whether it's accepted.
package keys
