package middleware

import (
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/project-locks/gateway/internal/audit/eventcode"
)

// verdict is what the customers' responses demand of the gateway's status.
type verdict int

const (
	eitherWay verdict = iota
	mustAlarm
	mustBeCalm
)

// The times that the manual promises.
const (
	shortFault = 20 * time.Second // a shorter fault raises nothing, so no deadline counts its requests
	checkDelay = 10 * time.Second // time after which status knows of a response
)

// tally has the responses that the customers got, for each route, for all routes together, and for the gateway as a whole.
type tally struct {
	mu       sync.Mutex
	subjects map[string]*subject

	hadProblem  bool      // true if the last look found a problem
	lastProblem time.Time // when a look last found one
}

const (
	wholeGateway = "the gateway"
	allRoutes    = "all routes together"
)

// subject is a route, all routes, or the whole gateway.
type subject struct {
	byCustomer map[int]*experience
	all        []tallied // the oldest comes first
	bad        []tallied
	lastGood   time.Time
	goodInARow int

	mostUnservedSince, mostServedSince, onlyBadSince time.Time // zero while that isn't so
}

// tallied is one response.
type tallied struct {
	at       time.Time
	customer int
	isBad    bool
	isFailed bool // true if it's bad, and can't be the client's own doing
}

// experience is what one customer got.
type experience struct {
	last      time.Time
	badInARow int
	hadBad    bool
}

// add notes a response. A refusal is bad for the gateway as a whole, and a failure for its route and for all routes.
// Each route has one path.
func (t *tally) add(customer int, path string, status int, waited time.Duration, reachedAPI bool) {
	t.mu.Lock()
	defer t.mu.Unlock()

	isRefusal := status == http.StatusUnauthorized || status == http.StatusForbidden || status == http.StatusNotFound
	t.subject(wholeGateway).add(tallied{time.Now(), customer, isRefusal, false})
	if reachedAPI || !isRefusal {
		isBad := status != http.StatusOK && !isRefusal
		isImpatient := status == eventcode.StatusClientLeft && waited < 2*time.Second
		response := tallied{time.Now(), customer, isBad, isBad && !isImpatient}
		t.subject(path).add(response)
		t.subject(allRoutes).add(response)
	}
}

// noteRestart ends the demand for an alarm, because a gateway that starts has seen nothing yet.
func (t *tally) noteRestart() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, s := range t.subjects {
		s.all = nil
		s.mostUnservedSince = time.Time{}
		s.onlyBadSince = time.Time{}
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

func (s *subject) add(r tallied) {
	e := s.byCustomer[r.customer]
	if e == nil {
		e = &experience{}
		s.byCustomer[r.customer] = e
	}

	s.all = append(s.all, r)
	e.last = r.at
	if r.isBad {
		e.badInARow++
		e.hadBad = true
		s.bad = append(s.bad, r)
		s.goodInARow = 0
		return
	}

	if e.badInARow > 0 { // the outage may be over, and the others just haven't tried again
		s.mostUnservedSince = time.Time{}
	}
	e.badInARow = 0
	s.lastGood = r.at
	s.goodInARow++
}

// judge demands an alarm if any subject does, and calm if all do. Call it every second, and say what status shows.
func (t *tally) judge(now time.Time, hasProblem bool) (demand verdict, why string) {
	t.mu.Lock()
	defer t.mu.Unlock()

	demand = mustBeCalm
	why = "no outage has lasted, or it's over"
	for _, name := range slices.Sorted(maps.Keys(t.subjects)) {
		s := t.subjects[name]
		s.update(now, name == wholeGateway)

		// A partial failure may come and go, so it only has to have shown.
		lasted, isPartlyDown := s.isPartlyDown(now)
		hasShown := now.Sub(t.lastProblem) < lasted && !hasProblem

		switch {
		case s.isDue(s.mostUnservedSince, now), s.isDue(s.onlyBadSince, now):
			demand = mustAlarm
			why = "most customers have been unserved by " + name
		case isPartlyDown && !hasShown:
			demand = mustAlarm
			why = "most requests to " + name + " have failed for " + lasted.String()
		case name == allRoutes && t.routesWithBad() < 2: // it's no excuse for an alarm that the one bad route doesn't explain
		case demand == mustBeCalm && !s.isCalm(now, t.hadProblem):
			demand = eitherWay
		}
	}

	t.hadProblem = hasProblem
	if hasProblem {
		t.lastProblem = now
	}
	return demand, why
}

// routesWithBad returns the number of routes that have had a bad response.
func (t *tally) routesWithBad() (n int) {
	for name, s := range t.subjects {
		if name != wholeGateway && name != allRoutes && len(s.bad) > 0 {
			n++
		}
	}
	return n
}

// update notes since when most customers have been served, or unserved.
func (s *subject) update(now time.Time, isAboutRefusals bool) {
	// A customer that has sent nothing for a while is neither served nor unserved.
	var served, unserved, badSinceGood int
	for _, e := range s.byCustomer {
		isActive := now.Sub(e.last) < 50*time.Second
		switch {
		case isActive && e.badInARow == 0:
			served++
		case isActive && e.badInARow >= 3:
			unserved++
		}

		if e.badInARow > 0 && e.last.After(s.lastGood) {
			badSinceGood++
		}
	}

	// One or two refused customers may have made a mistake of their own, unless there are no others.
	customers := len(s.byCustomer)
	few := min(3, customers)
	holdSince(&s.mostServedSince, 2*served > customers, now)
	holdSince(&s.mostUnservedSince, 2*unserved > customers && (unserved >= few || !isAboutRefusals), now)

	// With few requests, or with bursts, most customers are never active at once. Then it's enough that all responses are bad.
	holdSince(&s.onlyBadSince, badSinceGood >= few && now.Sub(s.lastGood) >= time.Minute, now)
}

// isDue reports whether an outage that began at a time has to be seen by now. That takes a minute, and over ten bad
// responses that keep coming.
func (s *subject) isDue(began, now time.Time) bool {
	if began.IsZero() || now.Sub(began) < time.Minute {
		return false
	}

	counted := during(s.bad, began.Add(shortFault), now.Add(-checkDelay))
	return len(counted) > 10 && counted[len(counted)-1].at.Sub(began) >= 2*shortFault
}

// isPartlyDown reports whether a partial failure has to have been seen by now, and for how long it has lasted.
func (s *subject) isPartlyDown(now time.Time) (lasted time.Duration, isDue bool) {
	const steady, crashing = 2 * time.Minute, 210 * time.Second
	if s.mostlyFails(now, steady, 5*time.Second, 0.75) {
		return steady, true
	}
	return crashing, s.mostlyFails(now, crashing, 30*time.Second, 0.7)
}

// mostlyFails reports whether a share of the requests has failed in the last window, at about 300 requests a minute.
// Most customers must have been hit, and most requests in each step of the window.
func (s *subject) mostlyFails(now time.Time, window, step time.Duration, share float64) bool {
	for end := now; now.Sub(end) < window; end = end.Add(-step) {
		if failed, all := countFailed(during(s.all, end.Add(-step), end)); 2*failed <= all {
			return false
		}
	}

	recent := during(s.all, now.Add(-window), now)
	byCustomer := map[int][]tallied{}
	for _, r := range recent {
		byCustomer[r.customer] = append(byCustomer[r.customer], r)
	}

	hit := 0
	for _, own := range byCustomer {
		if failed, all := countFailed(own); 2*failed > all {
			hit++
		}
	}

	failed, all := countFailed(recent)
	isBusy := float64(all) >= 280*window.Minutes()
	return isBusy && float64(failed) >= share*float64(all) && 4*hit > 3*len(s.byCustomer)
}

// isCalm reports whether the subject gives no reason for a problem. hadProblem is true if status had one a second ago.
func (s *subject) isCalm(now time.Time, hadProblem bool) bool {
	if len(s.bad) == 0 {
		return true
	}

	everBad := 0
	for _, e := range s.byCustomer {
		if e.hadBad {
			everBad++
		}
	}
	lastBad := s.bad[len(s.bad)-1].at

	wasShort := lastBad.Sub(s.bad[0].at) < shortFault
	isOneCustomersMistake := everBad == 1 && len(s.byCustomer) > 1
	isTooLate := !hadProblem && now.Sub(lastBad) > checkDelay+time.Second
	areMostServed := !s.mostServedSince.IsZero() && now.Sub(s.mostServedSince) >= time.Minute
	isLongOver := now.Sub(lastBad) >= 5*time.Minute && s.goodInARow >= 15
	return wasShort || isOneCustomersMistake || isTooLate || areMostServed || isLongOver
}

// during returns the responses from one time until before another.
func during(all []tallied, from, to time.Time) []tallied {
	compare := func(r tallied, t time.Time) int { return r.at.Compare(t) }
	first, _ := slices.BinarySearchFunc(all, from, compare)
	end, _ := slices.BinarySearchFunc(all, to, compare)
	return all[first:end]
}

func countFailed(responses []tallied) (failed, all int) {
	for _, r := range responses {
		if r.isFailed {
			failed++
		}
	}
	return failed, len(responses)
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
