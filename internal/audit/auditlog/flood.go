package auditlog

import (
	"fmt"
	"sync"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/eventcode"
)

const (
	floodEvents = 50 // events recorded per Flood per period
	floodPeriod = 10 * time.Second
	maxFloods   = 1000 // with this many floods, new ones are no longer tracked by project

	// Even after floodEvents is reached, each caller's first few requests are recorded so that a busy caller can't hide
	// the others.
	callerEvents    = 3
	maxCallers      = 100  // callers tracked per Flood
	maxCallerEvents = 2000 // cap on these extra events per period, across all floods

	// Over-quota floods may record up to quotaEvents events, because those customers quote request ids when they
	// contact support. Refusals of a known API key get the same number of log lines, but no extra events in the
	// history. Otherwise someone with a leaked key could push other events out of the history.
	quotaEvents    = 1000
	maxQuotaEvents = 5000 // cap per period across all floods; extra events and extra log lines are capped separately
)

// Flood identifies a group of requests whose volume isn't bounded by any quota. Only the first requests in each period
// are recorded individually, and the rest are counted in a summary. Otherwise anyone could fill the disk.
//
// The zero Flood represents lock requests from callers without permission to use locks.
type Flood struct {
	Operation   string
	ProjectID   string
	Status      int
	OverQuota   bool // refused by a quota; false for a public credential that all visitors share
	KnownKey    bool // refused by the gateway, but the credential's owner is known
	Succeeded   bool // successful requests with an anon key or no credential, in a strict log
	Interrupted bool // the events are interrupted responses rather than new requests
	Duplicate   bool // see audit.Event.Duplicate

	EndedBy string // which side ended the streams; set only for end events

	logged    bool // the audit log gets every request; only the history is limited
	anonymous bool // the requests have no credential
}

// Caller identifies a sender within a flood.
type Caller struct {
	UserID, KeyID, Address string
}

// floods holds the counters for the current period.
type floods struct {
	mu           sync.Mutex
	counts       map[Flood]*floodCount // nil between periods
	callerEvents int                   // extra events granted to individual callers
	quotaEvents  int                   // extra events granted to over-quota floods
	keyLines     int                   // extra log lines granted to known-key floods
}

type floodCount struct {
	requests int64
	lines    int64          // requests written to the log
	events   int64          // requests also written to the history
	callers  map[Caller]int // event count per caller
}

// ChooseDestination counts a request and returns the destinations that should record it individually. The other
// destinations only count it in a summary. The least parameter is the narrowest acceptable result: LogOnly if the audit
// log must have the request even during a flood, and Nowhere otherwise.
func (l *Log) ChooseDestination(flood Flood, caller Caller, least Destination) Destination {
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

// grantEvent reports whether the request should be recorded in the history, and if so, counts the event.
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

// countOf returns the counters for flood, creating them if necessary. Once maxFloods is reached, it ignores the
// ProjectID of new floods.
func (f *floods) countOf(flood Flood) *floodCount {
	if len(f.counts) >= maxFloods && f.counts[flood] == nil {
		flood.ProjectID = ""
	}
	if f.counts[flood] == nil {
		f.counts[flood] = &floodCount{callers: map[Caller]int{}}
	}
	return f.counts[flood]
}

// allowsExtra reports whether caller has had fewer than callerEvents events. It returns false for a new caller once
// maxCallers is reached.
func (c *floodCount) allowsExtra(caller Caller) bool {
	if events, known := c.callers[caller]; known {
		return events < callerEvents
	}
	return len(c.callers) < maxCallers
}

// summarize ends the current period. The log and the history each get a summary of the requests they skipped, so that
// their totals agree.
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
		ProjectID: flood.ProjectID, Operation: flood.Operation, Status: flood.Status, EndedBy: flood.EndedBy, Duplicate: flood.Duplicate,
	}

	if flood.Interrupted {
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
	case f.Interrupted:
		return fmt.Sprintf("responses with status %d broke off", f.Status)
	case f.EndedBy != "":
		return "streams were ended by " + eventcode.DescribeEndedBy(f.EndedBy)
	case f.Succeeded:
		return fmt.Sprintf("%s with status %d", eventcode.PublicSuccesses, f.Status)
	case f.anonymous:
		return fmt.Sprintf("requests without a credential and with status %d", f.Status)
	case f.Operation == "":
		return fmt.Sprintf("lock requests with status %d", f.Status)
	}
	return fmt.Sprintf("requests with status %d", f.Status)
}
