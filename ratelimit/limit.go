package ratelimit

import (
	"time"

	"github.com/google/uuid"
)

// Limit allows a number of forwarded requests in each window of a period. Its count is identified by the project and all
// fields but Max, so a changed number keeps the count.
type Limit struct {
	Scope  Scope
	ID     uuid.UUID     // hash of the route or group that it limits; zero for all routes
	Period time.Duration // whole seconds that divide a day
	Max    int64         // most requests per window; at least 1
}

// Scope says whose requests a Limit counts together.
type Scope uint8

// The scopes.
const (
	Shared    Scope = iota // all callers of the project share one count, which a store always keeps
	PerCaller              // each caller has a count, as long as the store has space for it

	// AsCaller is one count that is stored as the minute of a caller with the limit's ID. That is where gateways of 0.11.0
	// count a route's minute.
	AsCaller
)

// CountID returns the name of a caller's count, among those with the same project, scope and period.
func (l Limit) CountID(caller uuid.UUID) uuid.UUID {
	id := l.ID
	if l.Scope == PerCaller {
		for i := range id {
			id[i] ^= caller[i] // both are hashes, so the result is as good as a hash of both
		}
	}
	return id
}

// End returns the end of the window that contains now. The first window of a day starts at midnight in UTC.
func (l Limit) End(now time.Time) time.Time { return now.Truncate(l.Period).Add(l.Period) }

// MaxCallers returns how many counts of callers a store keeps for one project, in all limits with this period.
func (l Limit) MaxCallers() int64 {
	if l.Period > time.Hour {
		return MaxDayCallers
	}
	return MaxCallers
}

func (l Limit) hasValidPeriod() bool {
	if l.Scope == AsCaller {
		return l.Period == Length
	}
	return l.Period > 0 && l.Period%time.Second == 0 && DayLength%l.Period == 0
}
