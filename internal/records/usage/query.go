package usage

import (
	"time"

	"github.com/google/uuid"
)

// Grouping says what the rows of an Answer stand for.
type Grouping string

// The groupings. Each has rows for each project.
const (
	ByProject Grouping = "project" // the busiest first
	ByDay     Grouping = "day"     // the earliest first
	ByHour    Grouping = "hour"    // the earliest first
	ByCaller  Grouping = "caller"  // the TopCallers, the busiest first, and then the others
)

// Query asks for usage. Its times are widened to whole hours or days.
type Query struct {
	Since   time.Time // zero: the start of this month; for hours and callers, 24 hours ago
	Until   time.Time // excluded; zero: now
	Project uuid.UUID // Nil: all
	By      Grouping  // empty: ByProject
	Total   bool      // add up all projects, without Hits; only ByDay and ByHour
}

// Answer is the result of a Query.
type Answer struct {
	Rows         []Row // a time without requests has none
	Since, Until time.Time
	Lacks        []string // sentences that say what is missing
}

// Row is an element of an Answer.
type Row struct {
	Project  uuid.UUID
	Time     time.Time // start of the day or hour
	Caller   Caller
	Estimate bool // the caller may have sent more, which then is in the row of the others
	Counts
	Hits Hits // not for callers
}
