package report

import (
	"time"

	"github.com/project-locks/gateway/audit"
)

// tally aggregates the events in one row.
type tally struct {
	requests, status4xx, status5xx, failed, interrupted int64

	first, last time.Time // first and last arrival times
	minutes     counts    // request counts by arrival minute

	// These timings exclude summaries and refusals.
	durations        durations
	overheads, waits histogram

	streams *streamTally // nil if no stream has ended
}

func (t *tally) add(e *audit.Event) {
	if endsStream(e) {
		t.ensureStreams().add(e)
	}
	if isEndEvent(e) {
		return
	}

	at := timeOf(e)
	t.noteArrivals(at, at)

	n := max(1, e.Requests)
	if isInterrupted(e) {
		t.interrupted += n
		return
	}

	t.requests += n
	t.minutes.add(minuteOf(e), n)
	if is4xx(e) {
		t.status4xx += n
	}
	if is5xx(e) {
		t.status5xx += n
	}
	if hasFailed(e) {
		t.failed += n
	}

	if !isSummary(e) && !isRefusal(e) {
		t.addTimes(e)
	}
}

func (t *tally) addTimes(e *audit.Event) {
	t.durations.add(MS(e.DurationMS), e.RequestID)

	if overhead := Overhead(e); overhead != Unknown {
		t.overheads.observe(overhead)
	}
	if e.QueueMS > 0 {
		t.waits.observe(MS(e.QueueMS))
	}
}

func (t *tally) noteArrivals(first, last time.Time) {
	if t.first.IsZero() || first.Before(t.first) {
		t.first = first
	}
	if last.After(t.last) {
		t.last = last
	}
}

func (t *tally) merge(from *tally) {
	t.requests += from.requests
	t.status4xx += from.status4xx
	t.status5xx += from.status5xx
	t.failed += from.failed
	t.interrupted += from.interrupted

	if !from.first.IsZero() {
		t.noteArrivals(from.first, from.last)
	}
	t.minutes.merge(from.minutes)

	t.durations.merge(&from.durations)
	t.overheads.merge(from.overheads.counts)
	t.waits.merge(from.waits.counts)

	if from.streams != nil {
		t.ensureStreams().merge(from.streams)
	}
}

func (t *tally) ensureStreams() *streamTally {
	if t.streams == nil {
		t.streams = &streamTally{}
	}
	return t.streams
}
