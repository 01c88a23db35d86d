// Package lockcore implements the lease state machine, for authors of stores: [Step] applies an
// acquire, renew, release, read or force release to a lock's [State]. It does no I/O. To hold a
// lock from a Go program, use [github.com/project-locks/gateway/clients/go].
//
// A lock is a key within a project. Acquiring it creates a lease that belongs to a
// secret lock token, the owner, until it expires. The owner can renew the lease or
// release it. If the owner crashes, the lease expires and the lock is free again.
//
// An owner that stalls may still write after its lease has expired. Fencing tokens
// protect against that: each new lease gets a higher number than all before it, so a
// resource that remembers the highest one can reject late writes.
//
// [Step] is the whole rule: a pure function of state, command and time. It knows
// nothing about HTTP, Redis or quotas. The stores for a local file and PostgreSQL call
// it, and Redis runs the same rule in lease.lua. Both versions must pass the cases in
// testdata/step.json.
//
// # Phases
//
// A lease that expires at E goes through these phases. The time t is always the
// store's. [Margin] and [Grace] are one second each.
//
//	held     from the start        the owner can work, extend and release
//	closing  from t = E − Margin   the owner can finish and release, but not extend
//	grace    from t = E            the owner must have stopped; the lock isn't free yet
//	free     from t = E + Grace    anyone can acquire
//
// The margin leaves time for the response: an owner learns of an extension before the
// old expiry. The grace period allows for an owner whose clock is slightly slow.
//
// # Commands
//
//	               free                  another owner's       own, held            own, closing or grace
//	acquire        new lease             lock_held             E = min(t + TTL, D)  lock_ownership_lost
//	renew          lock_ownership_lost   lock_ownership_lost   E = min(t + TTL, D)  lock_ownership_lost
//	release        released              lock_ownership_lost   released             released
//	read           free                  E and fencing token   E and fencing token  E and fencing token
//	force release  released              released              released             released
//
// A new lease has E = t + TTL and the deadline D = t + 90 days. Nothing moves D. A
// shorter TTL shortens the lease. A refused command changes nothing.
//
// A project can have a limit of leases. An acquire that would create one more is refused
// with [LimitReached].
//
// A force release can name the fencing token of the only lease that it may end. If the
// lock no longer has this lease, it's refused with [Changed].
//
// Callers can wait for a lock. A [Queued] caller has others in front of it, so it doesn't get the lock even if that is
// free. The stores of this module keep a line of waiters for each lock, which decides who is [First]; see [Poll].
//
// The store remembers an expired lease for another five minutes. If another owner
// acquires the lock in that time, the verdict is [TakenOver] instead of [Granted]:
// the previous owner probably crashed or was too slow.
//
// # Numbers
//
// The next fencing token is max(last token of the project + 1, t in microseconds
// since 1970). It rises across releases and restarts and, as far as clocks allow,
// even if the store loses its data. It stays below 2^53, so JavaScript reads it
// exactly, until the year 2255.
//
// E and D are whole milliseconds, so clients see their exact values.
package lockcore
