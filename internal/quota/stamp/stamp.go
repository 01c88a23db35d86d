package stamp

import "github.com/google/uuid"

// Stamp is what a gateway tells an app about a request.
type Stamp struct {
	Tally
	Audits   AuditLevel // the forwarded requests that the gateway records
	WantsAck bool       // true if the gateway has yet to learn that the upstream is an app

	origin    origin // zero until the stamp has been issued or accepted
	isSameURL bool
}

// Tally is what a gateway has counted for a request, or will count once it has the response.
type Tally struct {
	Project   uuid.UUID // uuid.Nil for an anonymous request
	IsBilled  bool      // true if the request is recorded as usage
	IsPriced  bool      // true if its credits are recorded too
	IsMetered bool      // true if the response can report a price other than Cost
	Cost      int64     // the route's cost if IsPriced
	Counts    []Count
}

// Count is the state of a limit after the request was admitted.
type Count struct {
	Limit uint32 // identifies the limit's counter within the project
	Used  int64
}

// AuditLevel says which forwarded requests a process records. Each level includes the lower ones.
type AuditLevel uint8

// The levels.
const (
	AuditsNothing AuditLevel = iota
	AuditsErrors
	AuditsAll
)

// origin says who issued a stamp, and when.
type origin struct {
	sender   uint64
	sequence uint64
	time     int64
}

// Request is what a stamp is issued for.
type Request struct {
	ID     string
	Method string
	Target []byte // the path and query
}

// IsEmpty reports whether nothing was counted.
func (t *Tally) IsEmpty() bool { return t.Project == uuid.Nil && len(t.Counts) == 0 }

// Used returns the count of a limit, if the tally has one.
func (t *Tally) Used(limit uint32) (used int64, isCounted bool) {
	for _, count := range t.Counts {
		if count.Limit == limit {
			return count.Used, true
		}
	}
	return 0, false
}

// FixedCost returns the gateway's price if it doesn't depend on what the response reports, and otherwise 0.
func (t *Tally) FixedCost() int64 {
	if t.IsMetered {
		return 0
	}
	return t.Cost
}

// IsSigned reports whether the stamp has been issued or accepted.
func (s *Stamp) IsSigned() bool { return s.origin != origin{} }

// PaysFor reports whether the gateway's price replaces an app's price of the given credits. If the URL has changed, the
// stamp may have been taken from a cheaper request, so it pays only up to its own cost.
func (s *Stamp) PaysFor(credits int64) bool { return s.IsPriced && (s.isSameURL || credits <= s.Cost) }

// PaysForAnyPrice reports whether PaysFor is true regardless of the credits.
func (s *Stamp) PaysForAnyPrice() bool { return s.IsPriced && s.isSameURL }
