// Package auditlog records and searches a gateway's audit events. A [Log] writes them as lines, and an [Archive] stores
// them for searching. Recording never makes a request wait, except in [Log.Begin].
package auditlog

import (
	"context"
	"fmt"
	"io"
	"log/slog"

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
	return &Log{config: config, queue: logqueue.New("audit log", out, config.Logger)}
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

// MaskNames masks any credentials in the event's client-supplied names. Paths and headers are masked earlier, because
// that must happen before they're truncated.
func MaskNames(e *audit.Event) {
	e.LockKey = mask.Name(e.LockKey)
	e.Holder = mask.Name(e.Holder)
	e.Requester = mask.Name(e.Requester)
	e.Method = mask.Name(e.Method)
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
		logged: true, anonymous: true,
	}

	destination := l.ChooseDestination(flood, caller, LogOnly)
	l.AddTo(destination, e)
	return destination
}

// write queues the entry's line. It ignores errors because the queue counts and logs lost lines itself.
func (l *Log) write(entry *audit.Entry) {
	if isRoutine(entry) {
		_, _ = l.queue.WriteLater(entry.Line)
		return
	}
	_, _ = l.queue.Write(entry.Line)
}

// isRoutine reports whether e may be buffered and written in a later batch. Buffered events are lost in a crash, so
// only two kinds qualify: a successful forwarded request that doesn't depend on a lock, and the normal end of a stream.
func isRoutine(e *audit.Entry) bool {
	isOrdinaryEnd := e.Operation == audit.Stream && !eventcode.IsByGateway(e.EndedBy)
	return (e.Operation == audit.Forward || isOrdinaryEnd) && e.OK() && e.LockKey == "" && e.Summary == ""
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
