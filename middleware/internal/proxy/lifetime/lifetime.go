// Package lifetime decides when an exchange (a proxied request and its response) ends early, and records why.
//
// An exchange is normally cancelled when its client disconnects. But that would let a client get work for free by
// disconnecting before the API reports the cost. So an exchange whose cost is still unknown continues without its
// client, and is then called "abandoned". The table shows what each method (column) does in each state (row):
//
//	             AwaitCost     ClientLeft                CostIsRunning   CostIsFinal
//	attached     → awaiting    cancels                   –               –
//	awaiting     –             → abandoned, or cancels   → attached      → attached
//	abandoned    fails         –                         –               → finished
//	finished     fails         cancels                   –               –
//
// A [Limit] caps the number of abandoned exchanges so that a hanging route can't take every upstream slot.
// [Lifetime.Cancel] works in every state.
//
// This package does no I/O. Callbacks run with the Lifetime's mutex held, so they must not block or call back into the package.
package lifetime

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/project-locks/gateway/internal/audit/eventcode"
)

type state uint8

const (
	attached  state = iota // the exchange ends if its client disconnects
	awaiting               // the cost is unknown, so the exchange would continue without its client
	abandoned              // running without its client; counts against the Limit
	finished               // was abandoned, and the cost is now final
)

// Lifetime tracks the state of one exchange. It's safe for concurrent use, and the zero value is ready to use.
type Lifetime struct {
	mu           sync.Mutex
	state        state
	isResponding bool      // true once the response has started or is no longer expected
	limit        *Limit    // set by AwaitCost
	abandonedAt  time.Time // zero unless the state is abandoned or finished

	cause error  // why the exchange was cancelled; nil if it wasn't
	abort func() // interrupts whatever the exchange is blocked on

	endedBy, reason string
}

// Cancel ends the exchange early, interrupting whatever it's blocked on. The second argument says who ended it; see
// EndedBy. Only the first call has any effect.
func (l *Lifetime) Cancel(cause error, by string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.cancelLocked(cause, by)
}

func (l *Lifetime) cancelLocked(cause error, by string) {
	if l.cause != nil {
		return
	}

	l.cause = cause
	l.setEndedByLocked(by, "")
	if l.abort != nil {
		l.abort()
	}
}

// OnCancel sets the function that Cancel calls to interrupt the exchange. It returns the current value of Err.
func (l *Lifetime) OnCancel(abort func()) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.abort = abort
	return l.cause
}

// Err returns why the exchange was cancelled, or nil.
func (l *Lifetime) Err() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.cause
}

// AwaitCost is called before each attempt to send a request that may incur a cost. It returns false if the client
// disconnected during an earlier attempt.
func (l *Lifetime) AwaitCost(limit *Limit) (ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.state == abandoned || l.state == finished {
		return false
	}

	l.state = awaiting
	l.limit = limit
	return true
}

// MoveTo is called when the exchange moves to a slot with a different Limit. If the exchange is already abandoned and
// the new limit is full, it keeps counting against the old one.
func (l *Lifetime) MoveTo(limit *Limit) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.state == abandoned {
		if !limit.take() {
			return
		}
		l.limit.used.Add(-1)
	}
	l.limit = limit
}

// ClientLeft handles a client disconnect. If the exchange can continue without its client, ClientLeft calls goOn and
// returns true. Otherwise it cancels the exchange with cause. It may be called more than once.
func (l *Lifetime) ClientLeft(cause error, goOn func(isResponding bool)) (goesOn bool) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.state == awaiting {
		l.state = attached
		if l.limit.take() {
			l.state = abandoned
			l.abandonedAt = time.Now()
			l.setEndedByLocked(eventcode.ByClient, "")
		}
	}

	if l.state != abandoned {
		l.cancelLocked(cause, eventcode.ByClient)
		return false
	}
	goOn(l.isResponding)
	return true
}

// BeginResponse is called when the response starts or is no longer expected. costFollows means that the body will
// report the cost; otherwise the cost is now final. BeginResponse reports whether the exchange was abandoned.
func (l *Lifetime) BeginResponse(costFollows bool) (wasAbandoned bool) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.isResponding = true
	if !costFollows {
		l.costIsFinalLocked()
	}
	return !l.abandonedAt.IsZero()
}

// AwaitsBody reports whether the response has started but its cost is still unknown.
func (l *Lifetime) AwaitsBody() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.isResponding && (l.state == awaiting || l.state == abandoned)
}

// CostIsRunning is called when the body turns out to report a running total. If the client is still connected, a later
// disconnect will cancel the exchange as usual.
func (l *Lifetime) CostIsRunning() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.state == awaiting {
		l.state = attached
	}
}

// CostIsFinal is called when the cost no longer depends on the upstream. Subsequent calls do nothing.
func (l *Lifetime) CostIsFinal() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.costIsFinalLocked()
}

func (l *Lifetime) costIsFinalLocked() {
	switch l.state {
	case awaiting:
		l.state = attached
	case abandoned:
		l.state = finished
		l.limit.used.Add(-1)
	case attached, finished:
	}
}

// Abandoned reports whether and when the exchange began running without its client.
func (l *Lifetime) Abandoned() (since time.Time, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.abandonedAt, !l.abandonedAt.IsZero()
}

// SetEndedBy records who ended the response, along with a reason if it was the gateway's decision. Only the first party
// is recorded, because the others are just reacting to it.
func (l *Lifetime) SetEndedBy(by, reason string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.setEndedByLocked(by, reason)
}

func (l *Lifetime) setEndedByLocked(by, reason string) {
	if l.endedBy == "" {
		l.endedBy = by
		l.reason = reason
	}
}

// EndedBy returns the side that ended the response first, such as eventcode.ByAPI, or "".
func (l *Lifetime) EndedBy() (by, reason string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.endedBy, l.reason
}

// Limit caps the number of abandoned exchanges. It's safe for concurrent use.
type Limit struct {
	Max  int64
	used atomic.Int64
}

// Used returns the number of abandoned exchanges.
func (l *Limit) Used() int64 { return l.used.Load() }

func (l *Limit) take() bool {
	for n := l.used.Load(); n < l.Max; n = l.used.Load() {
		if l.used.CompareAndSwap(n, n+1) {
			return true
		}
	}
	return false
}
