// Package auditlog records a gateway's audit events, and finds them again. A [Log] writes them as lines, and
// an [Archive] keeps them for searching. Requests wait only in [Log.Begin].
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

// Log writes a line of JSON for each event, through a queue.
type Log struct {
	config Config
	queue  *logqueue.Queue
	floods floods
}

// Config configures a Log.
type Config struct {
	Gateway string             // name of this instance
	Keep    func(*audit.Entry) // called with each event, to keep it for searching
	Logger  *slog.Logger       // nil: the default logger
}

// New returns a Log that writes to out.
func New(out io.Writer, config Config) *Log {
	return &Log{config: config, queue: logqueue.New("audit log", out, config.Logger)}
}

// Destination says where a request is recorded.
type Destination int

// The destinations, from the least to the most.
const (
	Nowhere Destination = iota
	LogOnly
	Everywhere // both the log and the history
)

// Begin writes a request's first line, and waits until the operating system has it. After an error, the line may still
// be written later.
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

// maskedEntry encodes an event. The event of every request passes through here.
func maskedEntry(e *audit.Event) *audit.Entry {
	MaskNames(e)
	return audit.NewEntry(*e)
}

// MaskNames masks the credentials that a client has put into an event's names. Paths and headers are masked earlier,
// because they have to be shortened afterwards.
func MaskNames(e *audit.Event) {
	e.LockKey = mask.Name(e.LockKey)
	e.Holder = mask.Name(e.Holder)
	e.Requester = mask.Name(e.Requester)
	e.Method = mask.Name(e.Method)
}

// AddOverQuota records a lock request that was refused with 429. The audit log gets every such request. The history
// gets only a project's first ones and a summary, so that one project can't push out the events of all others.
func (l *Log) AddOverQuota(e audit.Event, caller Caller) {
	flood := Flood{ProjectID: e.ProjectID, Status: e.Status, OverQuota: true, logged: true}
	l.AddTo(l.Choose(flood, caller, LogOnly), e)
}

// AddAnonymous is like AddOverQuota, but for a request without a credential. No quota limits such requests. It returns
// where the event went.
func (l *Log) AddAnonymous(e audit.Event, caller Caller) Destination {
	flood := Flood{
		Operation: e.Operation, Status: e.Status, BrokeOff: e.Code == eventcode.Incomplete, EndedBy: e.EndedBy,
		logged: true, anonymous: true,
	}

	destination := l.Choose(flood, caller, LogOnly)
	l.AddTo(destination, e)
	return destination
}

// write ignores errors, because the queue counts and logs what it loses.
func (l *Log) write(entry *audit.Entry) {
	if isRoutine(entry) {
		_, _ = l.queue.WriteLater(entry.Line)
		return
	}
	_, _ = l.queue.Write(entry.Line)
}

// isRoutine reports whether an event is a successful forwarded request that doesn't depend on a lock, or the ordinary end
// of a stream. Only such events may wait for more before they're written, because a crash loses what waits.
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

// Close writes the remaining events, until ctx ends.
func (l *Log) Close(ctx context.Context) error {
	l.summarize()
	return l.queue.Close(ctx)
}
