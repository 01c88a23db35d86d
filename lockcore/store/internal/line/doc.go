// Package line is the rule for waiting: first come, first served, across all gateways. line.lua is its Lua version.
//
// Only lockcore.Step grants a lease. [Serve] picks the lock that Step is applied to, can refuse a free lock to a waiter,
// and can reserve a free lock for another. So a line that is lost or damaged costs order, but never a lock.
//
// # Reservations
//
// A release doesn't grant the next lease, because a dead waiter would keep it for its whole TTL. It leaves a reservation:
// a lease that expires when it starts, so it ends after the grace second. To reads, plain acquires and older gateways,
// that's an ordinary lease. The waiter's gateway hears of it, checks the client, and repeats the acquire.
//
// # Places
//
// A line is one record, with the places in the order of their tickets, and the time at which each gateway was last seen. A
// place is present while its poll lasts and its gateway was seen within two seconds. Only present places get a turn, so
// all waiters of a dead gateway time out together. An absent place is kept for 65 seconds, which is longer than any
// Retry-After.
//
// A gateway has a different id for each range of slots. So if the requests for one range end without telling the store,
// their places time out together too, although the gateway has other requests in the line.
//
// After a poll has ended, its place is paused for five seconds. A paused place doesn't count against the 256 places of a
// line. It carries the ticket, and the right to a free poll, to whichever gateway gets the next request.
//
// # Ended waits
//
// A load balancer may hide from the gateway that a client has left. So a client that gives up sends a release, which marks
// its place as ended. Deleting the place wouldn't do, because the request that still waits would put it back. That request
// is told, finds the place ended, and is refused. The first command of a later request starts a new wait.
//
// # Slots
//
// All slots of a key share one line. Each place has the range of slots that it can use.
package line
