package ratestore

import (
	"time"

	"github.com/project-locks/gateway/ratelimit"
)

// ReservationLifetime is how long a store keeps a reservation that its gateway doesn't renew.
const ReservationLifetime = 10 * time.Second

// ReservedUntil returns when a reservation expires that a store has made at this time of its clock, in Unix time.
func ReservedUntil(at time.Time) int64 { return at.Add(ReservationLifetime).Unix() }

// IsSameTotal reports whether two shares belong to the same total.
func IsSameTotal(a, b *ratelimit.Total) bool {
	isSameLevel := a.Level.ID == b.Level.ID && a.Level.Period == b.Level.Period && a.Level.Scope == b.Level.Scope
	return isSameLevel && a.Name == b.Name && a.Start.Equal(b.Start)
}

// IsLevel reports whether a total is a number of permits or a token bucket, and not a quota.
func IsLevel(t *ratelimit.Total) bool { return t.Level.Max > 0 }
