package jobs

import (
	"time"

	"github.com/google/uuid"
)

// News is an update about a job, derived from a single request. Times are on the store's clock.
type News struct {
	Project uuid.UUID
	Name    string
	At      time.Time
	Overdue time.Duration // how long after a success the job becomes overdue; 0 means don't start watching the job
	Begins  bool          // true if a worker acquired the lock and is probably starting a run

	// These fields describe the run's lease. They are set only if the run is certain to start, which is when the job
	// has no mark (no current record of a success). A worker that finds a mark may skip the run.
	Holder    string
	Owner     string // fingerprint of the lock token
	ExpiresAt time.Time

	// These fields describe a finished run. EndedAt is zero unless the update reports one.
	Worker             string
	StartedAt, EndedAt time.Time
	Failed             bool
	Reason             string // why it failed, in printable ASCII; may be empty

	// ReleasedStart is when the lease that the report released was acquired, or zero if it released none. It's after
	// EndedAt if the worker reacquired the lock to report its result.
	ReleasedStart time.Time

	// Period is how long a success remains valid. If it is computed from the stored mark, it is an overestimate,
	// because it includes the time between the end of the run and its report.
	Period time.Duration
}
