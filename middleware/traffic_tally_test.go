package middleware

import (
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"
)

// verdict is what the customers' responses demand of the gateway's status.
type verdict int

const (
	eitherWay verdict = iota
	mustAlarm
	mustBeCalm
)

// tally has the responses that the customers got, for each route and for the gateway as a whole.
type tally struct {
	customers int

	mu       sync.Mutex
	subjects map[string]*subject
}

const wholeGateway = "the gateway"

// subject is a route, or the whole gateway.
type subject struct {
	byCustomer map[int]*experience
	bad        []time.Time // when the bad responses came
	lastGood   time.Time
	goodInARow int

	mostUnservedSince, mostServedSince time.Time // zero while that isn't so
}

// experience is what one customer got.
type experience struct {
	last      time.Time
	badInARow int
	hadBad    bool
}

// add notes a response. A refusal is bad for the gateway as a whole, and a failure for its route.
func (t *tally) add(route string, customer, status int) {
	t.mu.Lock()
	defer t.mu.Unlock()

	isRefusal := status == http.StatusUnauthorized || status == http.StatusForbidden || status == http.StatusNotFound
	t.subject(wholeGateway).add(customer, isRefusal)
	if !isRefusal {
		t.subject(route).add(customer, status != http.StatusOK)
	}
}

// noteRestart ends the demand for an alarm, because a gateway that starts has seen nothing yet.
func (t *tally) noteRestart() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, s := range t.subjects {
		s.mostUnservedSince = time.Time{}
		s.lastGood = time.Now()
	}
}

func (t *tally) subject(name string) *subject {
	if t.subjects == nil {
		t.subjects = map[string]*subject{}
	}
	if t.subjects[name] == nil {
		t.subjects[name] = &subject{byCustomer: map[int]*experience{}}
	}
	return t.subjects[name]
}

func (s *subject) add(customer int, isBad bool) {
	e := s.byCustomer[customer]
	if e == nil {
		e = &experience{}
		s.byCustomer[customer] = e
	}

	e.last = time.Now()
	if isBad {
		e.badInARow++
		e.hadBad = true
		s.bad = append(s.bad, e.last)
		s.goodInARow = 0
		return
	}

	if e.badInARow > 0 { // the outage may be over, and the others just haven't tried again
		s.mostUnservedSince = time.Time{}
	}
	e.badInARow = 0
	s.lastGood = e.last
	s.goodInARow++
}

// judge demands an alarm if any subject does, and calm if all do. Call it every second.
func (t *tally) judge(now time.Time) (demand verdict, why string) {
	t.mu.Lock()
	defer t.mu.Unlock()

	demand = mustBeCalm
	why = "most customers have been served"
	for _, name := range slices.Sorted(maps.Keys(t.subjects)) {
		// One or two refused customers may have made a mistake of their own, unless there are no others.
		least := 1
		if name == wholeGateway {
			least = min(3, t.customers)
		}

		switch own := t.subjects[name].judge(now, t.customers, least); {
		case own == mustAlarm:
			demand = mustAlarm
			why = "most customers have been unserved by " + name
		case own == eitherWay && demand == mustBeCalm:
			demand = eitherWay
		}
	}
	return demand, why
}

func (s *subject) judge(now time.Time, customers, leastUnserved int) verdict {
	// A customer that has sent nothing for a while is neither served nor unserved.
	var served, unserved, everBad, badSinceGood int
	for _, e := range s.byCustomer {
		isActive := now.Sub(e.last) < 50*time.Second
		switch {
		case isActive && e.badInARow == 0:
			served++
		case isActive && e.badInARow >= 3:
			unserved++
		}

		if e.hadBad {
			everBad++
		}
		if e.badInARow > 0 && e.last.After(s.lastGood) {
			badSinceGood++
		}
	}
	holdSince(&s.mostServedSince, 2*served > customers, now)
	holdSince(&s.mostUnservedSince, 2*unserved > customers && unserved >= leastUnserved, now)

	// With few requests, no customer may have three in a row. Then it's enough that all responses are bad.
	isAllBad := badSinceGood >= min(customers, 3) && now.Sub(s.lastGood) >= 5*time.Minute && s.isDue(s.lastGood, now)
	if isAllBad || s.isDue(s.mostUnservedSince, now) {
		return mustAlarm
	}

	isOneCustomersMistake := everBad == 0 || (everBad == 1 && customers > 1)
	areMostServed := !s.mostServedSince.IsZero() && now.Sub(s.mostServedSince) >= time.Minute
	isLongOver := len(s.bad) > 0 && now.Sub(s.bad[len(s.bad)-1]) >= 5*time.Minute && s.goodInARow >= 15
	if isOneCustomersMistake || areMostServed || isLongOver {
		return mustBeCalm
	}
	return eitherWay
}

// isDue reports whether an outage that began at a time has to be seen by now: after a minute, or after five at three
// requests a minute.
func (s *subject) isDue(began, now time.Time) bool {
	lasted := func(d time.Duration, leastBad int) bool {
		first, _ := slices.BinarySearchFunc(s.bad, now.Add(-d), time.Time.Compare)
		return !began.IsZero() && now.Sub(began) >= d && len(s.bad)-first >= leastBad
	}
	return lasted(time.Minute, 20) || lasted(5*time.Minute, 15)
}

// holdSince keeps the time since which a condition has been true.
func holdSince(since *time.Time, isTrue bool, now time.Time) {
	switch {
	case !isTrue:
		*since = time.Time{}
	case since.IsZero():
		*since = now
	}
}
