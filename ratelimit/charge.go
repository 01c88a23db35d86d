package ratelimit

import (
	"time"

	"github.com/google/uuid"
)

// Counter selects what is counted. Each counter has its own windows.
type Counter uint8

// The counters of a project.
const (
	Locks    Counter = iota // requests to lock endpoints
	Requests                // forwarded requests
)

// Unlimited is the limit that admits a request without counting it.
const Unlimited = 0

// Charge is one request to be counted.
type Charge struct {
	Project uuid.UUID
	Counter Counter
	Limit   int64 // most requests per window, or Unlimited
	Reserve int64 // further requests per window for holders; see Take

	// Only the counter Requests has limits per caller; see TakeCaller.
	Caller         uuid.UUID // hash of the sender's user id or address
	CallerLimit    int64     // the caller's requests per window, or Unlimited
	CallerDayLimit int64     // the caller's requests per UTC day, or Unlimited

	// A busy gateway has the store count a block of forwarded requests ahead, and then admits those requests from
	// memory. It returns the unused rest with a charge whose Limit is Unlimited. A store may ignore these fields; it
	// then decides every request itself.
	Ahead     int64     // further requests to count if this one is admitted; see LargestBlock
	Unused    int64     // requests that were counted ahead but not used, and are to be subtracted
	CountedIn time.Time // start of the window in which the Unused requests were counted

	// Only the counter Requests has these, and never together with a block.
	Limits Limits  // further limits, for any period; see store.LimitKeeper
	Totals *Totals // the request's share of daily and monthly quotas, or nil; leave it out of a cache's key
}

// HasWindows reports whether any rate limit applies to the charge.
func (c Charge) HasWindows() bool {
	return c.Limit != Unlimited || c.LimitsCaller() || c.Limits.Len() > 0
}

// IsPlain reports whether the project's minute is all that applies to the charge. Only such a charge can have a block, or
// come with a lock command.
func (c Charge) IsPlain() bool {
	return !c.LimitsCaller() && c.Limits.Len() == 0 && c.Totals == nil
}

// LimitsCaller reports whether the charge has a limit per caller, for the minute or the day.
func (c Charge) LimitsCaller() bool {
	return c.CallerLimit != Unlimited || c.CallerDayLimit != Unlimited
}

// Peek returns a charge that only reads a counter. The count is in Result.Used.
func Peek(project uuid.UUID, counter Counter) Charge {
	return Charge{Project: project, Counter: counter, Limit: Unlimited}
}

// Repeat returns the charge for another attempt of a request that is already counted.
func (c Charge) Repeat() Charge { return Peek(c.Project, c.Counter) }

// Exempt returns the charge for an operator's request, which an exhausted quota must not block.
func (c Charge) Exempt() Charge { return Peek(c.Project, c.Counter) }

// Key identifies a Window: one counter of one project.
type Key struct {
	Project uuid.UUID
	Counter Counter
}

// Key returns the key of the window that the request is counted in.
func (c Charge) Key() Key { return Key{c.Project, c.Counter} }
