// Package usage adds up what each project uses, for all gateways together. People bill by its days and months, so an
// [Answer] is never too high, and it says when it may be too low. No request waits for a write. Hours and callers only
// inform, and are deleted when the store is short of room.
//
// A [Meter] adds up a gateway's requests in memory, by project and hour. Every few seconds it moves those sums into a
// queue, and from there into a [Storage], which adds each to its hour, its day and its month.
//
// A write counts once, however often it's repeated. The entries of a queue are numbered, and the Storage remembers
// how many it has from each writer, in the same transaction as the sums. That number also shows when a store has lost
// what it had confirmed, as after a failover. So a Meter keeps its entries for a minute, and writes them again.
//
// An Answer knows what it lacks from three small kinds of rows, which even a full Redis accepts:
//
//   - The origin says when counting began. So an emptied or a new store doesn't look like a quiet month.
//   - A gateway's heartbeat says up to when its sums are stored. It's written before the first sums, and marked as
//     complete after the last. One that is left behind is a gap: the gateway has crashed or given up, or the store is
//     a snapshot from while it ran. A gateway that finds its own heartbeat set back knows about that snapshot too.
//   - Gaps have what gateways and [Copy] know to be missing. They last as long as the total of their month.
//
// Totals are exact. Callers are kept by the Space-Saving algorithm: a full list drops its least busy caller, and a
// newcomer is ranked as if it had sent as much before, because it may have. So a busy caller is found among any number
// of others, and the count of a caller is never too high. An [Answer] says when it may be too low.
package usage
