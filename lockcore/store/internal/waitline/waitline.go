package waitline

import "slices"

// These durations are in milliseconds.
const (
	heartbeatTimeout = 2000   // time without a heartbeat before a gateway is considered dead
	longestPoll      = 60_000 // maximum poll duration; a poll that seems longer means the clock was set back
	keepAbsent       = 65_000 // how long a place is kept after its poll has ended
	pause            = 5000   // maximum gap between two polls of the same wait
	shortPause       = 500    // how long a waiter between polls is still included in queue positions
)

const (
	maxPlaces  = 256  // maximum queue length, excluding paused places
	maxEntries = 1024 // maximum queue length, including paused places
)

type line struct {
	gateways   []gateway
	places     []place // sorted by ticket
	overflowed bool    // whether waiters have been dropped because the queue was full
}

// gateway is the last heartbeat from a gateway that has requests in the queue.
type gateway struct {
	id      uint32
	seen    int64  // time of the heartbeat
	waiters uint32 // number of the gateway's waiting requests, including any that didn't fit in the queue
}

// place is one waiter's entry in a queue.
type place struct {
	waiter      string // fingerprint of the lock token
	state       pollState
	until       int64 // end of the poll
	ticket      int64 // time of the waiter's first arrival, in microseconds
	gateway     uint32
	first, last uint8 // range of slots that the waiter can use; both 0 for a plain lock
}

// pollState describes how a waiter's last poll ended.
type pollState uint8

const (
	unfinished pollState = iota // the poll is still running, or was cut off
	finished                    // the poll timed out
	earnedFree                  // the poll was long, so the next one isn't counted against the quota
	ended                       // the client ended the wait by sending a release
)

func (p *place) canUse(slot int) bool { return int(p.first) <= slot && slot <= int(p.last) }

// isPaused reports whether the last poll ended recently enough for the next one to continue the same wait.
func (p *place) isPaused(ms int64) bool { return p.state != unfinished && ms < p.until+pause }

// isBetweenPolls reports whether the waiter is likely to poll again shortly.
func (p *place) isBetweenPolls(ms int64) bool {
	timeWasUp := p.state == finished || p.state == earnedFree
	return timeWasUp && ms < p.until+shortPause
}

// makeAbsent ends the place's poll now. The place keeps its ticket, but gets no lock until the waiter polls again.
func (p *place) makeAbsent(ms int64) { p.until = min(p.until, ms) }

// open decodes a record, dropping stale gateways and places.
func open(record string, ms int64) line {
	l := decode(record)
	l.prune(ms)
	return l
}

// prune drops stale gateways and places.
func (l *line) prune(ms int64) {
	l.gateways = slices.DeleteFunc(l.gateways, func(g gateway) bool {
		isDead := ms >= g.seen+heartbeatTimeout
		clockWentBack := g.seen >= ms+heartbeatTimeout
		return isDead || clockWentBack
	})
	l.places = slices.DeleteFunc(l.places, func(p place) bool {
		isExpired := ms >= p.until+keepAbsent
		clockWentBack := p.until > ms+longestPoll
		return isExpired || clockWentBack
	})

	l.overflowed = l.overflowed && len(l.places) > 0
}

// end returns the time at which the last place in the queue expires.
func (l *line) end() (ms int64) {
	for _, p := range l.places {
		ms = max(ms, p.until+keepAbsent)
	}
	return ms
}

// isPresent reports whether a waiter is eligible for a lock: its poll is still running and its gateway has a recent heartbeat.
func (l *line) isPresent(p *place, ms int64) bool {
	return ms < p.until && slices.ContainsFunc(l.gateways, func(g gateway) bool { return g.id == p.gateway })
}

// find returns the index of a waiter's place, or -1.
func (l *line) find(waiter string) int {
	return slices.IndexFunc(l.places, func(p place) bool { return p.waiter == waiter })
}

// insert adds a place in ticket order, after any with the same ticket, and returns its index.
func (l *line) insert(p place) int {
	i := len(l.places)
	for i > 0 && l.places[i-1].ticket > p.ticket {
		i--
	}
	l.places = slices.Insert(l.places, i, p)
	return i
}

// newTicket returns a ticket higher than any in the queue, even if the clock was set back.
func (l *line) newTicket(micros int64) int64 {
	if len(l.places) == 0 {
		return micros
	}
	return max(micros, l.places[len(l.places)-1].ticket+1)
}

// recordHeartbeat records a gateway's heartbeat.
func (l *line) recordHeartbeat(g gateway) {
	if i := slices.IndexFunc(l.gateways, func(known gateway) bool { return known.id == g.id }); i >= 0 {
		l.gateways[i] = g
	} else {
		l.gateways = append(l.gateways, g)
	}
}

// slotAssigner assigns slots to present waiters in a single pass over the queue. Slots must be passed to next in ascending order.
type slotAssigner struct {
	line    *line
	ms      int64
	visited int   // number of places examined so far
	passed  []int // indexes of present waiters that were skipped because they need a higher slot
}

// next returns the index of the first present waiter that can use slot and hasn't been assigned one yet, or -1.
func (a *slotAssigner) next(slot int) int {
	places := a.line.places
	// Try previously skipped waiters first, because they are further ahead in the queue.
	for n, i := range a.passed {
		if places[i].canUse(slot) {
			a.passed = slices.Delete(a.passed, n, n+1)
			return i
		}
	}

	for a.visited < len(places) {
		i := a.visited
		a.visited++
		switch p := &places[i]; {
		case !a.line.isPresent(p, a.ms):
		case p.canUse(slot):
			return i
		case slot < int(p.first):
			a.passed = append(a.passed, i)
		}
	}
	return -1
}

// position returns a waiter's 1-based position in the queue, counting only waiters whose slot ranges overlap its own.
func (l *line) position(index int, ms int64) int {
	own := &l.places[index]
	position := 1
	for i := range index {
		p := &l.places[i]
		competes := p.first <= own.last && own.first <= p.last
		if competes && (p.isBetweenPolls(ms) || l.isPresent(p, ms)) {
			position++
		}
	}
	return position
}

// waiting returns the number of waiters that can use a slot. A queue that has overflowed is missing some waiters. In
// that case, the result is at least the total that the gateways reported in their heartbeats.
func (l *line) waiting(slot int, ms int64) int {
	present, reported := 0, 0
	for i := range l.places {
		if p := &l.places[i]; p.canUse(slot) && l.isPresent(p, ms) {
			present++
		}
	}

	if l.overflowed {
		for _, g := range l.gateways {
			reported += int(g.waiters)
		}
	}
	return max(present, reported)
}

// trim shrinks the queue to its size limits. It works from the back, removing absent waiters before present ones.
func (l *line) trim(ms int64) {
	excess := -maxPlaces
	for i := range l.places {
		if !l.places[i].isPaused(ms) {
			excess++
		}
	}

	// The first pass removes absent waiters and the second removes present ones. Paused places count only toward maxEntries.
	for _, present := range []bool{false, true} {
		for i := len(l.places) - 1; i >= 0 && excess > 0; i-- {
			if p := &l.places[i]; !p.isPaused(ms) && l.isPresent(p, ms) == present {
				l.places = slices.Delete(l.places, i, i+1)
				l.overflowed = true
				excess--
			}
		}
	}

	l.places = l.places[:min(len(l.places), maxEntries)]
}
