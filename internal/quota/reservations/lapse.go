package reservations

import (
	"slices"
	"time"

	"github.com/project-locks/gateway/internal/quota/ratestore"
)

// This file detects reservations that expired while their requests were still in flight, which violates the package's guarantee.

// safeAge is how long a reservation is guaranteed to last. It's a second less than the nominal lifetime because the
// store rounds expiry times down.
const safeAge = ratestore.ReservationLifetime - time.Second

// HasLapsed reports whether a reservation was renewed or settled too late in the last two minutes. tr may be nil.
func (tr *Tracker) HasLapsed() bool {
	if tr == nil {
		return false
	}

	tr.mu.Lock()
	defer tr.mu.Unlock()
	return time.Since(tr.lapsedAt) < historyWindow
}

// noteAgeLocked records a lapse if the reservation may have expired. It's called after each renewal. It's also called
// before settling, to catch a request that ends while its overdue renewal is still queued.
func (r *Reservation) noteAgeLocked() {
	wasInStore := slices.ContainsFunc(r.shares, func(share Share) bool { return share.Until != 0 })
	if wasInStore && time.Since(r.requestedAt) > safeAge {
		r.tracker.lapsedAt = time.Now()
	}
}
