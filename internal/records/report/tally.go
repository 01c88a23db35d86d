package report

import (
	"math"
	"strings"
	"time"

	"github.com/project-locks/gateway/audit"
)

// tally adds up the events of one row.
type tally struct {
	requests, status4xx, status5xx, failed, brokeOff int64

	first, last time.Time // arrivals
	minutes     counts    // requests by the minute of their arrival

	// Only of the requests whose time counts.
	durations, overheads, waits histogram
	totalMicros                 int64 // whole numbers, so that the sum doesn't depend on the order
	slowest                     MS
	slowestID                   string
}

func (t *tally) add(e *audit.Event) {
	at := timeOf(e)
	t.noteArrivals(at, at)

	n := max(1, e.Requests)
	if brokeOff(e) {
		t.brokeOff += n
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
	t.durations.observe(MS(e.DurationMS))
	t.totalMicros += int64(math.Round(e.DurationMS * 1000))
	t.noteSlow(MS(e.DurationMS), e.RequestID)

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

// noteSlow keeps the slowest request. The id decides a tie, so that the order of events doesn't.
func (t *tally) noteSlow(duration MS, id string) {
	if duration > t.slowest || (duration == t.slowest && id > t.slowestID) {
		t.slowest = duration
		t.slowestID = strings.Clone(id) // otherwise it would keep the whole event
	}
}

func (t *tally) merge(from *tally) {
	t.requests += from.requests
	t.status4xx += from.status4xx
	t.status5xx += from.status5xx
	t.failed += from.failed
	t.brokeOff += from.brokeOff

	if !from.first.IsZero() {
		t.noteArrivals(from.first, from.last)
	}
	t.minutes.merge(from.minutes)

	t.durations.merge(from.durations.counts)
	t.overheads.merge(from.overheads.counts)
	t.waits.merge(from.waits.counts)
	t.totalMicros += from.totalMicros
	t.noteSlow(from.slowest, from.slowestID)
}

// percentile returns a percentile of the n durations. The slowest one is known exactly, so a rare endpoint shows the same
// time as its event.
func (t *tally) percentile(percent, n int64) MS {
	if nearestRank(percent, n) == n {
		return t.slowest
	}
	return min(t.durations.percentile(percent, n), t.slowest)
}
