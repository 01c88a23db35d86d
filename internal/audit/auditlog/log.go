// Package auditlog records and searches a gateway's audit events. A [Log] writes them as lines, and an [Archive] stores
// them for searching. Recording never makes a request wait, except in [Log.Begin].
package auditlog

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/records/logqueue"
)

// Log queues events and writes each one as a line of JSON.
type Log struct {
	config Config
	queue  *logqueue.Queue
	floods floods
}

// Config configures a Log.
type Config struct {
	Gateway string             // name of this instance
	Keep    func(*audit.Entry) // called to store each event for searching
	Logger  *slog.Logger       // if nil, the default logger is used
}

// New returns a Log that writes to out.
func New(out io.Writer, config Config) *Log {
	l := &Log{config: config, queue: logqueue.New("audit log", out, config.Logger)}
	l.queue.ReportLosses(l.lossLine)
	return l
}

// Destination says where a request is recorded.
type Destination int

// Destinations, from narrowest to widest.
const (
	Nowhere Destination = iota
	LogOnly
	Everywhere // both the log and the history
)

// Begin writes the line that marks the start of a request and blocks until it has been handed to the operating system.
// On error, the line may still be written later.
func (l *Log) Begin(e audit.Event) error { return l.queue.WriteAndWait(maskedEntry(&e).Line) }

// Add records an event in the log and the history.
func (l *Log) Add(e audit.Event) { l.AddTo(Everywhere, e) }

// AddTo records an event at a destination.
func (l *Log) AddTo(destination Destination, e audit.Event) {
	if destination == Nowhere {
		return
	}

	entry := maskedEntry(&e)
	if destination == Everywhere {
		l.config.Keep(entry)
	}
	l.write(entry)
}

// maskedEntry masks and encodes an event. Every request's event passes through it.
func maskedEntry(e *audit.Event) *audit.Entry {
	MaskNames(e)
	return audit.NewEntry(*e)
}

// MaskNames masks any credentials in the event's method and client-supplied names. Paths and headers are masked earlier,
// because that must happen before they're truncated.
func MaskNames(e *audit.Event) {
	e.LockKey = mask.Name(e.LockKey)
	e.Holder = mask.Name(e.Holder)
	e.Requester = mask.Name(e.Requester)
	e.Method = mask.Method(e.Method)
}

// AddOverQuota records a lock request that was refused with 429. The audit log gets every such request. The history
// gets only the first ones from each project plus a summary, so that one project can't evict everyone else's events.
func (l *Log) AddOverQuota(e audit.Event, caller Caller) {
	flood := Flood{ProjectID: e.ProjectID, Status: e.Status, OverQuota: true, logged: true}
	l.AddTo(l.ChooseDestination(flood, caller, LogOnly), e)
}

// AddAnonymous is like AddOverQuota but for requests without a credential, which aren't subject to any quota. It
// returns where the event was recorded.
func (l *Log) AddAnonymous(e audit.Event, caller Caller) Destination {
	flood := Flood{
		Operation: e.Operation, Status: e.Status, Interrupted: e.Code == eventcode.Incomplete, EndedBy: e.EndedBy,
		Duplicate: e.Duplicate, logged: true, anonymous: true,
	}

	destination := l.ChooseDestination(flood, caller, LogOnly)
	l.AddTo(destination, e)
	return destination
}

// write queues the entry's line. The queue counts and reports lost lines itself.
func (l *Log) write(entry *audit.Entry) { l.queue.Add(entry.Line, priorityOf(entry.Class())) }

// priorityOf determines which classes are dropped first. Routine events may also be held back to form a batch, so a
// crash can lose more of them.
func priorityOf(class audit.Class) logqueue.Priority {
	switch class {
	case audit.Routine:
		return logqueue.Low
	case audit.Ownership, audit.Gap:
		return logqueue.High
	case audit.Renewal, audit.Unchanged, audit.Forwarded:
	}
	return logqueue.Normal
}

// lossLine returns the summary that tells the log's readers about missing lines.
func (l *Log) lossLine(loss logqueue.Loss) []byte {
	const format = "%d lines were dropped from this log since %s, because it wasn't written fast enough; %d were for successful forwarded requests"
	return audit.NewEntry(audit.Event{
		Summary: fmt.Sprintf(format, loss.Lines, loss.Since.UTC().Format(time.RFC3339), loss.Low),
		Dropped: loss.Lines, Time: time.Now(), Gateway: l.config.Gateway,
	}).Line
}

// Err returns an error while lines can't be written.
func (l *Log) Err() error {
	if err := l.queue.Err(); err != nil {
		return fmt.Errorf("the audit log can't be written: %w", err)
	}
	return nil
}

// Lost returns the number of lines that were lost.
func (l *Log) Lost() uint64 { return l.queue.Lost() }

// Close flushes the remaining events, giving up when ctx is done.
func (l *Log) Close(ctx context.Context) error {
	l.summarize()
	return l.queue.Close(ctx)
}
