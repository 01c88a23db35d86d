package shares

import (
	"net/netip"
	"sync"
)

// Tally counts a gateway's forwarded requests, and applies the rule to them. Counting and deciding are one step, so a burst
// can't exceed a share. It's safe for concurrent use.
type Tally struct {
	descriptors int

	mu            sync.Mutex
	running       int // requests that may have a connection to an upstream
	subscriptions Group
}

// NewTally returns a Tally for upstreams that may have this many connections together.
func NewTally(descriptors int) *Tally { return &Tally{descriptors: descriptors} }

// Group counts the requests that have one share: all subscriptions, or the other requests of one upstream. The zero value is
// ready for use, and the mutex of the [Tally] guards it.
type Group struct {
	all      int
	running  int
	byClient map[netip.Addr]int
}

// Upstream is where a request goes. A reload can change that between two of its steps.
type Upstream struct {
	Group *Group
	Among int // number of upstreams, including this one
}

// Entry is one request in a [Tally]. Only one goroutine at a time may use it. After a rejection, only Leave may be called.
type Entry struct {
	tally     *Tally
	group     *Group // nil unless it's counted
	client    netip.Addr
	isRunning bool
}

// Enter decides whether a new request may keep its place in the listener for as long as its upstream takes.
func (t *Tally) Enter(to Upstream, isSubscription bool, p Pressure) (Entry, Verdict) {
	e := Entry{tally: t, client: p.Client}
	verdict := e.ask(request{arriving, isSubscription, to.Among}, to.Group, p)
	return e, verdict
}

// Queue decides whether the request may wait for a slot.
func (e *Entry) Queue(to Upstream, p Pressure) Verdict {
	return e.ask(request{queuing, e.isSubscription(), to.Among}, to.Group, p)
}

// Send decides whether the request may have a connection to its upstream. Call it only once.
func (e *Entry) Send(to Upstream) Verdict {
	return e.ask(request{sending, e.isSubscription(), to.Among}, to.Group, Pressure{})
}

// Subscribe decides whether a request that was sent may stay open as a subscription.
func (e *Entry) Subscribe(to Upstream, p Pressure) Verdict {
	if e.isSubscription() {
		return Verdict{Action: Run}
	}
	return e.ask(request{subscribing, true, to.Among}, to.Group, p)
}

// IsCounted reports whether the request has entered, and has neither left nor lost its place.
func (e *Entry) IsCounted() bool { return e.group != nil }

// Leave stops counting the request. It does nothing for one that isn't counted, such as the zero Entry.
func (e *Entry) Leave() {
	if !e.IsCounted() {
		return
	}

	e.tally.mu.Lock()
	defer e.tally.mu.Unlock()
	e.moveTo(nil)
}

func (e *Entry) isSubscription() bool { return e.group == &e.tally.subscriptions }

// ask counts the request as if it had taken its step, and then applies the rule.
func (e *Entry) ask(r request, upstream *Group, p Pressure) Verdict {
	t := e.tally
	t.mu.Lock()
	defer t.mu.Unlock()

	if r.isSubscription {
		e.moveTo(&t.subscriptions)
	} else {
		e.moveTo(upstream)
	}
	if r.step == sending {
		e.isRunning = true
		e.countRunning(1)
	}

	all := [Limits]counts{
		Listener:    {p.Listener, e.group.all},
		Descriptors: {Space{t.descriptors, t.running}, e.group.running},
	}
	if r.isSubscription { // so that one too many is rejected on arrival, before it counts against a quota
		all[Descriptors].own = e.group.all
	}
	if p.Client.IsValid() {
		all[Address] = counts{p.Address, e.group.byClient[e.client]}
	}

	verdict := decide(r, &all)
	switch {
	case verdict.Action != Reject:
	case r.step == subscribing: // it still has its connection
		e.moveTo(upstream)
	default: // the next request must not be rejected because of this one
		e.moveTo(nil)
	}
	return verdict
}

// moveTo counts the request in another group, or in none.
func (e *Entry) moveTo(group *Group) {
	if e.group != group {
		e.count(-1)
		e.group = group
		e.count(1)
	}
}

func (e *Entry) count(change int) {
	g := e.group
	if g == nil {
		return
	}

	g.all += change
	if e.isRunning {
		e.countRunning(change)
	}
	if !e.client.IsValid() {
		return
	}

	if g.byClient == nil {
		g.byClient = map[netip.Addr]int{}
	}
	if n := g.byClient[e.client] + change; n > 0 {
		g.byClient[e.client] = n
	} else {
		delete(g.byClient, e.client)
	}
}

func (e *Entry) countRunning(change int) {
	e.tally.running += change
	e.group.running += change
}
