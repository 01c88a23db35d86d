package request_test

import (
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/project-locks/gateway/internal/audit/eventcode"
)

// expectation is what the gateway's status must show, given the responses that the customers got.
type expectation int

const (
	eitherWay expectation = iota
	mustAlarm
	mustNotAlarm
)

// The timings that the manual guarantees.
const (
	shortFault = 20 * time.Second // a shorter fault raises no alarm, so its requests don't count toward a deadline
	checkDelay = 10 * time.Second // maximum time until status reflects a response
)

// tally records the responses that the customers got, for each route, for all routes together, and for the gateway as a whole.
type tally struct {
	mu       sync.Mutex
	subjects map[string]*subject

	hadProblem  bool      // true if the previous check found a problem
	lastProblem time.Time // when a check last found one
}

const (
	wholeGateway = "the gateway"
	allRoutes    = "all routes together"
)

// subject holds the responses for one route, all routes together, or the whole gateway.
type subject struct {
	byCustomer map[int]*customerHistory
	all        []observation // oldest first
	bad        []observation
	lastGood   time.Time
	goodInARow int

	mostUnservedSince, mostServedSince, onlyBadSince time.Time // zero while the condition is false
}

// observation is one response that a customer got.
type observation struct {
	at       time.Time
	customer int
	isBad    bool
	isFailed bool // true if it's bad, and the client can't have caused it
}

// customerHistory summarizes the responses that one customer got.
type customerHistory struct {
	last      time.Time
	badInARow int
	hadBad    bool
}

// add records a response. A refusal counts against the whole gateway. A failure counts against its route and all routes.
// Each route has one path.
func (t *tally) add(customer int, path string, status int, waited time.Duration, reachedAPI bool) {
	t.mu.Lock()
	defer t.mu.Unlock()

	isRefusal := status == http.StatusUnauthorized || status == http.StatusForbidden || status == http.StatusNotFound
	t.subject(wholeGateway).add(observation{time.Now(), customer, isRefusal, false})
	if reachedAPI || !isRefusal {
		isBad := status != http.StatusOK && !isRefusal
		isImpatient := status == eventcode.StatusClientLeft && waited < 2*time.Second
		response := observation{time.Now(), customer, isBad, isBad && !isImpatient}
		t.subject(path).add(response)
		t.subject(allRoutes).add(response)
	}
}

// noteRestart stops requiring an alarm, because a restarted gateway has seen no requests yet.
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
		t.subjects[name] = &subject{byCustomer: map[int]*customerHistory{}}
	}
	return t.subjects[name]
}

func (s *subject) add(r observation) {
	e := s.byCustomer[r.customer]
	if e == nil {
		e = &customerHistory{}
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

// check returns mustAlarm if any subject requires an alarm, and mustNotAlarm if none justifies one. Call it every second,
// with hasProblem set if status currently shows a problem.
func (t *tally) check(now time.Time, hasProblem bool) (expected expectation, why string) {
	t.mu.Lock()
	defer t.mu.Unlock()

	expected = mustNotAlarm
	why = "no outage has lasted, or it's over"
	for _, name := range slices.Sorted(maps.Keys(t.subjects)) {
		s := t.subjects[name]
		s.update(now, name == wholeGateway)

		// A partial failure may come and go, so it's enough that status showed it at some point.
		lasted, isPartlyDown := s.isPartlyDown(now)
		hasShown := now.Sub(t.lastProblem) < lasted && !hasProblem

		switch {
		case s.isDue(s.mostUnservedSince, now), s.isDue(s.onlyBadSince, now):
			expected = mustAlarm
			why = "most customers have been unserved by " + name
		case isPartlyDown && !hasShown:
			expected = mustAlarm
			why = "most requests to " + name + " have failed for " + lasted.String()
		case name == allRoutes && t.routesWithBad() < 2: // with one bad route, only that route can justify an alarm
		case expected == mustNotAlarm && !s.isHealthy(now, t.hadProblem):
			expected = eitherWay
		}
	}

	t.hadProblem = hasProblem
	if hasProblem {
		t.lastProblem = now
	}
	return expected, why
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

// update tracks how long most customers have been served or unserved.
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

	// With few requests, or with bursts, most customers are never active at the same time. Then it's enough that all responses are bad.
	holdSince(&s.onlyBadSince, badSinceGood >= few && now.Sub(s.lastGood) >= time.Minute, now)
}

// isDue reports whether status must by now show an outage that started at began. That requires a minute to have passed,
// and more than ten bad responses spread over time.
func (s *subject) isDue(began, now time.Time) bool {
	if began.IsZero() || now.Sub(began) < time.Minute {
		return false
	}

	counted := during(s.bad, began.Add(shortFault), now.Add(-checkDelay))
	return len(counted) > 10 && counted[len(counted)-1].at.Sub(began) >= 2*shortFault
}

// isPartlyDown reports whether status must have shown a partial failure by now, and how long the failure has lasted.
func (s *subject) isPartlyDown(now time.Time) (lasted time.Duration, isDue bool) {
	const steady, crashing = 2 * time.Minute, 210 * time.Second
	if s.mostlyFails(now, steady, 5*time.Second, 0.75) {
		return steady, true
	}
	return crashing, s.mostlyFails(now, crashing, 30*time.Second, 0.7)
}

// mostlyFails reports whether at least share of the requests in the last window failed, at about 300 per minute or more.
// Most customers must have been affected, and most requests must have failed in each step of the window.
func (s *subject) mostlyFails(now time.Time, window, step time.Duration, share float64) bool {
	for end := now; now.Sub(end) < window; end = end.Add(-step) {
		if failed, all := countFailed(during(s.all, end.Add(-step), end)); 2*failed <= all {
			return false
		}
	}

	recent := during(s.all, now.Add(-window), now)
	byCustomer := map[int][]observation{}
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

// isHealthy reports whether nothing in the subject justifies a problem. hadProblem is true if status had one a second ago.
func (s *subject) isHealthy(now time.Time, hadProblem bool) bool {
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

// during returns the responses in the interval [from, to).
func during(all []observation, from, to time.Time) []observation {
	compare := func(r observation, t time.Time) int { return r.at.Compare(t) }
	first, _ := slices.BinarySearchFunc(all, from, compare)
	end, _ := slices.BinarySearchFunc(all, to, compare)
	return all[first:end]
}

func countFailed(responses []observation) (failed, all int) {
	for _, r := range responses {
		if r.isFailed {
			failed++
		}
	}
	return failed, len(responses)
}

// holdSince sets *since to when a condition became true, or to zero while it's false.
func holdSince(since *time.Time, isTrue bool, now time.Time) {
	switch {
	case !isTrue:
		*since = time.Time{}
	case since.IsZero():
		*since = now
	}
}
