// Package registry stores customers and their keys in a database so that they can be managed programmatically. It
// contains the business logic, with no HTTP or SQL. Plans, routes and issuers stay in the policy file.
//
// The database is the source of truth, and gateways never repair it. It holds a single table of changes, each recording
// the new state of one project or key. Gateways keep the latest states in memory, so requests need no I/O.
//
//   - A single goroutine, the follower, reads new changes once a second and whenever an API call or an unknown key
//     triggers a read. Only the follower modifies the state, so changes are applied in order.
//   - A write catches up, validates its change against the state, and appends it only if the table hasn't changed in
//     the meantime. Otherwise it starts over. No transaction is held during validation, so a slow gateway can't block
//     others.
//   - If the last change that the gateway read is missing or different, the database was restored from a backup. The
//     gateway reloads everything and logs what was lost.
//   - Three cases look like a restore but are treated as an outage. An empty table means that a restore may still be
//     running. A different first change means that this is another registry. A server that can't commit may be a former
//     primary.
//   - While the database is unavailable, the last known state stays in effect indefinitely.
//
// The rest of the gateway sees registered projects through [Registry.Policy].
//
// # Adopted keys
//
// A key created elsewhere is registered by its hash and stored like an issued key. It authenticates as its project
// until it's revoked or expires, and importing it again must not revive it. Gateways therefore never evict adopted keys
// from memory, and the API can't move one to another project or extend its expiry. A credential is looked up among the
// adopted keys only if it can't be a signed or issued key.
//
// # Receipts
//
// A registry that has lost changes looks the same as one that never had them. To make a loss detectable, each change
// leaves a [Receipt] outside the registry, in a single row managed by the lists package.
//
// Once a second, and before responding to a write, a gateway adds the receipt for its last change. It then looks up the
// other receipts' changes in its registry. If it finds a change, it drops that receipt, because its own receipt covers
// all earlier changes. If it doesn't, it reports a problem until the change turns up or [Registry.Accept] acknowledges
// the loss. In case the row is lost too, a gateway also keeps in memory the receipts for changes that it once saw but
// no longer has.
//
// A write waits up to a second for its receipt to be stored. After that, the gateway responds and retries in the
// background. Only the latest 1,000 receipts for lost changes are kept, but Status still reports the loss of older
// ones.
//
// A call that returned 503 may still have stored its change. If that change is later lost, it can be reported as a lost
// confirmed change.
//
// If a receipt has a higher number than the table's last change, the database may have moved to another server, so the
// gateway reconnects.
//
// # Searches
//
// The change history and the plans for a bill are read from the table over separate connections, which may reach a
// different database server than the follower's. Each search therefore checks that its server has the follower's last
// change. If it doesn't, the search borrows the follower's connection.
package registry
