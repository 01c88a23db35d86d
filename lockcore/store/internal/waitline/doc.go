// Package waitline is the rule for waiting: first come, first served, across all gateways. waitline.lua is its Lua version.
//
// Only lockcore.Step grants a lease. [Serve] picks the lock that Step is applied to, can refuse a free lock to a waiter,
// and can reserve a free lock for another. So a line that is lost or damaged costs order, but never a lock.
//
// # Reservations
//
// A release doesn't grant the next lease, because a dead waiter would keep it for its whole TTL. It leaves a
// reservation instead: a lease that expires when it starts, so it lasts only for the grace period of one second. To
// reads, plain acquires and older gateways, that's an ordinary lease. The waiter's gateway is notified, checks that its
// client is still connected, and repeats the acquire.
//
// # Places
//
// A line is one record. It has the places in the order of their tickets, and the time of each gateway's last heartbeat.
// A place is present while its poll lasts and its gateway's heartbeat is less than two seconds old. Only present places
// get a lock, so all waiters of a dead gateway time out together. An absent place is kept for 65 seconds, which is
// longer than any Retry-After.
//
// A gateway has a different id for each range of slots. So if the requests for one range end without telling the store,
// their places time out together too, although the gateway has other requests in the line.
//
// After a poll has ended, its place is paused for five seconds. A paused place doesn't count against the 256 places of
// a line. It keeps the waiter's ticket, and its right to a poll that isn't counted against the quota, for whichever
// gateway gets the waiter's next request.
//
// # Ended waits
//
// A load balancer may hide from the gateway that a client has left. So a client that stops waiting sends a release,
// which sets the state of its place to ended. Deleting the place wouldn't do, because the request that still waits
// would put it back. Instead, that request is notified, finds its place ended, and is refused. The first command of a
// later request starts a new wait.
//
// # Slots
//
// All slots of a key share one line. Each place has the range of slots that it can use.
package waitline
