package blocks

import "time"

// rate counts the requests admitted in the current and previous second.
type rate struct {
	since             time.Time // start of the current second
	current, previous int64
}

func (r *rate) add(now time.Time) {
	r.advance(now)
	r.current++
}

// perSecond returns the higher of the two counts, because the current second isn't complete.
func (r *rate) perSecond(now time.Time) int64 {
	r.advance(now)
	return max(r.current, r.previous)
}

func (r *rate) advance(now time.Time) {
	switch age := now.Sub(r.since); {
	case age >= 2*time.Second:
		*r = rate{since: now}
	case age >= time.Second:
		*r = rate{since: now, previous: r.current}
	}
}
