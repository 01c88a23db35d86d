package traffic

import (
	"cmp"
	"maps"
	"slices"

	"github.com/google/uuid"
)

// tick is the number of an interval. The first one is above reach, so that 0 stands for "long ago".
type tick = int64

// Lengths of time, in intervals.
const (
	minute     = 11 // one less than a minute has, because a result stands until the next check
	halfMinute = 6
	reach      = 120 // how far back a quiet poll looks: ten minutes
)

const (
	enoughRequests  = 20 // a poll with fewer requests in the last minute looks further back
	enoughCustomers = 3  // a poll with fewer customers adds the votes of earlier ones
	toleratedBad    = 10 // a problem needs more bad requests than this
	checksInARow    = 3  // number of checks that have to find a problem before it counts
)

// period has a customer's requests of one interval, without those that a later good one has cancelled.
type period struct {
	tick                   tick
	good, failed, doubtful int32
}

func (p period) bad() int      { return int(p.failed + p.doubtful) }
func (p period) requests() int { return int(p.good) + p.bad() }

// vote has a customer's recent requests.
type vote struct {
	periods  []period // the oldest comes first
	lastGood tick
	cause    Cause // cause of the last bad request
}

func (v *vote) add(now tick, c counts) {
	if c.good > 0 {
		v.lastGood = now
		for i := range v.periods {
			v.periods[i].doubtful = 0
		}
	}

	v.cause = cmp.Or(c.cause, v.cause)
	v.periods = append(v.periods, period{now, c.good, c.failed, c.doubtful})
}

// forget cancels the failures that are over a minute old and were followed by a good request. It also drops the periods
// that a poll no longer looks at.
func (v *vote) forget(now tick) {
	later := 0 // number of requests after the period
	for i := range slices.Backward(v.periods) {
		p := &v.periods[i]
		age := now - p.tick
		switch {
		case age >= reach, age >= minute && later >= enoughRequests:
			*p = period{}
		case age >= minute && p.tick <= v.lastGood:
			p.failed = 0
		}
		later += p.requests()
	}
	v.periods = slices.DeleteFunc(v.periods, func(p period) bool { return p.requests() == 0 })
}

// last returns the tick of the customer's last request.
func (v *vote) last() tick { return v.periods[len(v.periods)-1].tick }

// sum returns the numbers of the customer's requests from a tick on.
func (v *vote) sum(from tick) (good, bad int) {
	for _, p := range v.periods {
		if p.tick >= from {
			good += int(p.good)
			bad += p.bad()
		}
	}
	return good, bad
}

// suffers reports whether the customer's bad requests outnumber its good ones, from a tick on.
//
// Clients slow down when their requests fail or hang, so their earlier good requests could stay in the majority for the
// whole minute. So a customer also suffers if it has had only bad requests for half a minute.
func (v *vote) suffers(now, from tick) bool {
	good, bad := v.sum(from)
	hasOnlyBad := v.last() > v.lastGood && now-v.lastGood >= halfMinute
	return bad > good || hasOnlyBad
}

// poll has the votes on one question.
type poll struct {
	votes map[uuid.UUID]*vote
}

func (p *poll) add(now tick, project uuid.UUID, c counts) {
	if p.votes == nil {
		p.votes = map[uuid.UUID]*vote{}
	}
	if p.votes[project] == nil {
		p.votes[project] = &vote{}
	}
	p.votes[project].add(now, c)
}

// result is the outcome of a poll at one check.
type result struct {
	voters      int
	suffering   int   // number of voters that suffer
	bad         int   // number of their bad requests
	cause       Cause // what most of them got last
	last        tick  // tick of the last request
	isAnonymous bool  // true if the only vote is that of the anonymous requests
}

func (r result) isBad() bool { return 2*r.suffering > r.voters && r.bad > toleratedBad }

// judge counts the votes. Call it once in each interval.
func (p *poll) judge(now tick) (r result) {
	for project, v := range p.votes {
		if v.forget(now); len(v.periods) == 0 {
			delete(p.votes, project)
		}
	}

	from := p.start(now)
	addsEarlier := p.countVoters(from) < enoughCustomers
	causes := map[Cause]int{}
	for _, v := range p.votes {
		ownFrom := from
		if isEarlier := v.last() < from; isEarlier {
			if !addsEarlier {
				continue
			}
			ownFrom = 0
		}

		r.voters++
		r.last = max(r.last, v.last())
		if v.suffers(now, ownFrom) {
			_, bad := v.sum(0) // also those before the poll's start, or one busy customer could hide several quiet ones
			r.suffering++
			r.bad += bad
			causes[v.cause]++
		}
	}

	r.cause = mostFrequent(causes)
	return r
}

// start returns the first tick that the poll judges: a minute ago, or earlier if that has too few requests.
func (p *poll) start(now tick) tick {
	var byAge [reach]int
	for _, v := range p.votes {
		for _, period := range v.periods {
			byAge[now-period.tick] += period.requests()
		}
	}

	total := 0
	for age, requests := range byAge {
		total += requests
		if age+1 >= minute && total >= enoughRequests {
			return now - tick(age)
		}
	}
	return 0
}

func (p *poll) countVoters(from tick) (n int) {
	for _, v := range p.votes {
		if v.last() >= from {
			n++
		}
	}
	return n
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

// streak is the number of checks in a row that have found a problem.
type streak int

// confirms notes the result of a check, and reports whether the problem has lasted long enough.
func (s *streak) confirms(isBad bool) bool {
	if isBad {
		*s = min(*s+1, checksInARow)
	} else {
		*s = 0
	}
	return *s == checksInARow
}

// routePoll has the votes on one route. Anyone can send anonymous requests, so those are kept apart.
type routePoll struct {
	customers, anonymous poll
	preflightFailed      tick
	streak               streak
}

func (p *routePoll) add(now tick, project uuid.UUID, c counts) {
	if c.hasPreflight {
		p.preflightFailed = now
	}

	if project == anonymous {
		p.anonymous.add(now, project, c)
	} else {
		p.customers.add(now, project, c)
	}
}

// judge returns the result of the customers, or that of the anonymous requests if no customer votes.
func (p *routePoll) judge(now tick) result {
	ofCustomers := p.customers.judge(now)
	ofAnonymous := p.anonymous.judge(now)
	ofAnonymous.isAnonymous = true

	// A browser doesn't send a request whose preflight has failed. So its customer just falls silent, and the votes
	// from before would hide the outage.
	areStuck := p.preflightFailed > ofCustomers.last && now-ofCustomers.last >= halfMinute
	if ofCustomers.voters == 0 || (areStuck && !ofCustomers.isBad()) {
		return ofAnonymous
	}
	return ofCustomers
}

func (p *routePoll) isEmpty() bool { return len(p.customers.votes)+len(p.anonymous.votes) == 0 }
