// Package jobs notices when a scheduled job stops succeeding.
//
// A job is watched once a worker has said when it's overdue. It then has one row in a list that all gateways share.
// Each gateway adds what its requests have shown, in the background, and reads the list once a minute. The rows only
// inform: the mark of a job decides whether it runs.
package jobs

import (
	"bytes"
	"cmp"
	"encoding/json"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/records/lists"
	"github.com/project-locks/gateway/middleware"
)

// HeaderIncomplete is a header of /jobs that says what the list lacks.
const HeaderIncomplete = "X-Jobs-Incomplete"

// Row describes a job.
type Row struct {
	Project     uuid.UUID `json:"project_id"`
	Name        string    `json:"name"`
	LastSuccess *Run      `json:"last_success"` // nil if there was none
	LastFailure *Run      `json:"last_failure"` // likewise
	Overdue     bool      `json:"overdue"`
	OverdueAt   time.Time `json:"overdue_at"` // unless it succeeds before
}

// Run is a run that has ended. The times are on the store's clock.
type Run struct {
	Worker    string    `json:"worker"`
	StartedAt time.Time `json:"started_at"`
	EndedAt   time.Time `json:"ended_at"`
}

// Duration returns how long the run took.
func (r Run) Duration() time.Duration { return r.EndedAt.Sub(r.StartedAt) }

// MarshalJSON adds the duration, for scripts.
func (r Run) MarshalJSON() ([]byte, error) {
	type plain Run
	return json.Marshal(struct {
		plain
		Seconds float64 `json:"duration_seconds"`
	}{plain(r), float64(r.Duration().Milliseconds()) / 1000}) // Seconds would give 3.3449999999999998
}

// compareRows puts overdue jobs first.
func compareRows(a, b Row) int {
	switch {
	case a.Overdue && !b.Overdue:
		return -1
	case b.Overdue && !a.Overdue:
		return 1
	}
	return cmp.Or(bytes.Compare(a.Project[:], b.Project[:]), strings.Compare(a.Name, b.Name))
}

// id identifies a job.
type id struct {
	project uuid.UUID
	name    string
}

func (i id) key() lists.Key { return lists.Key{Group: i.project.String(), Name: i.name} }

func idOf(key lists.Key) id {
	project, _ := uuid.Parse(key.Group) // only this package writes the list
	return id{project, key.Name}
}

// record is the stored form of a row, or a part of it that is yet to be added.
type record struct {
	FirstAttempt   time.Time `json:"first_attempt"`
	OverdueSeconds int64     `json:"overdue_seconds"` // 0 in a part that doesn't ask to watch the job
	OverdueSet     time.Time `json:"overdue_set"`     // when a worker last asked for that
	LastSuccess    *Run      `json:"last_success,omitempty"`
	LastFailure    *Run      `json:"last_failure,omitempty"`
}

func recordOf(news middleware.JobNews) record {
	r := record{FirstAttempt: stored(news.At)}
	if news.Overdue > 0 {
		r.OverdueSeconds = int64(news.Overdue / time.Second)
		r.OverdueSet = stored(news.At)
	}
	run := &Run{Worker: news.Worker, StartedAt: stored(news.StartedAt), EndedAt: stored(news.EndedAt)}
	switch {
	case news.EndedAt.IsZero():
	case news.Failed:
		r.LastFailure = run
	default:
		r.LastSuccess = run
	}
	return r
}

func stored(t time.Time) time.Time { return t.UTC().Truncate(time.Millisecond) }

// parse returns the zero record for a row that is missing or damaged. The job's next run writes it again.
func parse(value []byte) (r record) {
	if json.Unmarshal(value, &r) != nil {
		return record{}
	}
	return r
}

func (r record) encode() []byte {
	value, _ := json.Marshal(r) // can't fail: the middleware has checked the times
	return value
}

func (r record) isWatched() bool { return r.OverdueSeconds > 0 }

// with adds another part. Neither their order nor a repetition matters.
func (r record) with(other record) record {
	if r.FirstAttempt.IsZero() || other.FirstAttempt.Before(r.FirstAttempt) {
		r.FirstAttempt = other.FirstAttempt
	}
	if other.OverdueSet.After(r.OverdueSet) {
		r.OverdueSeconds = other.OverdueSeconds
		r.OverdueSet = other.OverdueSet
	}
	r.LastSuccess = later(r.LastSuccess, other.LastSuccess)
	r.LastFailure = later(r.LastFailure, other.LastFailure)
	return r
}

func later(a, b *Run) *Run {
	if a == nil {
		return b
	}
	if b != nil && b.EndedAt.After(a.EndedAt) {
		return b
	}
	return a
}

func (r record) overdueAt() time.Time {
	since := r.FirstAttempt
	if r.LastSuccess != nil {
		since = r.LastSuccess.EndedAt
	}
	return since.Add(time.Duration(r.OverdueSeconds) * time.Second)
}

func (r record) row(job id, now time.Time) Row {
	return Row{
		Project: job.project, Name: job.name, LastSuccess: r.LastSuccess, LastFailure: r.LastFailure,
		Overdue: !now.Before(r.overdueAt()), OverdueAt: r.overdueAt(),
	}
}
