package lockcore

import (
	"cmp"
	_ "embed"
	"time"

	"github.com/google/uuid"
)

// Durations of the protocol.
const (
	Margin      = time.Second         // time before the expiry in which the owner can no longer extend
	Grace       = time.Second         // time after the expiry until the lock is free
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

// Lease is the record of a lock. It is zero if nothing is recorded.
type Lease struct {
	Owner        uuid.UUID // lock token: proves ownership, never shown
	FencingToken int64
	ExpiresAt    time.Time // the expiry E, in whole milliseconds
	AcquiredAt   time.Time // start of the lease, in whole milliseconds
	Holder       string    // tells people who holds the lock; may be empty
}

// Deadline returns the latest possible expiry of the lease. No renewal can move it.
func (l Lease) Deadline() time.Time { return l.AcquiredAt.Add(MaxLifetime) }

// FreeAt returns when the lock becomes free if its owner does nothing more.
func (l Lease) FreeAt() time.Time { return l.ExpiresAt.Add(Grace) }

// State is what a command reads and changes.
type State struct {
	Lease            Lease // record of the command's lock
	LastFencingToken int64 // last fencing token that the project was given
	Leases           int64 // number of the project's leases that haven't ended; only Acquire needs it
}

// Command is one operation on one key.
type Command struct {
	Op    Op
	Key   string
	Owner uuid.UUID     // the caller's lock token; for Acquire, Renew and Release
	TTL   time.Duration // duration of the lease for Acquire and Renew, MinTTL to MaxTTL

	// Holder tells people who holds the lock: printable ASCII, for Acquire and Renew.
	// If it's empty, the lease keeps the one it has.
	Holder string
	// MaxLeases is how many leases the project may have; for Acquire. 0 means no limit.
	MaxLeases int64
	// Waiting says that the caller waits for the lock; for Acquire.
	Waiting Waiting
	// FencingToken makes ForceRelease end only the lease with this token. With 0, it ends any lease.
	FencingToken int64
	// After and Limit select a page for List: up to Limit locks whose keys start with Key and come
	// after After.
	After string
	Limit int

	// Step ignores the fields below. They are for stores that keep lines of waiters; see store.LineKeeper.

	// Slots makes Acquire take one of the locks Key.slot-1 to Key.slot-N, instead of Key. At most 100.
	Slots int
	// Waiter is the fingerprint of the lock token: 16 hexadecimal digits in lower case. Commands with Slots or a Poll
	// need it. If a Release has it, the release also ends any wait with that lock token.
	Waiter string
	// Poll is set if the caller waits in the line.
	Poll Poll
	// CountWaiters makes Read and List report Result.Waiting.
	CountWaiters bool
	// Job is set if the lock belongs to a scheduled job. It can't be combined with Slots.
	Job Job
}

// Waiting says whether a caller waits for the lock, and whether others are in front of it.
type Waiting uint8

// The states of waiting. A Queued caller can extend its own lease, but doesn't get a free lock, because that is kept
// for the caller who is First.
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

	// Leases is the number of the project's leases after this command. It's only counted for the verdicts Granted,
	// TakenOver and LimitReached, and is zero otherwise.
	Leases int64

	// Waiting is the number of requests that wait for a lock that isn't free, at all gateways. See Command.CountWaiters.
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

// Purgeable reports whether the record of the lease can be deleted at now.
func (l Lease) Purgeable(now time.Time) bool {
	return l == Lease{} || !now.Before(l.FreeAt().Add(TakeoverWindow))
}

// Step applies a command at now and returns the new state. It implements the
// tables in the package documentation.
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

// ByHolder reports whether a command with this verdict renewed or released the caller's own
// lease. before is the lease before the command.
func ByHolder(before Lease, c Command, v Verdict, now time.Time) bool {
	return c.Op == Renew && v == Extended ||
		c.Op == Release && v == Released && before.phase(now) != free
}

// grant creates a new lease on a free lock, unless the project has reached its limit of leases.
func grant(s State, c Command, now time.Time) (State, Result) {
	if c.MaxLeases > 0 && s.Leases >= c.MaxLeases {
		return s, Result{Verdict: LimitReached, Leases: s.Leases}
	}

	// It's a takeover if the expired lease of another owner is still remembered.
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
