package waitline

import (
	"encoding/hex"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

// A reservation's owner is a UUID whose first eight bytes are the waiter's fingerprint. The remaining bytes are zero,
// except for a flag in the last byte. The flag is 1 if the lock's last real lease expired instead of being released, so
// that the next lease can be reported as a takeover.

const holder = "next in line" // the holder of every reservation; lockcore.Result.Reserved expects this text

// Notice tells a waiter to query the store, because a lock is reserved for it or its wait has ended.
type Notice struct {
	Key    string
	Waiter string // fingerprint of the lock token
}

func isReservation(l lockcore.Lease) bool {
	return l.Holder == holder && l.ExpiresAt.Equal(l.AcquiredAt)
}

func isReservedFor(l lockcore.Lease, waiter string, now time.Time) bool {
	return isReservation(l) && !isFree(l, now) && hex.EncodeToString(l.Owner[:8]) == waiter
}

func isFree(l lockcore.Lease, now time.Time) bool { return !store.Observe(l, now).Held() }

// hidesExpiry reports whether a reservation overwrote an expired lease.
func hidesExpiry(reservation lockcore.Lease) bool { return reservation.Owner[15] == 1 }

// correctTakeover changes a TakenOver verdict to Granted if only a reservation expired, not a real lease. The second
// argument is the lock's record as it was before the command.
func correctTakeover(v lockcore.Verdict, before lockcore.Lease) lockcore.Verdict {
	if v == lockcore.TakenOver && isReservation(before) && !hidesExpiry(before) {
		return lockcore.Granted
	}
	return v
}

// lapsed returns an expired copy of the reservation, backdated so that the lock is free. A release would free the lock
// too, but it would delete the record and lose the flag that hidesExpiry reads.
func lapsed(reservation lockcore.Lease, now time.Time) lockcore.Lease {
	reservation.ExpiresAt = now.Truncate(time.Millisecond).Add(-lockcore.Grace)
	reservation.AcquiredAt = reservation.ExpiresAt
	return reservation
}

// reserve reserves a free lock for a waiter and returns the new state.
func reserve(s lockcore.State, waiter string, now time.Time) lockcore.State {
	var owner uuid.UUID
	_, _ = hex.Decode(owner[:], []byte(waiter)) // already validated by decode
	lastExpired := !s.Lease.Purgeable(now) && (!isReservation(s.Lease) || hidesExpiry(s.Lease))
	if lastExpired {
		owner[15] = 1
	}

	// An acquire without a TTL creates a lease that lasts only for the grace period.
	s, _ = lockcore.Step(s, lockcore.Command{Op: lockcore.Acquire, Owner: owner, Holder: holder}, now)
	return s
}

// Announce delivers a notice to this gateway's waiting requests. It calls o.Reserved if set, and o.Released otherwise.
func Announce(o store.Options, project uuid.UUID, n Notice) {
	if o.Reserved == nil {
		o.Released(project, n.Key)
		return
	}
	o.Reserved(project, n.Key, n.Waiter)
}
