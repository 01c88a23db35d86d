package auditlog

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/eventcode"
)

// Limits on the search for flood summaries. The last two apply to each class of events.
const (
	floodSearchSpan   = 24 * time.Hour
	floodSearchEvents = 2000
	floodSearchScan   = 20_000
)

// floodNote starts the result of [Search.LatestFlood]. The Miss type looks for it in a gateway's response.
const floodNote = "A flood may have kept this request out of the history."

// PendingFloods returns the summaries that the history would get if the current period ended now.
func (l *Log) PendingFloods() (summaries []*audit.Entry) {
	skipped := map[Flood]int64{}
	l.floods.mu.Lock()
	for flood, count := range l.floods.counts {
		skipped[flood] = count.requests - count.events
	}
	l.floods.mu.Unlock()

	for flood, requests := range skipped {
		if requests > 0 {
			summaries = append(summaries, l.summary(flood, requests))
		}
	}
	return summaries
}

// LatestFlood describes the latest flood that kept requests out of the history, to explain why an id wasn't found. It
// returns "" if it finds none.
func (s Search) LatestFlood(ctx context.Context) (string, error) {
	var events []*audit.Entry
	if s.PendingFloods != nil {
		events = s.PendingFloods()
	}

	for _, q := range []audit.Query{
		{Classes: []audit.Class{audit.Unchanged}}, // not all of these summaries have a status
		{Classes: []audit.Class{audit.Forwarded}, AnyStatus: []int{4, 5}},
	} {
		q.Since = time.Now().Add(-floodSearchSpan)
		q.Limit = floodSearchEvents
		q.MaxScan = floodSearchScan

		page, err := s.Archive.Find(ctx, q)
		if err != nil {
			return "", err
		}
		events = append(events, page.Entries...)
	}

	summaries := slices.DeleteFunc(events, func(e *audit.Entry) bool { return !summarizesRequests(e) })
	if len(summaries) == 0 {
		return "", nil
	}

	latest := slices.MaxFunc(summaries, func(a, b *audit.Entry) int { return a.Time.Compare(b.Time) })
	return fmt.Sprintf(`%s The latest one was summarized at %s as "%s".`, floodNote, timeText(latest.Time), latest.Summary), nil
}

// summarizesRequests reports whether e stands for whole requests, rather than for the ends of their responses.
func summarizesRequests(e *audit.Entry) bool {
	return e.Requests > 0 && e.EndedBy == "" && e.Code != eventcode.Incomplete
}
