package ratestore

import (
	"time"

	"github.com/project-locks/gateway/ratelimit"
)

// ReservationLifetime is how long a store keeps a reservation that its gateway doesn't renew.
const ReservationLifetime = 10 * time.Second

// ReservedUntil returns the expiry, in Unix time, of a reservation made at the given time on the store's clock.
func ReservedUntil(at time.Time) int64 { return at.Add(ReservationLifetime).Unix() }

// IsSameTotal reports whether a and b refer to the same total in the store.
func IsSameTotal(a, b *ratelimit.Total) bool {
	isSameLevel := a.Level.ID == b.Level.ID && a.Level.Period == b.Level.Period && a.Level.Scope == b.Level.Scope
	return isSameLevel && a.Name == b.Name && a.Start.Equal(b.Start)
}

// IsLevel reports whether t is a concurrency limit or token bucket rather than a quota.
func IsLevel(t *ratelimit.Total) bool { return t.Level.Max > 0 }
