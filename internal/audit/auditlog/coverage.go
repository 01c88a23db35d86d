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
	// maxGaps is the maximum number of dropped-event summaries that a Coverage adds up.
	maxGaps = 100
	// retrySpan is the longest time between the attempts of one request.
	retrySpan = 10 * time.Minute
)

// Coverage describes how complete an Archive is, so that users can interpret an empty result.
type Coverage struct {
	Shared   bool                      // true if the archive includes events from all gateways
	Reach    map[audit.Class]time.Time // how far back each class goes; see audit.History
	Dropped  int64                     // number of events that are known to be missing
	LastDrop time.Time                 // events may be missing up to this time

	lastGap time.Time                 // time of the latest drop included in Dropped
	removed map[audit.Class]time.Time // for each class, the time up to which events were removed early
	cutoff  time.Time                 // events before this time have aged out; zero if unknown
	expired []audit.Class             // classes that had events older than cutoff
	silent  []history.SilentGateway   // gateways that stopped writing without a clean shutdown
}

// lossReporter is implemented by histories that track losses not reported by any Gap event.
type lossReporter interface {
	Losses(ctx context.Context) (history.Losses, error)
}

// Coverage returns the archive's coverage.
func (a *Archive) Coverage(ctx context.Context) (Coverage, error) {
	if !a.IsShared() {
		return a.coverageInMemory(), nil
	}

	state := a.state()
	// Read the losses before the Gap events that summarize them. In the opposite order, both reads would miss a loss
	// that was turned into a Gap event between them.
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

	// A class whose oldest event is at the retention cutoff also counts as expired, even if nothing has been removed yet.
	c.cutoff = losses.Cutoff
	c.expired = losses.Expired
	for class, since := range stored {
		if since.Sub(losses.Cutoff) < time.Minute {
			c.expired = append(c.expired, class)
		}
	}

	// Count all dropped events, whether or not they've been summarized yet.
	gaps, err := a.Find(ctx, audit.Query{Classes: []audit.Class{audit.Gap}, Limit: maxGaps})
	for _, gap := range gaps.Entries {
		c.Dropped += gap.Dropped
		c.lastGap = gap.Time
	}
	if unreported := state.unreported + losses.Unreported; unreported > 0 {
		c.Dropped += unreported
		c.lastGap = time.Now()
	}

	// A gateway that stopped writing may have lost the events between its last write and the time its next write was due.
	c.LastDrop = c.lastGap
	if len(c.silent) > 0 && c.silent[0].Due.After(c.LastDrop) {
		c.LastDrop = c.silent[0].Due
	}
	return c, err
}

func (a *Archive) coverageInMemory() Coverage {
	return Coverage{Reach: reachOf(a.Recent()), removed: a.recent.removed()}
}

// reachOf returns the time of the oldest entry in each class. entries must be sorted oldest first.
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
	{audit.Routine, "successful forwarded requests"},
}

// onlyMemory ends the coverage text of an unshared history. Reports look for it in a gateway's response.
const onlyMemory = "It's only this gateway's memory, so other gateways may know more."

const inMemory = "The history is only in this gateway's memory; to search all gateways, set GATEWAY_AUDIT_HISTORY=store."

// ExpiredFor returns the time before which events matching q have aged out. It returns the zero time if the query
// starts later or the history never held events that old.
func (c Coverage) ExpiredFor(q audit.Query) time.Time {
	if q.Since.Before(c.cutoff) && slices.ContainsFunc(c.expired, q.MayMatch) {
		return c.cutoff
	}
	return time.Time{}
}

// String describes when the history begins and what it has lost since.
func (c Coverage) String() string {
	reach := "The history is empty."
	if start := c.start(); !start.IsZero() {
		reach = "The history begins at " + formatTime(start, "15:04") + "."
	}

	if !c.Shared {
		return reach + " " + onlyMemory
	}
	return strings.TrimSpace(reach + " " + c.losses(time.Time{}, audit.Query{}))
}

// start returns the time of the oldest event in any class, or the zero time if there is none. A class whose first event
// came later is still complete from this time on, unless some of its events were removed early.
func (c Coverage) start() (start time.Time) {
	for _, kind := range classNames {
		if since, ok := c.Reach[kind.class]; ok && (start.IsZero() || since.Before(start)) {
			start = since
		}
	}
	return start
}

// Incomplete explains why page may be missing events that match q. It returns "" if there are no known losses in the
// page's time range.
func (c Coverage) Incomplete(q audit.Query, page audit.Page) string {
	since := q.Since
	isOwnID := q.RequestID != "" || HasOwnID(page.Entries, q.ID)
	switch {
	case !page.Next.IsZero(): // losses before page.Next are reported with the next page
		since = time.Unix(0, page.Next.UnixNano)
	case isOwnID && since.IsZero() && len(page.Entries) > 0:
		since = page.Entries[0].Time.Add(-retrySpan) // other attempts of the request can't be older
	}
	return c.losses(since, q)
}

// For describes the parts of the coverage that could affect the result of q. If q found a request by its
// X-Volcano-Request-Id, the text says only why other attempts of that request may be missing.
func (c Coverage) For(q audit.Query, page audit.Page) string {
	switch {
	case !HasOwnID(page.Entries, cmp.Or(q.RequestID, q.ID)):
		return c.String()
	case !c.Shared:
		return inMemory
	}
	return c.Incomplete(q, page)
}

// losses returns a sentence for each kind of loss since the given time that could affect q.
func (c Coverage) losses(since time.Time, q audit.Query) string {
	var sentences []string
	if c.Dropped > 0 && c.lastGap.After(since) {
		sentences = append(sentences, c.droppedText())
	}
	if len(c.silent) > 0 && c.silent[0].Due.After(since) {
		sentences = append(sentences, silenceText(c.silent))
	}

	if removed := c.removals(since, q); removed != "" {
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

// removals lists the classes that lost events to early removal since the given time, like "renewals up to 10:04:05 UTC".
func (c Coverage) removals(since time.Time, q audit.Query) string {
	var parts, times []string
	for _, kind := range classNames {
		if last, ok := c.removed[kind.class]; ok && q.MayMatch(kind.class) && last.After(since) {
			parts = append(parts, kind.name+" up to "+timeText(last))
			times = append(times, timeText(last))
		}
	}

	if len(parts) == len(classNames) && slices.Min(times) == slices.Max(times) {
		return "all events up to " + times[0]
	}
	return strings.Join(parts, ", ")
}

func silenceText(silent []history.SilentGateway) string {
	text := fmt.Sprintf("Gateway %s has crashed or can't write to the history, so its events after %s may be missing",
		silent[0].Gateway, timeText(silent[0].LastWrite))
	if len(silent) > 1 {
		text += fmt.Sprintf(", and so may the last events of %d more", len(silent)-1)
	}
	return text + "."
}

func timeText(t time.Time) string { return formatTime(t, time.TimeOnly) }

// formatTime formats t in UTC, omitting the date if it's today.
func formatTime(t time.Time, layout string) string {
	today := time.Now().UTC().Format(time.DateOnly + " ")
	return strings.TrimPrefix(t.UTC().Format(time.DateOnly+" "+layout+" UTC"), today)
}
