package reservations

import (
	"slices"
	"time"

	"github.com/project-locks/gateway/internal/quota/ratestore"
)

// This file notices when the package breaks its promise: a reservation has expired while its request was in progress.

// safeAge is how long the store keeps every reservation. It rounds the expiry down to a second.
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

// noteAgeLocked is called after each renewal, and before a settlement: a request can end while its renewal still waits.
func (r *Reservation) noteAgeLocked() {
	wasInStore := slices.ContainsFunc(r.shares, func(share Share) bool { return share.Until != 0 })
	if wasInStore && time.Since(r.requestedAt) > safeAge {
		r.tracker.lapsedAt = time.Now()
	}
}
