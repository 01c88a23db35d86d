package lockcore

import (
	"cmp"
	_ "embed"
	"time"

	"github.com/google/uuid"
)

// Protocol timing constants.
const (
	Margin      = time.Second         // period before expiry during which the owner can no longer extend
	Grace       = time.Second         // delay between expiry and the lock becoming free
	MinTTL      = 5 * time.Second     // shortest TTL
	MaxTTL      = MaxLifetime         // longest TTL
	MaxLifetime = 90 * 24 * time.Hour // time from acquiring a lease to its deadline

	// TakeoverWindow is how long an expired lease is remembered after its grace
	// period, so that the next owner's verdict can be TakenOver.
	TakeoverWindow = 5 * time.Minute
)

// Script is the Lua version of Step and ByHolder. It defines step() and by_holder().
//
//go:embed lease.lua
var Script string

// Lease is a lock's stored record. The zero value means that there is no record.
type Lease struct {
	Owner        uuid.UUID // lock token: proves ownership, never shown
	FencingToken int64
	ExpiresAt    time.Time // the expiry E, in whole milliseconds
	AcquiredAt   time.Time // start of the lease, in whole milliseconds
	Holder       string    // human-readable label for the owner; may be empty
}

// Deadline returns the latest possible expiry of the lease. No renewal can move it.
func (l Lease) Deadline() time.Time { return l.AcquiredAt.Add(MaxLifetime) }

// FreeAt returns when the lock becomes free if its owner does nothing more.
func (l Lease) FreeAt() time.Time { return l.ExpiresAt.Add(Grace) }

// State is what a command reads and changes.
type State struct {
	Lease            Lease // lease on the command's lock
	LastFencingToken int64 // last fencing token issued to the project
	Leases           int64 // number of active leases in the project; needed only for Acquire
}

// Command is one operation on one key.
type Command struct {
	Op    Op
	Key   string
	Owner uuid.UUID     // the caller's lock token; for Acquire, Renew and Release
	TTL   time.Duration // duration of the lease for Acquire and Renew, MinTTL to MaxTTL

	// Holder is a human-readable label for the owner, in printable ASCII. It applies to Acquire and Renew. If it's
	// empty, the lease keeps its current label.
	Holder string
	// MaxLeases is the project's lease limit, which Acquire enforces. Zero means no limit.
	MaxLeases int64
	// Waiting indicates whether the caller of Acquire is waiting for the lock.
	Waiting Waiting
	// FencingToken, if nonzero, restricts ForceRelease to the lease with this token.
	FencingToken int64
	// After and Limit select a page for List: up to Limit locks whose keys start with Key and are greater than After.
	After string
	Limit int
	// Remote is set on an Acquire that came from another machine or through a proxy. The Step function ignores it, but a
	// store may refuse such an acquire; see store.Refusal.
	Remote bool

	// The fields below are for the built-in stores, which keep wait queues. The Step function ignores them.

	// Slots, if nonzero, is the number of slots N, at most 100. An acquire then takes one of the locks Key.slot-1
	// through Key.slot-N instead of Key itself.
	Slots int
	// Waiter is the lock token's fingerprint, as 16 lowercase hex digits. It's required if Slots or Poll is set.
	// Setting it on a Release also ends any wait that uses the same lock token.
	Waiter string
	// Poll is set if the caller is waiting in the lock's queue.
	Poll Poll
	// CountWaiters makes Read and List report Result.Waiting.
	CountWaiters bool
	// Job is set if the lock belongs to a scheduled job. It can't be combined with Slots.
	Job Job
}

// Waiting indicates whether a caller is waiting for the lock, and whether others are ahead of it.
type Waiting uint8

// The waiting states. First means that the caller is at the front of its gateway's local queue, and Queued means that
// others may be ahead of it. A Queued caller can extend its own lease but can't take a free lock.
const (
	NotWaiting Waiting = iota
	First
	Queued
)

// Result is the outcome of a command.
type Result struct {
	Verdict Verdict

	// These four fields describe the current lease. They are set for the verdicts Granted, TakenOver and Extended. For
	// LockHeld and Observed, they are set unless the lock is free. Otherwise they are zero.
	FencingToken int64
	ExpiresAt    time.Time
	AcquiredAt   time.Time
	Holder       string

	// Leases is the project's lease count after this command. It's set only for Granted, TakenOver and LimitReached,
	// and is zero otherwise.
	Leases int64

	// Waiting is the number of requests waiting for the lock across all gateways, or zero if the lock is free. See
	// Command.CountWaiters.
	Waiting int
}

// Held reports whether the result describes a current lease.
func (r Result) Held() bool { return !r.ExpiresAt.IsZero() }

// AvailableAt returns when the lock becomes free if its owner does nothing more.
func (r Result) AvailableAt() time.Time { return r.ExpiresAt.Add(Grace) }

// phase is the state of a lease at a given time; see the package documentation.
type phase uint8

const (
	free phase = iota
	held
	closing
	grace
)

func (l Lease) phase(now time.Time) phase {
	switch {
	case l == Lease{} || !now.Before(l.FreeAt()) || l.isFutureReservation(now):
		return free
	case !now.Before(l.ExpiresAt):
		return grace
	case !now.Before(l.ExpiresAt.Add(-Margin)):
		return closing
	default:
		return held
	}
}

// Purgeable reports whether the lease's record can be deleted at the given time.
func (l Lease) Purgeable(now time.Time) bool {
	return l == Lease{} || !now.Before(l.FreeAt().Add(TakeoverWindow))
}

// Step applies a command at the given time and returns the new state. It implements the tables in the package documentation.
func Step(s State, c Command, now time.Time) (State, Result) {
	at := s.Lease.phase(now)
	own := s.Lease.Owner == c.Owner

	switch c.Op {
	case Acquire:
		switch {
		case at == free && c.Waiting == Queued:
			return s, Result{Verdict: LockHeld}
		case at == free:
			return grant(s, c, now)
		case !own:
			return s, describe(LockHeld, s.Lease)
		case at == held:
			return extend(s, c, now)
		}
		return s, Result{Verdict: OwnershipLost}
	case Renew:
		if at == held && own {
			return extend(s, c, now)
		}
		return s, Result{Verdict: OwnershipLost}
	case Release:
		if at != free && !own {
			return s, Result{Verdict: OwnershipLost}
		}
		s.Lease = Lease{}
		return s, Result{Verdict: Released}
	case ForceRelease:
		if c.FencingToken != 0 && (at == free || s.Lease.FencingToken != c.FencingToken) {
			return s, Result{Verdict: Changed}
		}
		s.Lease = Lease{}
		return s, Result{Verdict: Released}
	case Read:
		if at == free {
			return s, Result{Verdict: Observed}
		}
		return s, describe(Observed, s.Lease)
	case NoOp, List:
	}
	return s, Result{}
}

// ByHolder reports whether a command with this verdict renewed or released the caller's own lease. The first argument
// is the lease as it was before the command.
func ByHolder(before Lease, c Command, v Verdict, now time.Time) bool {
	return c.Op == Renew && v == Extended ||
		c.Op == Release && v == Released && before.phase(now) != free
}

// grant creates a new lease on a free lock, unless the project has reached its lease limit.
func grant(s State, c Command, now time.Time) (State, Result) {
	if c.MaxLeases > 0 && s.Leases >= c.MaxLeases {
		return s, Result{Verdict: LimitReached, Leases: s.Leases}
	}

	// It's a takeover if another owner's expired lease is still on record.
	verdict := Granted
	if s.Lease.Owner != c.Owner && !s.Lease.Purgeable(now) {
		verdict = TakenOver
	}

	acquired := now.Truncate(time.Millisecond)
	s.LastFencingToken = max(s.LastFencingToken+1, now.UnixMicro())
	s.Lease = Lease{
		Owner:        c.Owner,
		FencingToken: s.LastFencingToken,
		ExpiresAt:    acquired.Add(c.TTL),
		AcquiredAt:   acquired,
		Holder:       c.Holder,
	}

	s.Leases++
	result := describe(verdict, s.Lease)
	result.Leases = s.Leases
	return s, result
}

// extend sets the expiry of the caller's lease to now plus the TTL, but not beyond the lease's deadline.
func extend(s State, c Command, now time.Time) (State, Result) {
	s.Lease.ExpiresAt = now.Truncate(time.Millisecond).Add(c.TTL)
	if deadline := s.Lease.Deadline(); s.Lease.ExpiresAt.After(deadline) {
		s.Lease.ExpiresAt = deadline
	}
	s.Lease.Holder = cmp.Or(c.Holder, s.Lease.Holder)
	return s, describe(Extended, s.Lease)
}

func describe(v Verdict, l Lease) Result {
	return Result{Verdict: v, FencingToken: l.FencingToken, ExpiresAt: l.ExpiresAt, AcquiredAt: l.AcquiredAt, Holder: l.Holder}
}
