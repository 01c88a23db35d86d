package lockapi

import (
	"errors"
	"math"
	"slices"
	"sync"

	"github.com/project-locks/gateway/lockcore/store"
)

// pollKind is the reason for a poll.
type pollKind int

const (
	pollReturning pollKind = iota // first poll of a request that resumes an earlier wait
	pollRepeated                  // any later poll, usually the last one before a 409
	pollLeaving                   // poll that gives up a place in the store's queue
	pollNew                       // first poll of any other request
	pollKinds
)

// pollGate limits this gateway's in-flight polls for one shared queue. Polls are expensive, because each batch of them
// rewrites the whole queue in the store. Without a limit, the waiters for a single lock could cause store timeouts for
// every project.
//
// Delayed polls are grouped by pollKind. The groups take turns, and each is served in FIFO order. This lets a waiter
// that is already queued overtake a burst of new arrivals. Always serving queued waiters first would starve the new
// arrivals, some of which have already been waiting at another gateway.
type pollGate struct {
	mu       sync.Mutex
	limit    int
	inFlight int
	delayed  [pollKinds][]*pollPermit
	next     pollKind // kind to serve next
}

// pollPermit is a pending or granted permission for one poll to pass a pollGate.
type pollPermit struct {
	gate    *pollGate
	kind    pollKind
	granted chan struct{} // closed when the poll may start
}

// request asks for a permit without blocking. It also sets the gate's limit to the given value. The caller must release
// the permit even if it's never granted.
func (g *pollGate) request(kind pollKind, limit int) *pollPermit {
	p := &pollPermit{gate: g, kind: kind, granted: make(chan struct{})}

	g.mu.Lock()
	defer g.mu.Unlock()
	g.limit = limit
	g.delayed[kind] = append(g.delayed[kind], p)
	g.grantUpTo(g.limit)
	return p
}

// grantUpTo starts as many delayed polls as the given limit allows.
func (g *pollGate) grantUpTo(limit int) {
	for g.inFlight < limit {
		p := g.takeNext()
		if p == nil {
			return
		}
		g.inFlight++
		close(p.granted)
	}
}

// flushIfStuck starts all delayed polls after a store error that leaves the circuit breaker closed, such as a locked
// PostgreSQL row. They would otherwise fail in waves, and each wave could take the whole store timeout.
func (g *pollGate) flushIfStuck(err error) {
	if !errors.Is(err, store.ErrIsolated) || errors.Is(err, store.ErrRecovering) { // a recovering store refuses immediately
		return
	}

	g.mu.Lock()
	defer g.mu.Unlock()
	g.grantUpTo(math.MaxInt)
}

// takeNext removes and returns the next delayed poll in round-robin order, or nil if there is none.
func (g *pollGate) takeNext() *pollPermit {
	for range pollKinds {
		kind := g.next
		g.next = (kind + 1) % pollKinds
		if delayed := g.delayed[kind]; len(delayed) > 0 {
			g.delayed[kind] = delayed[1:]
			return delayed[0]
		}
	}
	return nil
}

func (p *pollPermit) isGranted() bool {
	select {
	case <-p.granted:
		return true
	default:
		return false
	}
}

// release hands a granted permit to the next poll, or cancels a pending one.
func (p *pollPermit) release() {
	g := p.gate
	g.mu.Lock()
	defer g.mu.Unlock()

	if p.isGranted() {
		g.inFlight--
		g.grantUpTo(g.limit)
		return
	}
	i := slices.Index(g.delayed[p.kind], p)
	g.delayed[p.kind] = slices.Delete(g.delayed[p.kind], i, i+1)
}
