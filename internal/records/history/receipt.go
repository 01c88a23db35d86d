package history

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/build"
)

// After each write, a gateway notes how many events it has written, and when it'll write again. If the note later has
// a lower count, the server has lost data. If it's overdue, the gateway has crashed or is cut off, perhaps with events
// waiting. A gateway that stops with everything written removes its note.
const (
	receiptPrefix = "gateway:"
	receiptFormat = "%d %d %d %s" // events; written and due, in Unix microseconds; name of the gateway

	receiptSlack   = 3 * time.Second // until a late note counts as overdue
	maxOverdue     = 100             // notes that are kept
	signOffTimeout = time.Second

	shortestPause = 2 * time.Second
	longestPause  = 5 * time.Minute // some providers charge for each command
)

// IdlePause returns the time until the next Append without entries, given how long ago the last one with entries was.
// It's short at first, because the leases of those requests may need the history's room.
func IdlePause(idle time.Duration) time.Duration { return min(max(idle, shortestPause), longestPause) }

// receipt is this gateway's side of its note.
type receipt struct {
	name      string
	opened    time.Time
	events    atomic.Int64 // that the server has acknowledged, with their note
	signed    bool         // there is a note
	lastEvent time.Time
}

// receiptNote is the note of any gateway.
type receiptNote struct {
	name         string
	events       int64
	written, due time.Time
	gateway      string
}

// parseReceipt returns a note without events, and long overdue, if it's missing or damaged.
func parseReceipt(name, text string) receiptNote {
	n := receiptNote{name: name}
	var written, due int64
	_, _ = fmt.Sscanf(text, receiptFormat, &n.events, &written, &due, &n.gateway)
	n.written = time.UnixMicro(written)
	n.due = time.UnixMicro(due)
	return n
}

// missing returns how many of so many acknowledged events the server has lost.
func (r *receipt) missing(acknowledged int64, notes map[string]string) int64 {
	return max(0, acknowledged-parseReceipt(r.name, notes[r.name]).events)
}

// gap returns a summary of the events that the server has lost, if any, so that all gateways know.
func (r *receipt) gap(notes map[string]string) []*audit.Entry {
	missing := r.missing(r.events.Load(), notes)
	if missing == 0 {
		return nil
	}
	return []*audit.Entry{audit.NewEntry(audit.Event{
		Summary: fmt.Sprintf("the history's server has lost %d events; the audit log has them", missing),
		Dropped: missing, Time: time.Now(), Gateway: build.Instance(),
	})}
}

// signReceipt updates this gateway's note after a write, and removes the notes that no search needs.
func (h *History) signReceipt(ctx context.Context, written int, notes map[string]string) error {
	r := &h.receipt
	now := time.Now()
	if written > 0 {
		r.lastEvent = now
	}
	events := r.events.Load() + int64(written)
	due := now.Add(IdlePause(now.Sub(r.lastEvent)) + receiptSlack)
	text := fmt.Sprintf(receiptFormat, events, now.UnixMicro(), due.UnixMicro(), build.Instance())
	if err := h.storage.SetNote(ctx, r.name, text); err != nil {
		return err
	}
	r.events.Store(events)
	r.signed = true

	for i, n := range h.overdue(notes) {
		if i >= maxOverdue || n.due.Before(now.Add(-max(h.retention.Age, defaultAge))) {
			_ = h.storage.SetNote(ctx, n.name, "") // the events are written; the next write tries again
		}
	}
	return nil
}

// overdue returns the notes of other gateways that should have written again, the latest first.
func (h *History) overdue(notes map[string]string) (overdue []receiptNote) {
	_, exclusive := h.storage.(Exclusive)
	for _, name := range slices.Sorted(maps.Keys(notes)) {
		if !strings.HasPrefix(name, receiptPrefix) || name == h.receipt.name {
			continue
		}
		n := parseReceipt(name, notes[name])
		if exclusive && n.due.After(h.receipt.opened) { // that gateway had ended by then
			n.due = h.receipt.opened
		}
		if !n.due.After(time.Now()) {
			overdue = append(overdue, n)
		}
	}
	slices.SortStableFunc(overdue, func(a, b receiptNote) int { return b.due.Compare(a.due) })
	return overdue
}

// signOff removes this gateway's note if all its events are in the history. If that fails, searches warn needlessly.
func (h *History) signOff() {
	h.writing.Lock()
	defer h.writing.Unlock()
	if !h.receipt.signed || h.failed {
		return
	}
	h.receipt.signed = false
	ctx, cancel := context.WithTimeout(context.Background(), signOffTimeout)
	defer cancel()
	notes, err := h.storage.Notes(ctx)
	if gap := h.receipt.gap(notes); err == nil && gap != nil {
		err = h.write(ctx, gap, notes)
	}
	if err == nil {
		_ = h.storage.SetNote(ctx, h.receipt.name, "")
	}
}
