// Package ledger records the lock changes that a gateway has acknowledged and determines which ones must be restored
// when Redis may have lost data. It does no I/O and never reads the clock.
//
// The gateway calls [Ledger.Acknowledge] before reporting a change to a client. When a primary enters a new [Epoch],
// the gateway calls [Ledger.Review], sends the changes returned by [Ledger.Due], and confirms them with
// [Ledger.Restored].
//
// Leases and releases follow different rules:
//
//   - A lease is restored only if the primary may have lost it. In any other case, a missing lease must have been
//     released, perhaps through a gateway that has since stopped.
//   - A release is restored in every new epoch, even if the primary didn't lose it. A released lock leaves no record,
//     so nothing else would stop another gateway from restoring the lease.
//
// A lease implies the release of all earlier leases on the same lock.
package ledger
