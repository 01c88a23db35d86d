// Package autotls gets TLS certificates from an ACME authority, renews them, and redirects plain HTTP to HTTPS.
//
// An expired certificate costs workers their locks. So nothing here is on the path of a request, and no failure of the
// authority, the store or the disk takes a certificate away:
//
//   - A handshake reads only memory (manager.go). Each name has its own certificate and its own schedule.
//   - A gateway starts from its own file (file.go), and needs neither the store nor the authority for that.
//   - Gateways merge what they have through one encrypted row of the lists (row.go, merge.go). The row only informs: if
//     it's lost or unreadable, any gateway writes it again. The rules of the merge are in state.go.
//   - All gateways use one account. The response to an HTTP-01 challenge depends only on its token and on that
//     account, so any gateway can respond without asking the one that has ordered (redirect.go).
//
// One goroutine owns the state (loop.go). It works out from schedule.go which names are due, and claims them in the row,
// so that other gateways don't order too. A claim is only a time before which no gateway orders. It isn't a lease,
// and the worst that a lost claim causes is a second certificate. Calls to the authority (acme.go) run in goroutines of
// their own, so a name whose order hangs doesn't hold up the others.
//
// No gateway orders a name during another's order, for an hour after a success, or during the Retry-After of a 429. After any
// failure there is also a pause, which doubles each time, and which a start or a reload skips. Gateways merge every minute, and
// every second while another one orders, or while they lack a valid certificate. schedule.go has the numbers.
//
// TestSchedule_KeepsItsPromises judges all this with a fake clock, by what clients and the authority see.
package autotls
