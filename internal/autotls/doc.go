// Package autotls obtains and renews TLS certificates from an ACME certificate authority (CA), and redirects plain HTTP to HTTPS.
//
// Workers lose their locks if a certificate expires. Certificate management therefore stays off the request path, and a
// gateway keeps its certificates even if the CA, the store or the disk fails:
//
//   - Handshakes read only from memory (manager.go). Each name has its own certificate and renewal schedule.
//   - A gateway starts from its own file (file.go), without needing the store or the CA.
//   - Gateways merge their state through a single encrypted row in list storage (row.go, merge.go). The row isn't
//     authoritative: if it's lost or unreadable, any gateway rewrites it. The merge rules are in state.go.
//   - All gateways share one account. An HTTP-01 challenge response depends only on the token and the account, so any
//     gateway can respond without contacting the one that placed the order (redirect.go).
//
// A single goroutine owns the state (loop.go). It determines which names are due (schedule.go) and claims them in the
// row so that other gateways don't order them too. A claim isn't a lease, just a time before which no gateway may
// order. At worst, a lost claim results in a duplicate certificate. Each call to the CA (acme.go) runs in its own
// goroutine, so a stalled order doesn't block other names.
//
// A name is on hold, meaning that no gateway orders it, during another gateway's order, for an hour after a success,
// and for the Retry-After of a 429. Every failure also starts a backoff pause, which doubles each time and is skipped
// on startup or reload. A gateway merges once a minute, or once a second while it lacks a valid certificate or another
// gateway is ordering. See schedule.go for the constants.
//
// TestSchedule_KeepsItsPromises checks these guarantees with a fake clock, from the point of view of clients and the CA.
package autotls
