// Package waitline implements first-come, first-served wait queues that all gateways share. In identifiers, a queue is
// called a line. waitline.lua is the Lua version.
//
// Only lockcore.Step grants leases. [Serve] picks the lock to apply Step to, and can withhold a free lock from one
// waiter or reserve it for another. A lost or corrupt queue therefore affects fairness, but never lock safety.
//
// # Reservations
//
// A release doesn't grant the next lease, because a dead waiter would hold it for the full TTL. Instead, it creates a
// reservation: a zero-length lease that blocks the lock only for the one-second grace period. Reads, plain acquires and
// older gateways see it as an ordinary lease. The waiter's gateway is notified, checks that its client is still
// connected, and retries the acquire.
//
// # Places
//
// A queue is stored as one record, which holds each gateway's last heartbeat and an entry for each waiter, called its
// place. Places are sorted by ticket, a number based on arrival time. A place is present while its poll is running and
// its gateway's heartbeat is less than two seconds old; otherwise it's absent. Only present places get a lock, so all
// of a dead gateway's waiters time out together. An absent place is kept for 65 seconds, which is longer than any
// Retry-After.
//
// A gateway uses a different ID for each slot range. If the requests for one range end without notifying the store,
// their places therefore also time out together, even if the gateway has other requests in the queue.
//
// When a poll ends, its place is paused for five seconds. A paused place doesn't count toward the queue's limit of 256.
// It preserves the waiter's ticket and any quota-free poll that the waiter has earned, no matter which gateway receives
// the next request.
//
// # Ended waits
//
// A load balancer may hide a client disconnect from the gateway, so a client that stops waiting sends a release, which
// marks its place as ended. Deleting the place wouldn't work, because the pending request would add it again. Instead,
// that request is notified, sees that its wait has ended, and is refused. The first command of a later request starts a
// new wait.
//
// # Slots
//
// All slots of a key share one queue. Each place records the range of slots that its waiter can use.
package waitline
