package traffic

import (
	"bytes"
	"cmp"
	"maps"
	"math/bits"
	"slices"

	"github.com/google/uuid"
)

// tick is a check's sequence number. The first check is numbered above voteTTL, so the zero value reads as "long ago".
type tick = int64

// Durations, measured in checks.
const (
	halfMinute = 3
	minute     = 6
	voteTTL    = 60 // how long a vote is kept: ten minutes
)

const (
	minVoters    = 3  // if fewer customers were active in the last minute, older votes count too
	toleratedBad = 10 // a 30-second outage raises a problem only if more than this many requests failed

	// An API in a crash loop may never be down for 30 seconds straight. To catch it, a tally also raises a problem if
	// badChecksToRaise of its last rememberedChecks checks were unhealthy.
	rememberedChecks = 18
	badChecksToRaise = 11

	healthyChecksToClear = 2 // consecutive healthy checks needed to clear a problem
)

// vote summarizes the most recent interval in which a customer sent requests.
type vote struct {
	last  tick
	bad   int   // number of failed or rejected requests; 0 unless the customer is affected
	cause Cause // cause of the last failure or rejection
}

// voteTally holds the customers' votes on one question, such as whether a route is failing.
type voteTally struct {
	votes map[uuid.UUID]vote

	since     tick   // first of the current run of checks in which most voters were affected; 0 if none
	bad       int    // number of requests that failed for affected voters during that run
	badChecks uint32 // bitmap of recent checks, newest in bit 0; 1 means most voters were affected and failures continued
}

func (t *voteTally) add(now tick, project uuid.UUID, c counts) {
	if t.votes == nil {
		t.votes = map[uuid.UUID]vote{}
	}
	t.votes[project] = vote{now, c.badIfAffected(), c.cause}
}

// voteResult is the outcome of a vote at one check.
type voteResult struct {
	voters      int
	affected    int   // number of affected voters
	bad         int   // number of requests that failed for the affected voters
	newBad      int   // how many of those failed since the last check
	cause       Cause // most common cause among affected voters
	last        tick  // tick of the last request
	isAnonymous bool  // true if this is the result of the anonymous tally

	mostAffected bool
	shouldRaise  bool // true if most voters have been affected long enough to raise a problem
}

// count discards expired votes and tallies the rest.
func (t *voteTally) count(now tick) (r voteResult) {
	maps.DeleteFunc(t.votes, func(_ uuid.UUID, v vote) bool { return now-v.last >= voteTTL })

	causes := map[Cause]int{}
	for _, project := range t.voters(now) {
		v := t.votes[project]
		r.voters++
		r.last = max(r.last, v.last)
		if v.bad == 0 {
			continue
		}

		r.affected++
		r.bad += v.bad
		causes[v.cause]++
		if v.last == now {
			r.newBad += v.bad
		}
	}

	r.cause = mostFrequent(causes)
	r.mostAffected = 2*r.affected > r.voters
	return r
}

// voters returns the customers active in the last minute or, if there are too few, the minVoters most recently active.
func (t *voteTally) voters(now tick) (recent []uuid.UUID) {
	for project, v := range t.votes {
		if now-v.last < minute {
			recent = append(recent, project)
		}
	}
	if len(recent) >= minVoters {
		return recent
	}

	// Break ties deterministically so that the result doesn't flap.
	latest := slices.SortedFunc(maps.Keys(t.votes), func(a, b uuid.UUID) int {
		return cmp.Or(cmp.Compare(t.votes[b].last, t.votes[a].last), bytes.Compare(a[:], b[:]))
	})
	return latest[:min(len(latest), minVoters)]
}

func mostFrequent(causes map[Cause]int) Cause {
	if len(causes) == 0 {
		return Cause{}
	}

	// Break ties deterministically so that the problem's text stays stable.
	return slices.MaxFunc(slices.Collect(maps.Keys(causes)), func(a, b Cause) int {
		return cmp.Or(cmp.Compare(causes[a], causes[b]), cmp.Compare(a.Status, b.Status), cmp.Compare(a.Text, b.Text))
	})
}

// evaluate records r and returns it with shouldRaise set. Call it exactly once per check.
func (t *voteTally) evaluate(now tick, r voteResult) voteResult {
	t.badChecks = (t.badChecks << 1) % (1 << rememberedChecks)
	switch {
	case !r.mostAffected:
		t.since = 0
		t.bad = 0
	case t.since == 0:
		t.since = now
		t.bad = r.bad
	default:
		t.bad += r.newBad
	}

	// Raise a problem only if requests are still failing. An idle customer's last vote still counts, so stale votes
	// could otherwise raise one after the outage is over.
	if !r.mostAffected || r.newBad == 0 {
		return r
	}

	t.badChecks |= 1
	hasLasted := now-t.since >= halfMinute && t.bad > toleratedBad
	isRecurring := bits.OnesCount32(t.badChecks) >= badChecksToRaise
	r.shouldRaise = hasLasted || isRecurring
	return r
}

// alarm tracks whether a problem is raised for a route or for the whole gateway.
type alarm struct {
	isOn          bool
	healthyChecks int        // consecutive checks in which at most half of the voters were affected
	shown         voteResult // the latest result in which most voters were affected
}

// update records a check's result. It reports whether the alarm is on and, if so, which result to display.
func (a *alarm) update(r voteResult) (shown voteResult, isOn bool) {
	a.healthyChecks = min(a.healthyChecks+1, healthyChecksToClear)
	if r.mostAffected {
		a.healthyChecks = 0
		a.shown = r
	}

	a.isOn = (a.isOn || r.shouldRaise) && a.healthyChecks < healthyChecksToClear
	return a.shown, a.isOn
}

// routeVotes holds the votes for one route. Anonymous requests get a separate tally because anyone can send them.
type routeVotes struct {
	customers, anonymous voteTally
	customerHidden       tick // last check that saw a failed request with HidesCustomer set
	alarm                alarm
}

func (v *routeVotes) add(now tick, project uuid.UUID, c counts) {
	if c.hidesCustomer {
		v.customerHidden = now
	}

	if project == anonymous {
		v.anonymous.add(now, project, c)
	} else {
		v.customers.add(now, project, c)
	}
}

// evaluate returns the customer tally's result. It falls back to the anonymous tally if no customer votes, or if failures
// are keeping customers from being identified.
func (v *routeVotes) evaluate(now tick) voteResult {
	customerResult := v.customers.evaluate(now, v.customers.count(now))

	// Reset the anonymous tally once customers are being served. That tally includes failed CORS preflights but not
	// successful ones, so it can't tell on its own that preflights work again.
	if areServed := customerResult.last == now && !customerResult.mostAffected; areServed {
		v.anonymous = voteTally{}
	}
	anonymousResult := v.anonymous.evaluate(now, v.anonymous.count(now))
	anonymousResult.isAnonymous = true

	// Some failures make customers look idle: a browser sends no request after a failed preflight, and a failed
	// FindCredential hook identifies no project. The customers' earlier, healthy votes would then mask the outage.
	areStuck := v.customerHidden > customerResult.last && now-customerResult.last >= halfMinute
	if customerResult.voters == 0 || (areStuck && anonymousResult.mostAffected) {
		return anonymousResult
	}
	return customerResult
}

// isIdle reports whether the route has neither votes nor a problem.
func (v *routeVotes) isIdle() bool {
	return len(v.customers.votes)+len(v.anonymous.votes) == 0 && !v.alarm.isOn
}
