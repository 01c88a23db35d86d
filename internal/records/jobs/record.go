package jobs

import (
	"encoding/json"
	"time"

	"github.com/project-locks/gateway/middleware"
)

// record is the stored form of a row. It also represents a "part": an update that has yet to be merged into a job's row.
//
// Older gateways drop PeriodSeconds and the failure reason when they rewrite a row. The period is then read from the
// mark. If the mark has expired, the deadline is measured from the end of the last success, so it's never too early.
// They also drop Start, which a [follower] restores.
type record struct {
	FirstAttempt   time.Time `json:"first_attempt"`
	OverdueSeconds int64     `json:"overdue_seconds"` // 0 in an update that doesn't ask for the job to be watched
	OverdueSet     time.Time `json:"overdue_set"`     // when a worker last set OverdueSeconds
	LastSuccess    *Run      `json:"last_success,omitempty"`
	LastFailure    *Run      `json:"last_failure,omitempty"`
	PeriodSeconds  int64     `json:"period_seconds,omitempty"` // period of the last success; 0 if it isn't known
	Start          runStart  `json:"start,omitzero"`

	lastStart time.Time // start of the latest run in an update; not stored
}

// recordOf converts what a request revealed about a job into an update for its row.
func recordOf(news middleware.JobNews) record {
	r := record{FirstAttempt: stored(news.At), lastStart: stored(news.StartedAt)}
	if news.Begins {
		r.lastStart = stored(news.At)
	}
	if !news.ExpiresAt.IsZero() {
		r.Start = runStart{StartedAt: stored(news.At), Worker: news.Holder, Owner: news.Owner, ExpiresAt: stored(news.ExpiresAt)}
	}
	if news.Overdue > 0 {
		r.OverdueSeconds = int64(news.Overdue / time.Second)
		r.OverdueSet = stored(news.At)
	}

	run := &Run{Worker: news.Worker, StartedAt: stored(news.StartedAt), EndedAt: stored(news.EndedAt), Reason: news.Reason}
	switch {
	case news.EndedAt.IsZero(): // no run has ended
	case news.Failed:
		r.LastFailure = run
	default:
		r.LastSuccess = run
		r.PeriodSeconds = int64(news.Period / time.Second)
	}
	return r
}

// stored normalizes t to the zone and precision used in rows.
func stored(t time.Time) time.Time { return t.UTC().Truncate(time.Millisecond) }

// parse decodes a row. It returns the zero record if the row is missing or corrupt, and the job's next run rewrites it.
func parse(value []byte) (r record) {
	if json.Unmarshal(value, &r) != nil {
		return record{}
	}
	return r.reconciled() // an older gateway may have added a result
}

func (r record) encode() []byte {
	value, _ := json.Marshal(r) // can't fail: the middleware has checked the times
	return value
}

func (r record) isWatched() bool { return r.OverdueSeconds > 0 }

// with returns r merged with other. Merging is idempotent and order-independent, except that a dead worker's run isn't
// recorded as failed once a later run has a result.
func (r record) with(other record) record {
	if r.FirstAttempt.IsZero() || other.FirstAttempt.Before(r.FirstAttempt) {
		r.FirstAttempt = other.FirstAttempt
	}
	if other.OverdueSet.After(r.OverdueSet) {
		r.OverdueSeconds = other.OverdueSeconds
		r.OverdueSet = other.OverdueSet
	}
	if other.lastStart.After(r.lastStart) {
		r.lastStart = other.lastStart
	}
	r.LastFailure = laterFailure(r.LastFailure, other.LastFailure)

	// A period derived from a mark can be too long, so prefer the shorter period for the same run.
	isSameSuccess := !endsLater(r.LastSuccess, other.LastSuccess)
	hasBetterPeriod := other.PeriodSeconds > 0 && (r.PeriodSeconds == 0 || other.PeriodSeconds < r.PeriodSeconds)
	switch {
	case endsLater(other.LastSuccess, r.LastSuccess):
		r.LastSuccess = other.LastSuccess
		r.PeriodSeconds = other.PeriodSeconds
	case isSameSuccess && hasBetterPeriod:
		r.PeriodSeconds = other.PeriodSeconds
	}
	return r.withStart(other.Start).reconciled()
}

// learnsFrom reports whether part has a later success than r or a more accurate period for the same one.
func (r record) learnsFrom(part record) bool {
	merged := r.with(part)
	return merged.LastSuccess != r.LastSuccess || merged.PeriodSeconds != r.PeriodSeconds
}

// endsLater reports whether a ends after b. A nil run is treated as the earliest.
func endsLater(a, b *Run) bool { return a != nil && (b == nil || a.EndedAt.After(b.EndedAt)) }

// deadline returns the time at which the job becomes overdue, unless it's running then.
func (r record) deadline() time.Time {
	// The default overdue time is three times the period, and the period is half of --every. The default is measured
	// from the start of the last success, and a custom overdue time from its end. Clients round both numbers up to
	// whole seconds, so the division rounds up too.
	isDefault := (r.OverdueSeconds+2)/3 == r.PeriodSeconds
	switch {
	case r.LastSuccess == nil:
		return r.FirstAttempt.Add(r.overdue())
	case isDefault:
		return r.LastSuccess.StartedAt.Add(r.overdue())
	}
	return r.LastSuccess.EndedAt.Add(r.overdue())
}

// latestDeadline returns the extended deadline of a job whose current run began before the normal deadline.
func (r record) latestDeadline() time.Time { return stored(r.deadline().Add(r.overdue() / 3)) }

func (r record) overdue() time.Duration { return time.Duration(r.OverdueSeconds) * time.Second }

// status is a snapshot of what is known about a job.
type status struct {
	record
	running   *Attempt // nil if the lock is free, or wasn't read
	suspended bool
}

// row returns the job's Row as of now. A run that started before the deadline extends it.
func (s status) row(job id, now time.Time) Row {
	row := Row{
		Project: job.project, Name: job.name, Running: s.running, Suspended: s.suspended,
		LastSuccess: s.LastSuccess, LastFailure: s.LastFailure, OverdueAt: s.deadline(),
	}
	if s.running != nil && s.running.StartedAt.Before(s.deadline()) {
		row.OverdueAt = s.latestDeadline()
	}
	row.Overdue = !s.suspended && !now.Before(row.OverdueAt)
	row.SetState()
	return row
}

// dependsOnLock reports whether the job's lock or its mark could change its state or its deadline.
func (s status) dependsOnLock(now time.Time) bool {
	mayBeFalseAlarm := s.row(id{}, now).State != OK && now.Before(s.latestDeadline())

	// If the row lacks the period, the mark may have it. The period matters only if it's a third of the overdue time
	// (see deadline), in which case the mark also expires after that long.
	lacksPeriod := s.LastSuccess != nil && s.PeriodSeconds == 0
	markMayHaveIt := lacksPeriod && now.Sub(s.LastSuccess.EndedAt) < s.overdue()/3
	return mayBeFalseAlarm || markMayHaveIt
}
