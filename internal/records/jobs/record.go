package jobs

import (
	"encoding/json"
	"time"
)

// record is the stored form of a row. It also represents a "part": an update that has yet to be merged into a job's row.
//
// A stored row may lack Start and PeriodSeconds. The period is then recovered from the job's success mark. If the mark
// has expired, the deadline is measured from the end of the last successful run rather than its start. That can make
// the deadline late, but never early.
type record struct {
	FirstAttempt   time.Time `json:"first_attempt"`
	OverdueSeconds int64     `json:"overdue_seconds"` // 0 in an update that doesn't ask for the job to be watched
	OverdueSet     time.Time `json:"overdue_set"`     // when a worker last set OverdueSeconds
	LastSuccess    *Run      `json:"last_success,omitempty"`
	LastFailure    *Run      `json:"last_failure,omitempty"`
	PeriodSeconds  int64     `json:"period_seconds,omitempty"` // period of the last success; 0 if it isn't known
	Start          runStart  `json:"start,omitzero"`

	lastStart   time.Time // start of the latest run in an update; not stored
	firstResult time.Time // start of the earliest run whose result is in an update; not stored
}

// recordOf converts the job information from a request into an update for the job's row.
func recordOf(news News) record {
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

	if news.EndedAt.IsZero() { // no run has ended
		return r
	}

	run := &Run{Worker: news.Worker, StartedAt: stored(news.StartedAt), EndedAt: stored(news.EndedAt), Reason: news.Reason}
	r.firstResult = run.StartedAt
	if !news.ReleasedStart.IsZero() { // a lease that was acquired only for this report must not await its own result
		r.Start = runStart{StartedAt: stored(news.ReleasedStart)}
	}
	if news.Failed {
		r.LastFailure = run
	} else {
		r.LastSuccess = run
		r.PeriodSeconds = int64(news.Period / time.Second)
	}
	return r
}

// stored normalizes t to the zone and precision used in rows.
func stored(t time.Time) time.Time { return t.UTC().Truncate(time.Millisecond) }

// parse decodes a row. If the row is missing or corrupt, it returns the zero record. The job's next run then writes a fresh row.
func parse(value []byte) (r record) {
	if json.Unmarshal(value, &r) != nil {
		return record{}
	}
	return r.reconciled() // a stored row may have a result next to the presumed failure of the same run
}

func (r record) encode() []byte {
	value, _ := json.Marshal(r) // can't fail: the lock endpoints have checked the times
	return value
}

func (r record) isWatched() bool { return r.OverdueSeconds > 0 }

// with returns r merged with other. Merging is idempotent. The order of merges matters in only one case: a run whose
// worker died isn't recorded as failed if its start is merged after a later run's result.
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

	r = r.withResultOf(other.firstResult)
	r.LastFailure = laterFailure(r.LastFailure, other.LastFailure)
	r = r.reconciled() // r's success may disprove other's presumed failure, and is about to be replaced

	// If both records have a period for the same run, keep the shorter one. The longer one may have been derived from
	// the success mark, which can overestimate it.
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

// learnsFrom reports whether the update tells r something new: either a later successful run, or a more accurate period
// for the same run.
func (r record) learnsFrom(part record) bool {
	merged := r.with(part)
	return merged.LastSuccess != r.LastSuccess || merged.PeriodSeconds != r.PeriodSeconds
}

// endsLater reports whether a ends after b. A nil run is treated as the earliest.
func endsLater(a, b *Run) bool { return a != nil && (b == nil || a.EndedAt.After(b.EndedAt)) }

// deadline returns the time at which the job becomes overdue. A run in progress can extend it; see latestDeadline.
func (r record) deadline() time.Time {
	// The default overdue time is measured from the start of the last successful run, but a custom one is measured from
	// its end. The row doesn't say which kind it has, so recognize the default by its value: three times the period,
	// where the period is half of --every. The division rounds up because clients round both numbers up to whole
	// seconds.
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

// row returns the job's Row at the given time. If the current run started before the deadline, the deadline is extended.
func (s status) row(job id, now time.Time) Row {
	if s.running == nil && s.Start.isOpen() { // the job isn't ok while its result is awaited
		s.running = &Attempt{Worker: s.Start.Worker, StartedAt: s.Start.StartedAt}
	}

	row := Row{
		Project: job.project, Name: job.name, Running: s.running, Suspended: s.suspended,
		LastSuccess: s.LastSuccess, LastFailure: s.LastFailure, OverdueAt: s.deadline(),
	}
	if s.running != nil && s.running.StartedAt.Before(s.deadline()) {
		row.OverdueAt = s.latestDeadline()
	}
	row.Overdue = !s.suspended && !now.Before(row.OverdueAt)
	row.setState()
	return row
}

// dependsOnLock reports whether reading the job's lock and success mark could change the job's state or deadline.
func (s status) dependsOnLock(now time.Time) bool {
	state := s.row(id{}, now).State
	mayBeFalseAlarm := (state == Overdue || state == Failed) && now.Before(s.latestDeadline())

	// If the row lacks the period, it may be possible to get it from the success mark. The period affects the deadline
	// only if it's a third of the overdue time; see the deadline method. A mark lasts for one period, so there is no
	// point in reading it once a third of the overdue time has passed.
	lacksPeriod := s.LastSuccess != nil && s.PeriodSeconds == 0
	markMayHaveIt := lacksPeriod && now.Sub(s.LastSuccess.EndedAt) < s.overdue()/3
	return mayBeFalseAlarm || markMayHaveIt
}
