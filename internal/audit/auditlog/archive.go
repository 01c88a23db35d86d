package auditlog

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/project-locks/gateway/audit"
)

// Archive stores events for searching. It keeps this gateway's most recent events in memory and writes every event to
// the shared history, if there is one.
type Archive struct {
	recent *recentEntries
	writer *writer // nil without a history
}

// InMemory returns an Archive without a history. It doesn't need to be closed.
func InMemory() *Archive { return &Archive{recent: newRecentEntries(recentEvents, recentBytes)} }

// Shared returns an Archive that writes to history. Closing the Archive closes the history.
func Shared(history audit.History, gateway string, log *slog.Logger) *Archive {
	a := InMemory()
	a.writer = startWriter(history, gateway, log)
	return a
}

// IsShared reports whether the archive includes events from all gateways.
func (a *Archive) IsShared() bool { return a.writer != nil }

// Add adds an entry without blocking. The entry is searchable immediately on this gateway and shortly afterward on the others.
func (a *Archive) Add(e *audit.Entry) {
	a.recent.add(e)
	if a.IsShared() {
		a.writer.add(e)
	}
}

// Recent returns the in-memory entries, oldest first.
func (a *Archive) Recent() []*audit.Entry { return a.recent.snapshot() }

// Find returns the events that match q. If the history can't be read, it returns the in-memory matches along with the error.
func (a *Archive) Find(ctx context.Context, q audit.Query) (audit.Page, error) {
	if !a.IsShared() {
		return q.Select(a.Recent()), nil
	}

	waiting := a.state().waiting // read the queue first to avoid missing events written during the search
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

// notBefore returns the entries at or after the position next. Entries before that position belong on the next page.
func notBefore(next audit.Position, entries []*audit.Entry) []*audit.Entry {
	if next.IsZero() {
		return entries
	}
	return slices.DeleteFunc(slices.Clone(entries), audit.Query{Before: next}.Matches)
}

func unreadable(err error) error { return fmt.Errorf("the audit history can't be read: %w", err) }

// Err returns an error while the history can't be written.
func (a *Archive) Err() error { return a.state().err }

// WasWritten reports whether a write to the history has succeeded. An empty write is made at startup.
func (a *Archive) WasWritten() bool { return a.state().wasWritten }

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

// Close flushes the queued events and closes the history.
func (a *Archive) Close() error { return a.CloseWithin(closeTimeout) }

// CloseWithin is like Close but takes a timeout.
func (a *Archive) CloseWithin(timeout time.Duration) error {
	if !a.IsShared() {
		return nil
	}
	return a.writer.close(timeout)
}
