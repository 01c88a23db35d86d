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
//     what was lost. An empty table counts as unavailable instead, because a restore passes through that state.
//   - While the database is unavailable, the last state applies, for as long as it takes.
//
// [Registry.Policy] is how the rest of the gateway sees the registered projects.
package registry
