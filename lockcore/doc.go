// Package lockcore implements the lease state machine, for use by store implementations. [Step] applies an acquire,
// renew, release, read or force release to a lock's [State]. It does no I/O. To hold a lock from a Go program, use
// [github.com/project-locks/gateway/clients/go].
//
// A lock is a key within a project. Acquiring it creates a time-limited lease, whose owner is identified by a secret
// lock token. The owner can renew or release the lease. If the owner crashes, the lease expires and the lock becomes
// free again.
//
// An owner that stalls may still write after its lease has expired. Fencing tokens protect against this: each new lease
// gets a higher number than any before it, so a resource that remembers the highest token it has seen can reject late
// writes.
//
// [Step] contains all of the lease logic. It's a pure function of the state, the command and the time, and knows
// nothing about HTTP, Redis or quotas. The local file and PostgreSQL stores call it; Redis runs the same logic in
// lease.lua. Both implementations must pass the cases in testdata/step.json.
//
// # Phases
//
// A lease that expires at E goes through the following phases. The time t always comes from the store's clock. [Margin]
// and [Grace] are one second each.
//
//	held     from the start        the owner can work, extend and release
//	closing  from t = E − Margin   the owner can finish and release, but not extend
//	grace    from t = E            the owner must have stopped; the lock isn't free yet
//	free     from t = E + Grace    anyone can acquire
//
// The margin leaves time for the response to arrive, so that an owner learns of an extension before the old expiry. The
// grace period allows for an owner whose clock is slightly slow.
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
// A new lease has E = t + TTL and a fixed deadline D = t + 90 days. Renewing or reacquiring with a shorter TTL can
// shorten the lease. A refused command changes nothing.
//
// A project can have a lease limit. An acquire that would exceed it is refused with [LimitReached].
//
// A force release can target a specific lease by its fencing token. If that is no longer the lock's current lease, the
// command is refused with [Changed].
//
// Callers can wait for a lock. A [Queued] caller has other waiters ahead of it, so it's refused even if the lock is
// free. The stores in this module keep a wait queue (a "line" in identifiers) for each lock to decide who is [First];
// see [Poll].
//
// The store remembers an expired lease for another five minutes. If another owner acquires the lock in that time, the
// verdict is [TakenOver] instead of [Granted], indicating that the previous owner probably crashed or was too slow.
//
// # Numbers
//
// The next fencing token is max(the project's last token + 1, t in Unix microseconds). Tokens keep increasing across
// releases and restarts and, clocks permitting, even after the store loses its data. They stay below 2^53 until the
// year 2255, so JavaScript can represent them exactly.
//
// E and D are whole milliseconds, so clients see their exact values.
package lockcore
