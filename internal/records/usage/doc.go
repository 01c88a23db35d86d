// Package usage adds up what each project uses, for all gateways together. It only informs: no request waits for it,
// and it gives way when the store is short of room.
//
// A [Meter] adds up a gateway's requests in memory, by project and hour. Every few seconds it moves those sums into a
// queue, and from there into a [Storage], which adds each to its hour, its day and its month.
//
// A write counts once, however often it's repeated. The entries of a queue are numbered, and the Storage remembers
// how many it has from each writer, in the same transaction as the sums. That number also shows when a store has lost
// what it had confirmed, as after a failover. So a Meter keeps its entries for a minute, and writes them again.
//
// Totals are exact. Callers are kept by the Space-Saving algorithm: a full list drops its least busy caller, and a
// newcomer is ranked as if it had sent as much before, because it may have. So a busy caller is found among any number
// of others, and the count of a caller is never too high. An [Answer] says when it may be too low.
package usage
