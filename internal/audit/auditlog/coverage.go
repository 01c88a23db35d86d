package auditlog

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
)

const (
	// maxGaps is how many summaries of dropped events a Coverage adds up.
	maxGaps = 100
	// retrySpan is the longest time between the attempts of one request.
	retrySpan = 10 * time.Minute
)

// Coverage says which events an Archive can have, so that people know what an empty result means.
type Coverage struct {
	Shared   bool                      // true if the archive has the events of all gateways
	Reach    map[audit.Class]time.Time // how far back each class of events reaches; see audit.History
	Dropped  int64                     // number of events that are known to be missing
	LastDrop time.Time                 // events may be missing up to this time

	lastGap time.Time                 // time of the latest drop that Dropped counts
	removed map[audit.Class]time.Time // for each class, the time up to which events were removed early
	cutoff  time.Time                 // the time before which events are too old; zero if that is unknown
	expired []audit.Class             // the classes that have had older events
	silent  []history.Silence         // gateways that have stopped writing without closing
}

// lossReporter is a history that knows of losses that no summary event of class Gap reports.
type lossReporter interface {
	Losses(ctx context.Context) (history.Losses, error)
}

// Coverage returns the archive's coverage.
func (a *Archive) Coverage(ctx context.Context) (Coverage, error) {
	if !a.IsShared() {
		return a.coverageInMemory(), nil
	}

	state := a.state()
	// Read the losses before the summaries, so that a loss that gets its summary in between isn't missed.
	var losses history.Losses
	if keeper, ok := a.writer.history.(lossReporter); ok {
		var err error
		if losses, err = keeper.Losses(ctx); err != nil {
			return Coverage{}, unreadable(err)
		}
	}

	stored, err := a.writer.history.Reach(ctx)
	if err != nil {
		return Coverage{}, unreadable(err)
	}

	c := Coverage{Shared: true, Reach: reachOf(state.waiting), removed: losses.Removed, silent: losses.Silent}
	maps.Copy(c.Reach, stored)

	// A class whose oldest events are too old, but not removed yet, reaches back to the cutoff.
	c.cutoff = losses.Cutoff
	c.expired = losses.Expired
	for class, since := range stored {
		if since.Sub(losses.Cutoff) < time.Minute {
			c.expired = append(c.expired, class)
		}
	}

	// Count the dropped events: those that a summary reports, and those that have no summary yet.
	gaps, err := a.Find(ctx, audit.Query{Classes: []audit.Class{audit.Gap}, Limit: maxGaps})
	for _, gap := range gaps.Entries {
		c.Dropped += gap.Dropped
		c.lastGap = gap.Time
	}
	if unreported := state.unreported + losses.Unreported; unreported > 0 {
		c.Dropped += unreported
		c.lastGap = time.Now()
	}

	// A silent gateway may have lost events too, up to the time when its next write was due.
	c.LastDrop = c.lastGap
	if len(c.silent) > 0 && c.silent[0].Due.After(c.LastDrop) {
		c.LastDrop = c.silent[0].Due
	}
	return c, err
}

func (a *Archive) coverageInMemory() Coverage {
	c := Coverage{Reach: reachOf(a.Recent()), removed: map[audit.Class]time.Time{}}
	if last := a.recent.lastDropped(); !last.IsZero() {
		for _, kind := range classNames {
			c.removed[kind.class] = last
		}
	}
	return c
}

// reachOf returns the time of the oldest entry of each class. The entries are sorted, the oldest first.
func reachOf(entries []*audit.Entry) map[audit.Class]time.Time {
	reach := map[audit.Class]time.Time{}
	for _, e := range slices.Backward(entries) {
		reach[e.Class()] = e.End()
	}
	return reach
}

var classNames = []struct {
	class audit.Class
	name  string
}{
	{audit.Ownership, "changes of ownership"}, {audit.Renewal, "renewals"},
	{audit.Unchanged, "other lock requests"}, {audit.Forwarded, "forwarded requests"},
}

// onlyMemory tells a report that the history isn't shared, also in the response of 0.9.0. So don't reword it.
const onlyMemory = "It's only this gateway's memory, so other gateways may know more."

const inMemory = "The history is only in this gateway's memory; to search all gateways, set GATEWAY_AUDIT_HISTORY=store."

// noLosses ends the coverage from a gateway of 0.16.0 or before, if that knows of no loss.
const noLosses = "No gateway has reported dropped events."

// ExpiredFor returns the time before which a query's events were removed for their age. It returns the zero time if the
// query starts later, or if the history never had such old events.
func (c Coverage) ExpiredFor(q audit.Query) time.Time {
	isWanted := func(class audit.Class) bool { return len(q.Classes) == 0 || slices.Contains(q.Classes, class) }
	if q.Since.Before(c.cutoff) && slices.ContainsFunc(c.expired, isWanted) {
		return c.cutoff
	}
	return time.Time{}
}

// String says when the history begins, and what it has lost since.
func (c Coverage) String() string {
	reach := "The history is empty."
	if start := c.start(); !start.IsZero() {
		reach = "The history begins at " + formatTime(start, "15:04") + "."
	}

	if !c.Shared {
		return reach + " " + onlyMemory
	}
	return strings.TrimSpace(reach + " " + c.losses(time.Time{}, nil))
}

// start returns the time of the oldest event, or the zero time. It holds for every class that hasn't had events removed
// early: if the first event of such a class is later, there were none before it.
func (c Coverage) start() (start time.Time) {
	for _, kind := range classNames {
		if since, ok := c.Reach[kind.class]; ok && (start.IsZero() || since.Before(start)) {
			start = since
		}
	}
	return start
}

// Incomplete says why a page may lack events that match its query. It returns "" if no loss is known in the period
// that the page covers.
func (c Coverage) Incomplete(q audit.Query, page audit.Page) string {
	since := q.Since
	isOwnID := q.RequestID != "" || HasOwnID(page.Entries, q.ID)
	switch {
	case !page.Next.IsZero(): // the time before Next belongs to the next page
		since = time.Unix(0, page.Next.UnixNano)
	case isOwnID && since.IsZero() && len(page.Entries) > 0:
		since = page.Entries[0].Time.Add(-retrySpan) // other attempts of the request can't be older
	}
	return c.losses(since, q.Classes)
}

// For returns as much of the coverage as could change the answer to a query. Once a request is found by its own id, that
// is only why some of its attempts may be missing.
func (c Coverage) For(q audit.Query, page audit.Page) string {
	switch {
	case !HasOwnID(page.Entries, cmp.Or(q.RequestID, q.ID)):
		return c.String()
	case !c.Shared:
		return inMemory
	}
	return c.Incomplete(q, page)
}

// losses returns a sentence for each kind of loss after since. If classes is empty, all classes count.
func (c Coverage) losses(since time.Time, classes []audit.Class) string {
	var sentences []string
	if c.Dropped > 0 && c.lastGap.After(since) {
		sentences = append(sentences, c.droppedText())
	}
	if len(c.silent) > 0 && c.silent[0].Due.After(since) {
		sentences = append(sentences, silenceText(c.silent))
	}

	if removed := c.removals(since, classes); removed != "" {
		sentences = append(sentences, "To stay within its size or age limit, the history has deleted "+removed+".")
	}
	return strings.Join(sentences, " ")
}

func (c Coverage) droppedText() string {
	if c.Dropped == 1 {
		return fmt.Sprintf("At least 1 event was dropped before %s; the audit log has it.", timeText(c.lastGap))
	}
	return fmt.Sprintf("At least %d events were dropped before %s; the audit log has them.", c.Dropped, timeText(c.lastGap))
}

// removals lists the classes that had events after since removed early, like "renewals up to 10:04:05 UTC".
func (c Coverage) removals(since time.Time, classes []audit.Class) string {
	var parts, times []string
	for _, kind := range classNames {
		wanted := len(classes) == 0 || slices.Contains(classes, kind.class)
		if last, ok := c.removed[kind.class]; ok && wanted && last.After(since) {
			parts = append(parts, kind.name+" up to "+timeText(last))
			times = append(times, timeText(last))
		}
	}

	if len(parts) == len(classNames) && slices.Min(times) == slices.Max(times) {
		return "all events up to " + times[0]
	}
	return strings.Join(parts, ", ")
}

func silenceText(silent []history.Silence) string {
	text := fmt.Sprintf("Gateway %s has crashed or can't write to the history, so its events after %s may be missing",
		silent[0].Gateway, timeText(silent[0].LastWrite))
	if len(silent) > 1 {
		text += fmt.Sprintf(", and so may the last events of %d more", len(silent)-1)
	}
	return text + "."
}

func timeText(t time.Time) string { return formatTime(t, time.TimeOnly) }

// formatTime formats a time of day in UTC, with its date unless that is today.
func formatTime(t time.Time, layout string) string {
	today := time.Now().UTC().Format(time.DateOnly + " ")
	return strings.TrimPrefix(t.UTC().Format(time.DateOnly+" "+layout+" UTC"), today)
}
