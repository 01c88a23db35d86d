package traffic

import (
	"bytes"
	"cmp"
	"maps"
	"math/bits"
	"slices"

	"github.com/google/uuid"
)

// tick is the number of a check. The first one is above reach, so that 0 stands for "long ago".
type tick = int64

// Lengths of time, in checks.
const (
	halfMinute = 3
	minute     = 6
	reach      = 60 // how long a vote is kept: ten minutes
)

const (
	enoughVoters = 3  // a poll with fewer customers in the last minute adds the votes of earlier ones
	toleratedBad = 10 // an outage of half a minute needs more bad requests than this

	// An API that keeps crashing never fails for half a minute, so a poll also remembers its latest checks.
	rememberedChecks = 18
	enoughBadChecks  = 11

	enoughCalmChecks = 2 // number of calm checks in a row that end a problem
)

// vote is what a customer got between its last two checks with a request.
type vote struct {
	last  tick
	bad   int   // number of its bad requests; 0 unless it suffers
	cause Cause // cause of the last bad request
}

// poll has the votes on one question.
type poll struct {
	votes map[uuid.UUID]vote

	since     tick   // first of the checks in a row at which most have suffered; 0 after a calm one
	bad       int    // number of the sufferers' bad requests at those checks
	badChecks uint32 // one bit for each check, set if most suffered and bad requests came; the lowest is the latest
}

func (p *poll) add(now tick, project uuid.UUID, c counts) {
	if p.votes == nil {
		p.votes = map[uuid.UUID]vote{}
	}
	p.votes[project] = vote{now, c.suffered(), c.cause}
}

// result is the outcome of a poll at one check.
type result struct {
	voters      int
	suffering   int   // number of voters that suffer
	bad         int   // number of their bad requests
	newBad      int   // number of those that came since the last check
	cause       Cause // what most of them got last
	last        tick  // tick of the last request
	isAnonymous bool  // true if the only vote is that of the anonymous requests

	mostSuffer bool
	isDue      bool // true if most have suffered long enough for a problem to begin
}

// count counts the votes, and forgets the old ones.
func (p *poll) count(now tick) (r result) {
	maps.DeleteFunc(p.votes, func(_ uuid.UUID, v vote) bool { return now-v.last >= reach })

	causes := map[Cause]int{}
	for _, project := range p.voters(now) {
		v := p.votes[project]
		r.voters++
		r.last = max(r.last, v.last)
		if v.bad == 0 {
			continue
		}

		r.suffering++
		r.bad += v.bad
		causes[v.cause]++
		if v.last == now {
			r.newBad += v.bad
		}
	}

	r.cause = mostFrequent(causes)
	r.mostSuffer = 2*r.suffering > r.voters
	return r
}

// voters returns the customers of the last minute, or the latest few if those aren't enough.
func (p *poll) voters(now tick) (recent []uuid.UUID) {
	for project, v := range p.votes {
		if now-v.last < minute {
			recent = append(recent, project)
		}
	}
	if len(recent) >= enoughVoters {
		return recent
	}

	// Ties are decided the same way each time, so that the result doesn't flicker.
	latest := slices.SortedFunc(maps.Keys(p.votes), func(a, b uuid.UUID) int {
		return cmp.Or(cmp.Compare(p.votes[b].last, p.votes[a].last), bytes.Compare(a[:], b[:]))
	})
	return latest[:min(len(latest), enoughVoters)]
}

func mostFrequent(causes map[Cause]int) Cause {
	if len(causes) == 0 {
		return Cause{}
	}

	// Ties are decided the same way each time, so that the problem's text doesn't flicker.
	return slices.MaxFunc(slices.Collect(maps.Keys(causes)), func(a, b Cause) int {
		return cmp.Or(cmp.Compare(causes[a], causes[b]), cmp.Compare(a.Status, b.Status), cmp.Compare(a.Text, b.Text))
	})
}

// judge remembers the result of a check, and returns it with isDue set. Call it once at each check.
func (p *poll) judge(now tick, r result) result {
	p.badChecks = (p.badChecks << 1) % (1 << rememberedChecks)
	switch {
	case !r.mostSuffer:
		p.since = 0
		p.bad = 0
	case p.since == 0:
		p.since = now
		p.bad = r.bad
	default:
		p.bad += r.newBad
	}

	// Votes stand while their customers are silent, and must not raise a problem after the outage is over.
	if !r.mostSuffer || r.newBad == 0 {
		return r
	}

	p.badChecks |= 1
	hasLasted := now-p.since >= halfMinute && p.bad > toleratedBad
	keepsReturning := bits.OnesCount32(p.badChecks) >= enoughBadChecks
	r.isDue = hasLasted || keepsReturning
	return r
}

// alarm says whether a route, or the whole gateway, has a problem.
type alarm struct {
	isOn       bool
	calmChecks int    // number of checks in a row at which most haven't suffered
	shown      result // the last result in which most suffered
}

// update notes the result of a check, and returns the one that describes the problem, if there is one.
func (a *alarm) update(r result) (shown result, isOn bool) {
	a.calmChecks = min(a.calmChecks+1, enoughCalmChecks)
	if r.mostSuffer {
		a.calmChecks = 0
		a.shown = r
	}

	a.isOn = (a.isOn || r.isDue) && a.calmChecks < enoughCalmChecks
	return a.shown, a.isOn
}

// routePoll has the votes on one route. Anyone can send anonymous requests, so those are kept apart.
type routePoll struct {
	customers, anonymous poll
	customerHidden       tick // last check with a bad request that had HidesCustomer
	alarm                alarm
}

func (p *routePoll) add(now tick, project uuid.UUID, c counts) {
	if c.hidesCustomer {
		p.customerHidden = now
	}

	if project == anonymous {
		p.anonymous.add(now, project, c)
	} else {
		p.customers.add(now, project, c)
	}
}

// judge returns the result of the customers, or that of the anonymous requests if no customer votes.
func (p *routePoll) judge(now tick) result {
	ofCustomers := p.customers.judge(now, p.customers.count(now))

	// Good preflights aren't counted, so it takes a served customer to show that they work again.
	if areServed := ofCustomers.last == now && !ofCustomers.mostSuffer; areServed {
		p.anonymous = poll{}
	}
	ofAnonymous := p.anonymous.judge(now, p.anonymous.count(now))
	ofAnonymous.isAnonymous = true

	// A browser doesn't send a request whose preflight has failed, and a failed FindCredential names no project. So the
	// customer just falls silent, and the votes from before would hide the outage.
	areStuck := p.customerHidden > ofCustomers.last && now-ofCustomers.last >= halfMinute
	if ofCustomers.voters == 0 || (areStuck && ofAnonymous.mostSuffer) {
		return ofAnonymous
	}
	return ofCustomers
}

// isIdle reports whether the route has neither votes nor a problem.
func (p *routePoll) isIdle() bool {
	return len(p.customers.votes)+len(p.anonymous.votes) == 0 && !p.alarm.isOn
}
