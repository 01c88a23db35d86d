// Package autotls obtains and renews TLS certificates from an ACME certificate authority (CA), and redirects plain HTTP to HTTPS.
//
// If a certificate expires, workers can't renew their leases and lose their locks. A gateway therefore keeps its
// certificates even if the CA, the store or the disk fails, and requests never wait for certificate management:
//
//   - Handshakes read only from memory (manager.go). Each domain name has its own certificate and renewal schedule.
//   - A gateway starts from its own file (file.go), without needing the store or the CA.
//   - Gateways merge their state through a single encrypted row in list storage (row.go, merge.go). The row isn't
//     authoritative: if it's lost or unreadable, any gateway rewrites it. The merge rules are in state.go.
//   - All gateways share one account. An HTTP-01 challenge response depends only on the token and the account, so any
//     gateway can respond without contacting the one that placed the order (redirect.go).
//
// A single goroutine owns the state (loop.go). It determines which names need a new certificate (schedule.go) and
// claims them in the row so that other gateways don't order one too. A claim isn't a lease, just a time before which no
// gateway may order. At worst, a lost claim results in a duplicate certificate. Each call to the CA (acme.go) runs in
// its own goroutine, so a stalled order doesn't block other names.
//
// Two kinds of delay keep gateways from ordering a certificate:
//
//   - A hold lasts during another gateway's order, for an hour after a success, or for the Retry-After of a 429.
//   - A pause is the backoff after a failed order. It doubles with each failure and is skipped on startup or reload.
//
// A gateway normally merges once a minute. It merges once a second while it lacks a valid certificate or another
// gateway is ordering. See schedule.go for the constants.
//
// TestSchedule_GuaranteesHoldUnderFaults checks these guarantees with a fake clock, from the point of view of clients and the CA.
package autotls
