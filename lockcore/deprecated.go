package lockcore

import (
	"fmt"
	"time"
)

// None is the operation that counts a request without touching any lock.
//
// Deprecated: Use [NoOp].
const None = NoOp

// Nothing is the verdict if no command was run.
//
// Deprecated: Use [NoResult].
const Nothing = NoResult

// Memory is how long an expired lease is remembered.
//
// Deprecated: Use [TakeoverWindow].
const Memory = TakeoverWindow

// Outcome is the outcome of a command.
//
// Deprecated: Use [Result].
type Outcome = Result

// Forgotten reports whether the lease's record can be deleted at the given time.
//
// Deprecated: Use [Lease.Purgeable].
func (l Lease) Forgotten(now time.Time) bool { return l.Purgeable(now) }

// Phase is the state of a lease at a given time.
//
// Deprecated: Use [Step] to find out what a lease allows.
type Phase uint8

// The phases; see the package documentation.
//
// Deprecated: Use [Step] to find out what a lease allows.
const (
	Free    = Phase(free)
	Held    = Phase(held)
	Closing = Phase(closing)
	InGrace = Phase(grace)
)

func (p Phase) String() string { return [...]string{"free", "held", "closing", "grace"}[p] }

// Phase returns the state of the lease at the given time.
//
// Deprecated: Use [Step] to find out what a lease allows.
func (l Lease) Phase(now time.Time) Phase { return Phase(l.phase(now)) }

// ParseOp is the inverse of Op.String.
//
// Deprecated: Search [Ops].
func ParseOp(name string) (Op, error) {
	for _, op := range Ops {
		if op.String() == name {
			return op, nil
		}
	}
	return 0, fmt.Errorf("unknown operation %q", name)
}
