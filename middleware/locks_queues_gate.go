package middleware

import (
	"slices"
	"sync"
)

// pollKind is the reason for a poll.
type pollKind int

const (
	pollReturning pollKind = iota // first poll of a request that continues its client's wait
	pollRepeated                  // later poll of a request, usually the last one before its 409
	pollLeaving                   // poll that gives up a place in the line
	pollNew                       // first poll of any other request
	pollKinds
)

// pollGate limits how many polls of one line this gateway has in flight. Each poll rewrites the whole line, so without
// a limit, the waiters for one lock could make the store calls of all projects time out.
//
// Delayed polls of one kind pass in order, and the kinds take turns. That lets a waiter with a place overtake a crowd of
// newcomers. Strict priorities would starve the newcomers, which include waiters that return from another gateway.
type pollGate struct {
	mu       sync.Mutex
	limit    int
	inFlight int
	delayed  [pollKinds][]*pollPermit
	next     pollKind // kind whose turn is next
}

// pollPermit is one poll's request to pass a pollGate.
type pollPermit struct {
	gate    *pollGate
	kind    pollKind
	granted chan struct{} // closed when the poll may start
}

// request updates the limit and asks for a permit, without blocking. Release the permit even if it's never granted.
func (g *pollGate) request(kind pollKind, limit int) *pollPermit {
	p := &pollPermit{gate: g, kind: kind, granted: make(chan struct{})}

	g.mu.Lock()
	defer g.mu.Unlock()
	g.limit = limit
	g.delayed[kind] = append(g.delayed[kind], p)
	g.grant()
	return p
}

// grant starts as many delayed polls as the limit allows.
func (g *pollGate) grant() {
	for g.inFlight < g.limit {
		p := g.takeNext()
		if p == nil {
			return
		}
		g.inFlight++
		close(p.granted)
	}
}

// takeNext removes and returns the delayed poll whose turn it is, or nil if there is none.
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

// release passes a granted permit on to the next poll, or withdraws one that is still delayed.
func (p *pollPermit) release() {
	g := p.gate
	g.mu.Lock()
	defer g.mu.Unlock()

	if p.isGranted() {
		g.inFlight--
		g.grant()
		return
	}
	i := slices.Index(g.delayed[p.kind], p)
	g.delayed[p.kind] = slices.Delete(g.delayed[p.kind], i, i+1)
}
