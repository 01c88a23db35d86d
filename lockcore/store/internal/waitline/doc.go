// Package waitline implements first-come, first-served wait queues that all gateways share. In identifiers, a queue is
// called a line. waitline.lua is the Lua version.
//
// Only lockcore.Step grants leases. [Serve] picks the lock to apply Step to, and can withhold a free lock from one
// waiter or reserve it for another. A lost or corrupt queue therefore affects fairness, but never lock safety.
//
// # Reservations
//
// A release doesn't grant the lock to the next waiter directly, because a waiter that had died would hold it for the
// full TTL. Instead, the release creates a reservation: a zero-length lease that blocks the lock only for the
// one-second grace period. Reads and plain acquires see it as an ordinary lease. The waiter's gateway
// is notified, checks that its client is still connected, and retries the acquire.
//
// # Places
//
// A queue is stored as one record. It holds each gateway's last heartbeat and one entry per waiter, called a place.
// Places are sorted by ticket, a number based on arrival time.
//
// A place is "present" while its poll is running and its gateway's heartbeat is less than two seconds old. Otherwise it
// is "absent" and can't get a lock. When a gateway dies, its heartbeat stops and all of its places become absent
// together. An absent place is kept for 65 seconds, which is longer than any Retry-After.
//
// A gateway sends a separate heartbeat, under a different ID, for each slot range. If the requests for one range end
// without notifying the store, that heartbeat stops. Their places then become absent, even if the gateway has other
// requests in the queue.
//
// When a poll ends, its place is "paused" for five seconds. A paused place doesn't count toward the queue's limit of
// 256. It preserves the waiter's ticket and any quota-free poll that the waiter has earned, no matter which gateway
// receives the next request.
//
// # Ended waits
//
// A load balancer may hide a client disconnect from the gateway. A client that stops waiting therefore sends a release,
// which marks its place as ended. Deleting the place wouldn't work, because the client's pending acquire would add it
// again. Instead, that acquire is notified, sees that its wait has ended, and is refused. A later request with the same
// lock token starts a new wait.
//
// # Slots
//
// All slots of a key share one queue. Each place records the range of slots that its waiter can use.
package waitline
