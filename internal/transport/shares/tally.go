package shares

import (
	"net/netip"
	"sync"
)

// Tally counts a gateway's forwarded requests and decides which may proceed. It does both atomically, so a burst can't
// exceed a share. It's safe for concurrent use.
type Tally struct {
	descriptors int

	mu            sync.Mutex
	running       int // requests allowed to hold an upstream connection
	subscriptions Group
}

// NewTally returns a Tally that allows the given number of connections across all upstreams.
func NewTally(descriptors int) *Tally { return &Tally{descriptors: descriptors} }

// Group counts requests that draw on the same share: either all subscriptions, or one upstream's non-subscription
// requests. The zero value is ready to use. It's guarded by the [Tally] mutex.
type Group struct {
	all      int
	running  int
	byClient map[netip.Addr]int
}

// usedOf returns how many of the group's connections count toward limit.
func (g *Group) usedOf(limit Limit, client netip.Addr) int {
	switch limit {
	case Descriptors:
		return g.running
	case Address:
		return g.byClient[client]
	case Listener:
	}
	return g.all
}

// Upstream is a request's destination. A reload can change it from one step of the request to the next.
type Upstream struct {
	Group     *Group
	AllGroups []*Group // all upstreams, including this one
}

// reservedForOthers returns the total unused part of the other upstreams' minimums.
func (u Upstream) reservedForOthers(limit Limit, s Space, client netip.Addr) (reserved int) {
	minimum := limit.minimum(s, len(u.AllGroups))
	for _, other := range u.AllGroups {
		if other != u.Group {
			reserved += max(0, minimum-other.usedOf(limit, client))
		}
	}
	return reserved
}

// Entry is one request in a [Tally]. Only one goroutine at a time may use it. After a rejection, only Leave may be called.
type Entry struct {
	tally     *Tally
	group     *Group // nil if the request isn't being counted
	client    netip.Addr
	isRunning bool
}

// Enter decides whether a new request may occupy its client connection until the upstream is done with it.
func (t *Tally) Enter(to Upstream, isSubscription bool, p Pressure) (Entry, Verdict) {
	e := Entry{tally: t, client: p.Client}
	verdict := e.ask(arriving, isSubscription, to, p)
	return e, verdict
}

// OpenFile decides whether a request may keep its body in a temporary file. The file counts as a second running request
// to the same upstream until its entry leaves.
func (t *Tally) OpenFile(to Upstream) (Entry, Verdict) {
	e := Entry{tally: t}
	verdict := e.ask(sending, false, to, Pressure{})
	return e, verdict
}

// Queue decides whether the request may wait for a slot.
func (e *Entry) Queue(to Upstream, p Pressure) Verdict {
	return e.ask(queuing, e.isSubscription(), to, p)
}

// Send decides whether the request may use an upstream connection. Call it only once.
func (e *Entry) Send(to Upstream) Verdict {
	return e.ask(sending, e.isSubscription(), to, Pressure{})
}

// Subscribe decides whether an already forwarded request may stay open as a subscription.
func (e *Entry) Subscribe(to Upstream, p Pressure) Verdict {
	if e.isSubscription() {
		return Verdict{Action: Run}
	}
	return e.ask(subscribing, true, to, p)
}

// IsCounted reports whether the request is in the tally. Enter adds the request, and Leave removes it. A rejection also
// removes it, unless the rejection came from Subscribe.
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

// ask counts the request as if it had already taken the next step, then returns the verdict on that step.
func (e *Entry) ask(next step, isSubscription bool, to Upstream, p Pressure) Verdict {
	t := e.tally
	t.mu.Lock()
	defer t.mu.Unlock()

	r := request{step: next, isSubscription: isSubscription, upstreams: len(to.AllGroups)}
	switch {
	case !isSubscription:
		e.moveTo(to.Group)
	case p.Subscriber.IsValid():
		e.moveTo(nil) // e.client must not change while the entry is counted
		e.client = p.Subscriber
		e.moveTo(&t.subscriptions)
		r.subscriberCount = t.subscriptions.byClient[e.client]
	default:
		e.moveTo(&t.subscriptions)
	}
	if r.step == sending {
		e.isRunning = true
		e.countRunning(1)
	}

	all := e.counts(to, p)
	verdict := decide(r, &all)
	switch {
	case verdict.Action != Reject:
	case r.step == subscribing: // the request still holds its connection
		e.moveTo(to.Group)
	default: // stop counting it now so that it can't cause the next request to be rejected
		e.moveTo(nil)
	}
	return verdict
}

// counts returns the usage of each limit. The request must already be counted.
func (e *Entry) counts(to Upstream, p Pressure) (all [Limits]counts) {
	all[Listener].Space = p.Listener
	all[Descriptors].Space = Space{e.tally.descriptors, e.tally.running}
	all[Address].Space = p.Address

	for limit := range Limit(Limits) {
		c := &all[limit]
		if c.Size == 0 {
			continue
		}

		c.own = e.group.usedOf(limit, e.client)
		if limit.isInLastEighth(c.Space) {
			c.reserved = to.reservedForOthers(limit, c.Space, e.client)
		}
	}

	if e.isSubscription() { // count queued subscriptions too, so an excess one is rejected on arrival, before it uses quota
		all[Descriptors].own = e.group.all
	}
	return all
}

// moveTo moves the request to group, or stops counting it if group is nil.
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
