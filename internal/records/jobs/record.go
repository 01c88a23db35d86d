package jobs

import (
	"encoding/json"
	"time"

	"github.com/project-locks/gateway/middleware"
)

// record is the stored form of a row. It's also used for a "part": news about a job that is yet to be merged into its row.
//
// An older gateway drops PeriodSeconds and the reason of a failure when it rewrites the row. The period is then read
// from the mark. If that has expired, the deadline counts from the end of the last success, which is never too early.
// It also drops Start, which a [follower] puts back.
type record struct {
	FirstAttempt   time.Time `json:"first_attempt"`
	OverdueSeconds int64     `json:"overdue_seconds"` // 0 in a part that doesn't ask to watch the job
	OverdueSet     time.Time `json:"overdue_set"`     // last time that a worker set OverdueSeconds
	LastSuccess    *Run      `json:"last_success,omitempty"`
	LastFailure    *Run      `json:"last_failure,omitempty"`
	PeriodSeconds  int64     `json:"period_seconds,omitempty"` // period of the last success; 0 if it isn't known
	Start          runStart  `json:"start,omitzero"`

	lastStart time.Time // start of the latest run that a part knows of; not stored
}

// recordOf turns what a request has shown about a job into a part for its row.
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

// stored returns a time in the form in which rows keep it.
func stored(t time.Time) time.Time { return t.UTC().Truncate(time.Millisecond) }

// parse returns the zero record for a row that is missing or damaged. The job's next run writes it again.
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

// with returns r merged with another part. A repetition changes nothing. Neither does the order of merges, except that
// a dead worker's run isn't recorded as failed once a later run has a result.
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

	// A period that was derived from a mark can be too long. So for the same run, the shorter period is the right one.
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

// learnsFrom reports whether a part has a later success, or knows more about the last one.
func (r record) learnsFrom(part record) bool {
	merged := r.with(part)
	return merged.LastSuccess != r.LastSuccess || merged.PeriodSeconds != r.PeriodSeconds
}

// endsLater reports whether a ends after b. A run that is nil ends before all others.
func endsLater(a, b *Run) bool { return a != nil && (b == nil || a.EndedAt.After(b.EndedAt)) }

// deadline returns the time at which the job becomes overdue, unless it's running then.
func (r record) deadline() time.Time {
	// The default overdue time is three times the period, and the period is half of --every. The default counts from
	// the start of the last success, and any other overdue time from its end. Clients round both numbers up to whole
	// seconds, so the division rounds up too.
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

// status is what is known about a job at one time.
type status struct {
	record
	running   *Attempt // nil if the lock is free, or wasn't read
	suspended bool
}

// row returns how the job is shown at a time. A run that began before the deadline extends the deadline.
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

	// If the row lacks the period, the mark may have it. The period only changes the deadline if it's a third of the
	// overdue time (see deadline), and such a mark expires after that third.
	lacksPeriod := s.LastSuccess != nil && s.PeriodSeconds == 0
	markMayHaveIt := lacksPeriod && now.Sub(s.LastSuccess.EndedAt) < s.overdue()/3
	return mayBeFalseAlarm || markMayHaveIt
}
