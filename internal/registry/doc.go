// Package registry keeps customers and their keys in a database, so that a program can add, change and remove them.
// It has the rules, without HTTP or SQL. Plans, routes and issuers stay in the policy file.
//
// The database is right, and a gateway repairs nothing. The database has one table of changes, each with the new state
// of one project or key. A gateway keeps the latest state of each in memory, so a request does no I/O.
//
//   - To follow, one goroutine reads the changes from its last one on: once a second, and whenever a call or an unknown
//     key asks for it. Only that goroutine changes the state, so changes apply in order.
//   - To write, a call catches up, checks its change against the state, and appends it, but only if the state's last
//     change is still the table's last. Otherwise it starts again. No transaction spans the check, so a slow gateway
//     blocks no other.
//   - If the last change is missing or different, the database was restored. The gateway loads everything again, and logs
//     what was lost. Three cases count as unavailable instead: an empty table, because a restore passes through that
//     state; a table whose first change differs; and a server that can't commit, which may be a former primary.
//   - While the database is unavailable, the last state applies, for as long as it takes.
//
// [Registry.Policy] is how the rest of the gateway sees the registered projects.
//
// # Adopted keys
//
// A key that was made elsewhere is registered by its hash, and stored like an issued one. It works as its project until it
// has ended, and no import brings it back. So a gateway never forgets one, and no call moves it to another project or
// lets it expire later. Only credentials that can be neither signed nor issued are looked up among them.
//
// # Receipts
//
// A registry that has lost changes looks like one that never had them. So each change leaves a [Receipt] elsewhere, in
// one row of package lists. Once a second, and before a call responds, a gateway adds the receipt of its last change, and
// looks the others up. It drops those that its registry has, because its own receipt covers them. Any other is a problem,
// until the change is found or [Registry.Accept] names it. A gateway also remembers the receipts that its state no longer
// covers, in case the row is lost with them.
//
// A call that got 503 may still have stored its change. If a fault then loses that change, it can be reported as a lost
// confirmed one.
//
// A receipt with a higher number than the server has is evidence that the database has moved, so the gateway connects
// again.
//
// # Searches
//
// The list of changes and a bill's plans come from the table, on connections of their own, which may lead to another server.
// So each search names the follower's last change, and counts only if its server has that. Otherwise it borrows the
// follower's connection.
//
// # Designs that have failed
//
// Replacing the connection every few seconds drew healthy gateways back to a former primary. Enforcing lost revocations
// from memory makes gateways disagree, so a holder can lose its lock between two.
//
// A call waits for a second at most for its receipt to be stored. Then the gateway responds, and retries in the background.
// Of the receipts of changes that the registry has lost, the latest 1,000 are kept. Status still reports the loss of older
// ones.
package registry
