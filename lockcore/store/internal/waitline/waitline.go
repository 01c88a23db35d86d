package waitline

import "slices"

// Times in a line are milliseconds.
const (
	silence     = 2000   // time without a heartbeat after which a gateway counts as dead
	longestPoll = 60_000 // longest time that a poll can last; a place with more time left was made before the clock was set back
	keepAbsent  = 65_000 // how long a place is kept after its poll has ended
	pause       = 5000   // time after a poll in which the next poll continues the same wait
	shortPause  = 500    // time after a poll in which the waiter still counts for the positions of others
)

const (
	maxPlaces  = 256  // most places in a line, not counting paused ones
	maxEntries = 1024 // most places in a line, including paused ones
)

type line struct {
	gateways   []gateway
	places     []place // sorted by ticket
	overflowed bool    // the line has had more waiters than places
}

// gateway is the last heartbeat of a gateway that has requests in the line.
type gateway struct {
	id      uint32
	seen    int64  // time of the heartbeat
	waiters uint32 // number of its requests in this line, with or without a place
}

// place is one waiter's entry in a line.
type place struct {
	waiter      string // fingerprint of the lock token
	state       pollState
	until       int64 // end of the poll
	ticket      int64 // time of the waiter's first arrival, in microseconds
	gateway     uint32
	first, last uint8 // range of slots that the waiter can use; both 0 in the line of a plain lock
}

// pollState says how the last poll of a place has ended.
type pollState uint8

const (
	unfinished pollState = iota // the poll is still running, or was cut off
	finished                    // the poll has timed out
	earnedFree                  // the poll was long, so the next one isn't counted against the quota
	ended                       // a release of its lock token has ended the whole wait
)

func (p *place) canUse(slot int) bool { return int(p.first) <= slot && slot <= int(p.last) }

// isPaused reports whether the place's last poll has ended so recently that the next one continues the same wait.
func (p *place) isPaused(ms int64) bool { return p.state != unfinished && ms < p.until+pause }

// isBetweenPolls reports whether the waiter is likely to ask again in a moment.
func (p *place) isBetweenPolls(ms int64) bool {
	timeWasUp := p.state == finished || p.state == earnedFree
	return timeWasUp && ms < p.until+shortPause
}

// makeAbsent ends the place's poll now. The place keeps its ticket, but gets no lock until the waiter polls again.
func (p *place) makeAbsent(ms int64) { p.until = min(p.until, ms) }

// open decodes a record, and drops the gateways and places that no longer matter.
func open(record string, ms int64) line {
	l := decode(record)

	l.gateways = slices.DeleteFunc(l.gateways, func(g gateway) bool {
		isDead := ms >= g.seen+silence
		clockWentBack := g.seen >= ms+silence
		return isDead || clockWentBack
	})
	l.places = slices.DeleteFunc(l.places, func(p place) bool {
		isExpired := ms >= p.until+keepAbsent
		clockWentBack := p.until > ms+longestPoll
		return isExpired || clockWentBack
	})

	l.overflowed = l.overflowed && len(l.places) > 0
	return l
}

// end returns the time at which the line's last place expires.
func (l *line) end() (ms int64) {
	for _, p := range l.places {
		ms = max(ms, p.until+keepAbsent)
	}
	return ms
}

// isPresent reports whether a place can get a lock: its poll is still running, and its gateway has a recent heartbeat.
func (l *line) isPresent(p *place, ms int64) bool {
	return ms < p.until && slices.ContainsFunc(l.gateways, func(g gateway) bool { return g.id == p.gateway })
}

// find returns the index of a waiter's place, or -1.
func (l *line) find(waiter string) int {
	return slices.IndexFunc(l.places, func(p place) bool { return p.waiter == waiter })
}

// insert adds a place in the order of the tickets, behind any with the same ticket, and returns its index.
func (l *line) insert(p place) int {
	i := len(l.places)
	for i > 0 && l.places[i-1].ticket > p.ticket {
		i--
	}
	l.places = slices.Insert(l.places, i, p)
	return i
}

// newTicket returns a ticket behind all others, even if the clock was set back.
func (l *line) newTicket(micros int64) int64 {
	if len(l.places) == 0 {
		return micros
	}
	return max(micros, l.places[len(l.places)-1].ticket+1)
}

// see records a gateway's heartbeat.
func (l *line) see(g gateway) {
	if i := slices.IndexFunc(l.gateways, func(known gateway) bool { return known.id == g.id }); i >= 0 {
		l.gateways[i] = g
	} else {
		l.gateways = append(l.gateways, g)
	}
}

// slotAssigner assigns slots to present places, in one pass over the line. Its method next must be called with rising slots.
type slotAssigner struct {
	line    *line
	ms      int64
	visited int   // number of places that it has looked at
	passed  []int // indexes of the present places that it has skipped because they can only use higher slots
}

// next returns the index of the first present place that can use the slot and wasn't given an earlier slot, or -1.
func (a *slotAssigner) next(slot int) int {
	places := a.line.places
	// Places that were skipped for a lower slot come first, because they are further ahead in the line.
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

// position returns a place's position in the line, from 1. It counts only the waiters in front that could get one of
// the same slots.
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

// waiting returns the number of waiters that can use a slot. If the line has overflowed, some waiters have no place, so
// the numbers that the gateways have reported count too.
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

// trim removes places until the line is within its limits. It starts at the back, and removes absent places before
// present ones.
func (l *line) trim(ms int64) {
	excess := -maxPlaces
	for i := range l.places {
		if !l.places[i].isPaused(ms) {
			excess++
		}
	}

	// The first pass removes absent places, and the second one present places. Paused places only count for maxEntries.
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
