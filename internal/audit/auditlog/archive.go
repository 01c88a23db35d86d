package auditlog

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/project-locks/gateway/audit"
)

// Archive keeps events for searching: the latest ones of this gateway in memory, and all in a shared history,
// if there is one.
type Archive struct {
	recent *recentEntries
	writer *writer // nil without a history
}

// InMemory returns an Archive without a history. It needn't be closed.
func InMemory() *Archive { return &Archive{recent: newRecentEntries(recentEvents, recentBytes)} }

// Shared returns an Archive that writes to history. Closing the Archive closes the history.
func Shared(history audit.History, gateway string, log *slog.Logger) *Archive {
	a := InMemory()
	a.writer = startWriter(history, gateway, log)
	return a
}

// IsShared reports whether the archive has the events of all gateways.
func (a *Archive) IsShared() bool { return a.writer != nil }

// Add adds an entry without waiting. This gateway finds it at once, and the others a moment later.
func (a *Archive) Add(e *audit.Entry) {
	a.recent.add(e)
	if a.IsShared() {
		a.writer.add(e)
	}
}

// Recent returns the entries in memory, the oldest first.
func (a *Archive) Recent() []*audit.Entry { return a.recent.snapshot() }

// Find returns the events that match. If the history can't be read, it returns an error, and the events in memory.
func (a *Archive) Find(ctx context.Context, q audit.Query) (audit.Page, error) {
	if !a.IsShared() {
		return q.Select(a.Recent()), nil
	}

	waiting := a.state().waiting // read the queue first, so that events that are written during the search aren't missed
	stored, err := a.writer.history.Find(ctx, q)
	if err != nil {
		return q.Select(slices.Concat(waiting, a.Recent())), unreadable(err)
	}

	// Add this gateway's events that are still queued for the history.
	page := q.Select(slices.Concat(stored.Entries, notBefore(stored.Next, waiting)))
	if page.Next.IsZero() {
		page.Next = stored.Next
	}
	return page, nil
}

// notBefore returns the entries that don't belong on the next, older page, which starts at next.
func notBefore(next audit.Position, entries []*audit.Entry) []*audit.Entry {
	if next.IsZero() {
		return entries
	}
	return slices.DeleteFunc(slices.Clone(entries), audit.Query{Before: next}.Matches)
}

func unreadable(err error) error { return fmt.Errorf("the audit history can't be read: %w", err) }

// Err returns an error while the history can't be written.
func (a *Archive) Err() error { return a.state().err }

// Waiting returns the number of events that aren't in the history yet.
func (a *Archive) Waiting() int { return len(a.state().waiting) }

// Dropped returns the number of this gateway's events that will never be in the history.
func (a *Archive) Dropped() int64 { return a.state().dropped }

func (a *Archive) state() writerState {
	if !a.IsShared() {
		return writerState{}
	}
	return a.writer.snapshot()
}

// Close writes the last events.
func (a *Archive) Close() error { return a.CloseWithin(closeTimeout) }

// CloseWithin is Close with another time limit.
func (a *Archive) CloseWithin(timeout time.Duration) error {
	if !a.IsShared() {
		return nil
	}
	return a.writer.close(timeout)
}
