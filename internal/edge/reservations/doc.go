// Package reservations keeps what requests in progress have reserved in a store's totals.
//
// It promises that a reservation lasts as long as its request, and returns within about ten seconds after its gateway has
// lost it. If the renewals fall behind, [Keeper.HasLapsed] says so. The comment of package ratelimit describes the store's side.
//
// # The life of a reservation
//
//  1. The call that admits a request also reserves its [Share] of each total, for totalrules.ReservationLifetime.
//     [Keeper.Keep] then takes the shares over, even if that call has failed.
//  2. Every three seconds, the [Keeper] renews all of a project's reservations that are over a second old (renew.go). A renewal
//     ends the old reservation and makes a new one, so it also restores one that the store has lost.
//  3. [Reservation.Settle] replaces the reservation with what the request has used (settle.go).
//  4. A settlement that only confirms its reservation, far from the end of the quota, waits for the next call for its total
//     (waiting.go). The amount stays reserved until then, so the quota is as exact as without the wait.
//
// A permit is a reservation of 1 that is never used. A share of a token bucket isn't renewed, and its settlement corrects the
// bucket by the true cost (levels.go).
//
// In 0.12.0, all reservations of a total shared one lifetime, which each admitted request renewed. So a lost reservation
// never returned while the customer kept working, and a long request could lose its own.
//
// # Invariants
//
// Reservations have no ids: the store adds up those with the same end. And a total that is too low is soon raised by a
// floor, while one that is too high refuses a customer who has credits left. These rules follow from that:
//
//   - Nothing is sent twice, because the second attempt could end another request's reservation. After a call with an unknown
//     outcome, the old reservation is left to expire.
//   - A settlement waits for a renewal of its reservation that is under way, and no renewal follows it.
//   - What is usage already may be in any gateway's floor, so it's never added to a total. It only takes the place of what the
//     store still has of its reservation. A request is usage once it's sent, and its cost once Settle has returned.
//
// # Totals never cost a lock
//
// While the store of the locks is slow, the Keeper suspends its totals (speed.go): it sends none, and each gateway decides
// by its own figures. Rate limits are still counted in the store, and settlements wait for the end of the suspension.
package reservations
