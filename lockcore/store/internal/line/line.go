package line

import "slices"

// Times in a line are milliseconds.
const (
	silence     = 2000   // after which a gateway counts as dead
	longestPoll = 60_000 // a place that lasts longer was made before the clock was set back
	keepAbsent  = 65_000 // after the end of a place's poll
	pause       = 5000   // in which the next poll continues a wait
	shortPause  = 500    // in which a waiter between two polls still counts for the positions of others
)

const (
	maxPlaces  = 256  // without the paused ones
	maxEntries = 1024 // with them
)

type line struct {
	gateways   []gateway
	places     []place // by ticket
	overflowed bool    // it has had more waiters than places
}

type gateway struct {
	id      uint32
	seen    int64
	waiters uint32 // its requests in this line, with or without a place
}

type place struct {
	waiter      string // fingerprint of the lock token
	state       state
	until       int64 // end of the poll
	ticket      int64 // microseconds
	gateway     uint32
	first, last uint8 // the slots that it can use; both 0 in the line of a plain lock
}

// state says how the last poll of a place has ended.
type state uint8

const (
	unfinished state = iota // it's still running, or was cut off
	finished                // its time was up
	earnedFree              // it was long, so the next one is free
	ended                   // a release of its lock token has ended the whole wait
)

func (p *place) canUse(slot int) bool { return int(p.first) <= slot && slot <= int(p.last) }

func (p *place) isPaused(ms int64) bool { return p.state != unfinished && ms < p.until+pause }

// isBetweenPolls reports whether the waiter is likely to ask again in a moment.
func (p *place) isBetweenPolls(ms int64) bool {
	timeWasUp := p.state == finished || p.state == earnedFree
	return timeWasUp && ms < p.until+shortPause
}

func (p *place) makeAbsent(ms int64) { p.until = min(p.until, ms) }

// open decodes a record, and drops the gateways and places that no longer matter.
func open(record string, ms int64) line {
	l := decode(record)
	l.gateways = slices.DeleteFunc(l.gateways, func(g gateway) bool { return ms >= g.seen+silence || g.seen >= ms+silence })
	l.places = slices.DeleteFunc(l.places, func(p place) bool { return ms >= p.until+keepAbsent || p.until > ms+longestPoll })
	l.overflowed = l.overflowed && len(l.places) > 0
	return l
}

// end returns when the last place is dropped.
func (l *line) end() (ms int64) {
	for _, p := range l.places {
		ms = max(ms, p.until+keepAbsent)
	}
	return ms
}

func (l *line) isPresent(p *place, ms int64) bool {
	return ms < p.until && slices.ContainsFunc(l.gateways, func(g gateway) bool { return g.id == p.gateway })
}

// find returns the index of a waiter's place, or -1.
func (l *line) find(waiter string) int {
	return slices.IndexFunc(l.places, func(p place) bool { return p.waiter == waiter })
}

// insert puts a place behind all that don't have a later ticket, and returns its index.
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

// see records a gateway's sign of life.
func (l *line) see(g gateway) {
	if i := slices.IndexFunc(l.gateways, func(known gateway) bool { return known.id == g.id }); i >= 0 {
		l.gateways[i] = g
	} else {
		l.gateways = append(l.gateways, g)
	}
}

// dealer assigns slots to present places, in one pass over the line. It has to get the slots in rising order.
type dealer struct {
	line    *line
	ms      int64
	visited int   // number of places
	passed  []int // present places that wait for a higher slot
}

// next returns the index of the first present place that can use a slot and hasn't got an earlier one, or -1.
func (d *dealer) next(slot int) int {
	places := d.line.places
	for n, i := range d.passed {
		if places[i].canUse(slot) {
			d.passed = slices.Delete(d.passed, n, n+1)
			return i
		}
	}

	for d.visited < len(places) {
		i := d.visited
		d.visited++
		switch p := &places[i]; {
		case !d.line.isPresent(p, d.ms):
		case p.canUse(slot):
			return i
		case slot < int(p.first):
			d.passed = append(d.passed, i)
		}
	}
	return -1
}

// position returns 1 plus the number of waiters in front of a place that compete with it.
func (l *line) position(index int, ms int64) int {
	own, position := &l.places[index], 1
	for i := range index {
		p := &l.places[i]
		competes := p.first <= own.last && own.first <= p.last
		if competes && (p.isBetweenPolls(ms) || l.isPresent(p, ms)) {
			position++
		}
	}
	return position
}

// waiting returns the number of waiters that can use a slot. Only the gateways know those without a place.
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

// trim removes the places that don't fit: absent ones first, and from the back.
func (l *line) trim(ms int64) {
	excess := -maxPlaces
	for i := range l.places {
		if !l.places[i].isPaused(ms) {
			excess++
		}
	}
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
