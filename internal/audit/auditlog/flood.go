package auditlog

import (
	"fmt"
	"sync"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/eventcode"
)

const (
	floodEvents = 50 // number of events that each Flood gets in a period
	floodPeriod = 10 * time.Second
	maxFloods   = 1000 // number of floods that are counted; further ones are counted without their project

	// Beyond floodEvents, each caller still gets its first events, so that a busy one doesn't hide the others.
	callerEvents    = 3
	maxCallers      = 100  // number of callers that are counted in each Flood
	maxCallerEvents = 2000 // number of such extra events for all floods in a period

	// A customer who is over its quota asks support about its request ids, so such a flood gets more events. The
	// refusals of a known key get as many lines, but only in the log, so that a leaked key can't flush the history.
	quotaEvents    = 1000
	maxQuotaEvents = 5000 // number of such extra events for all floods in a period, and separately of such extra lines
)

// Flood is a group of requests that no quota limits. Only the first ones in a period get an event, and a
// summary counts the rest. Otherwise anyone could fill the disk.
//
// The zero Flood stands for the lock requests of callers without permission to use locks.
type Flood struct {
	Operation string
	ProjectID string
	Status    int
	OverQuota bool // a quota has refused the requests, and their credential isn't one that every visitor has
	KnownKey  bool // the gateway has refused the requests, and knows whose credential they have
	BrokeOff  bool // these aren't further requests, but responses that broke off

	EndedBy string // the side that has ended the streams; empty unless these are end events

	logged    bool // the audit log gets every request; only the history is limited
	anonymous bool // the requests have no credential
}

// Caller identifies a sender within a flood.
type Caller struct {
	UserID, KeyID, Address string
}

// floods are the counts of the current period.
type floods struct {
	mu           sync.Mutex
	counts       map[Flood]*floodCount // nil between periods
	callerEvents int                   // number of extra events that were granted to callers
	quotaEvents  int                   // number of extra events that were granted to floods over a quota
	keyLines     int                   // number of extra lines that were granted to floods of known keys
}

type floodCount struct {
	requests int64
	lines    int64          // number of requests that are in the log
	events   int64          // number of those that are in the history too
	callers  map[Caller]int // number of events of each caller
}

// Choose counts a request, and returns where it gets an event of its own. Elsewhere, a summary counts it. least is
// Nowhere, or LogOnly for a request that needs a line even in a flood.
func (l *Log) Choose(flood Flood, caller Caller, least Destination) Destination {
	f := &l.floods
	f.mu.Lock()
	defer f.mu.Unlock()

	if f.counts == nil { // the first request starts a period
		f.counts = map[Flood]*floodCount{}
		f.callerEvents = 0
		f.quotaEvents = 0
		f.keyLines = 0
		time.AfterFunc(floodPeriod, l.summarize)
	}

	count := f.countOf(flood)
	count.requests++
	switch {
	case f.grantEvent(flood, count, caller):
		count.lines++
		return Everywhere
	case least == LogOnly:
	case flood.KnownKey && count.lines < quotaEvents && f.keyLines < maxQuotaEvents:
		f.keyLines++
	default:
		return Nowhere
	}

	count.lines++
	return LogOnly
}

// grantEvent reports whether a request of a flood gets an event in the history, and counts that event.
func (f *floods) grantEvent(flood Flood, count *floodCount, caller Caller) bool {
	switch {
	case count.events < floodEvents:
	case flood.OverQuota && count.events < quotaEvents && f.quotaEvents < maxQuotaEvents:
		f.quotaEvents++
	case f.callerEvents < maxCallerEvents && count.allowsExtra(caller):
		f.callerEvents++
	default:
		return false
	}

	count.events++
	count.callers[caller]++
	return true
}

// countOf returns the counts of a flood, and creates them if necessary. Beyond maxFloods, a new flood is counted
// without its project.
func (f *floods) countOf(flood Flood) *floodCount {
	if len(f.counts) >= maxFloods && f.counts[flood] == nil {
		flood.ProjectID = ""
	}
	if f.counts[flood] == nil {
		f.counts[flood] = &floodCount{callers: map[Caller]int{}}
	}
	return f.counts[flood]
}

// allowsExtra reports whether a caller has had fewer than callerEvents events. A new caller is refused if too many
// callers are counted already.
func (c *floodCount) allowsExtra(caller Caller) bool {
	if events, known := c.callers[caller]; known {
		return events < callerEvents
	}
	return len(c.callers) < maxCallers
}

// summarize ends a period. The log and the history each get a summary of the requests that they lack, so that both add
// up to the same.
func (l *Log) summarize() {
	l.floods.mu.Lock()
	counts := l.floods.counts
	l.floods.counts = nil
	l.floods.mu.Unlock()

	for flood, count := range counts {
		if more := count.requests - count.events; more > 0 {
			l.config.Keep(l.summary(flood, more))
		}
		if more := count.requests - count.lines; more > 0 {
			l.write(l.summary(flood, more))
		}
	}
}

func (l *Log) summary(flood Flood, requests int64) *audit.Entry {
	summary := audit.Event{
		Summary:  fmt.Sprintf("%d more %s in the last %d s", requests, flood.describe(), floodPeriod/time.Second),
		Requests: requests, Time: time.Now(), Gateway: l.config.Gateway,
		ProjectID: flood.ProjectID, Operation: flood.Operation, Status: flood.Status, EndedBy: flood.EndedBy,
	}

	if flood.BrokeOff {
		summary.Code = eventcode.Incomplete
	}
	if flood.logged {
		summary.Summary += eventcode.OnlyInTheLog
	}
	return audit.NewEntry(summary)
}

func (f Flood) describe() string {
	switch {
	case f == Flood{}:
		return "requests without permission to use locks"
	case f.BrokeOff:
		return fmt.Sprintf("responses with status %d broke off", f.Status)
	case f.EndedBy != "":
		return "streams were ended by " + eventcode.Ender(f.EndedBy)
	case f.anonymous:
		return fmt.Sprintf("requests without a credential and with status %d", f.Status)
	case f.Operation == "":
		return fmt.Sprintf("lock requests with status %d", f.Status)
	}
	return fmt.Sprintf("requests with status %d", f.Status)
}
