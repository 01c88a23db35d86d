package history

import (
	"cmp"
	"time"
)

// forever is later than the end of any history.
const forever = 1000 * time.Hour

// state is what the responses so far prove about one lock.
//
// The lease may actually expire later than the Expires field says. If the store's reply to a renewal is lost, the
// gateway retries the renewal, which can extend the lease without any client seeing it.
type state struct {
	Lease               // zero if the lock is free; an acquire with an unknown outcome sets only the Owner field
	now   time.Duration // lower bound on the store's clock
}

// step returns the state after r and reports whether r's response is possible in state s.
func (s state) step(r Request) (state, bool) {
	if r.Outcome == Unknown {
		return s.assume(r), true
	}
	next, possible := s.decide(r)
	return next, possible && next.now <= r.Received
}

// assume applies a request with an unknown outcome as if it took effect. That also covers a request that had no effect,
// because the linearizability search can move it to the end of the history, where it changes no response.
func (s state) assume(r Request) state {
	switch {
	case r.Op == Acquire:
		s = s.expire()
		s.Owner = r.Owner
	case s.isTarget(r):
		s.Lease = Lease{}
	}
	return s
}

func (s state) decide(r Request) (state, bool) {
	switch {
	case r.Outcome == Lost && !s.isTarget(r):
		return s, true
	case r.Outcome == Lost && r.setsExpiry():
		s.now = max(s.now, s.Expires-margin)
		return s, true
	case r.Outcome == Lost:
		return s.expire(), true
	case r.Outcome == Held || r.Op == Read:
		return s.observe(r)
	case r.setsExpiry():
		return s.extend(r)
	case s.isTarget(r):
		return state{now: s.now}, true
	}
	return s.expire(), r.Op == Release // releasing a free lock succeeds
}

// observe handles a response that shows the lock without changing it.
func (s state) observe(r Request) (state, bool) {
	if r.Lease == (Lease{}) {
		return s.expire(), true
	}
	if r.Lease.isReservation() {
		return s.observeReservation(r)
	}
	possible := s.matches(r.Lease) && r.Sent < r.Lease.Expires+grace
	s.Token = cmp.Or(s.Token, r.Lease.Token)
	s.Expires = cmp.Or(s.Expires, r.Lease.Expires)
	return s, possible
}

// extend handles a successful acquire or renewal.
func (s state) extend(r Request) (state, bool) {
	if !s.matches(r.Lease) {
		if r.Op == Renew {
			return s, false
		}
		s = s.expire()
	}
	s.Lease = r.Lease
	return s, s.now <= r.Lease.Expires-r.TTL
}

// expire advances the clock until the lock is free.
func (s state) expire() state {
	if s.Expires == 0 {
		return state{now: s.now}
	}
	return state{now: max(s.now, s.Expires+grace)}
}

// matches reports whether l can be the current lease.
func (s state) matches(l Lease) bool {
	return l.Owner == s.Owner && l.Expires >= s.Expires && (l.Token == s.Token || l.Token == 0 || s.Token == 0)
}

// isTarget reports whether r targets the current lease.
func (s state) isTarget(r Request) bool {
	if r.Op == ForceRelease {
		return r.IfMatch == s.Token
	}
	return r.Owner == s.Owner
}
