package middleware

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/ratelimit"
)

// limit describes one kind of limit of the policy.
type limit struct {
	name   string      // name in the RateLimit header
	hit    usage.Limit // name under which usage records its refusals
	code   string      // error code of a refusal with 429
	usedUp string      // text of a refusal; %d is the allowed number

	// inCredits is true if it counts credits instead of requests. usedUp then gets what is left, what is allowed, and the cost.
	inCredits bool
}

// quota is the state of one limit. The zero quota means that there is no limit.
type quota struct {
	*limit
	used, allowed int64
	cost          int64         // credits that the request needs; only for a limit in credits
	window        time.Duration // length of the period that it counts
	reset         time.Time     // end of that period
}

func (q quota) exists() bool { return q.allowed > 0 }

func (q quota) remaining() int64 { return max(0, q.allowed-q.used) }

// need returns how much a request takes from the quota.
func (q quota) need() int64 {
	if q.inCredits {
		return q.cost
	}
	return 1
}

// requestsLeft returns how many requests like this one still fit.
func (q quota) requestsLeft() int64 {
	if !q.exists() || q.need() == 0 {
		return math.MaxInt64
	}
	return q.remaining() / q.need()
}

// secondsLeft returns the time until the reset. It's rounded up, so that a client that waits that long retries in
// the next period.
func (q quota) secondsLeft(now time.Time) int64 { return ratelimit.CeilSeconds(q.reset.Sub(now)) }

// tightest returns the quota that has the fewest requests left. List the quotas in the order in which they reset:
// a later one wins a tie, since a client that has used up both has to wait for that one.
func tightest(quotas ...quota) (tightest quota) {
	for _, q := range quotas {
		if q.exists() && q.requestsLeft() <= tightest.requestsLeft() {
			tightest = q
		}
	}
	return tightest
}

// problem returns the 429 for a request that the quota has refused.
func (q quota) problem(now time.Time) *Problem {
	numbers := []any{q.allowed}
	if q.inCredits {
		numbers = []any{q.remaining(), q.allowed, q.cost}
	}

	return &Problem{
		Status: fasthttp.StatusTooManyRequests, Code: q.code, Text: fmt.Sprintf(q.usedUp, numbers...),
		RetryAfter: q.secondsLeft(now), isUsedUp: q.window > ratelimit.Length,
	}
}

// setSingleHeaders sets the usual X-Ratelimit headers, which can show only one quota.
func (q quota) setSingleHeaders(c *fasthttp.RequestCtx) {
	setHeader(c, "X-Ratelimit-Limit", strconv.FormatInt(q.allowed, 10))
	setHeader(c, "X-Ratelimit-Remaining", strconv.FormatInt(q.remaining(), 10))
	setHeader(c, "X-Ratelimit-Reset", strconv.FormatInt(q.reset.Unix(), 10))
}

// addToLists adds the quota to those that the two headers of the IETF's draft-ietf-httpapi-ratelimit-headers have.
func (q quota) addToLists(c *fasthttp.RequestCtx, now time.Time) {
	q.setLists(c, now, c.Response.Header.Peek("Ratelimit-Policy"), c.Response.Header.Peek("Ratelimit"))
}

// setLists sets those two headers to the given lists, followed by this quota. There, q is the quota, w the window in
// seconds, r what remains, and t the seconds until the reset.
func (q quota) setLists(c *fasthttp.RequestCtx, now time.Time, policies, states []byte) {
	setHeader(c, "Ratelimit-Policy", withMember(policies, q.name, parameter{'q', q.allowed}, parameter{'w', int64(q.window / time.Second)}))
	setHeader(c, "Ratelimit", withMember(states, q.name, parameter{'r', q.remaining()}, parameter{'t', q.secondsLeft(now)}))
}

type parameter struct {
	name  byte
	value int64
}

// withMember returns a list with a further member like "day";r=5;t=60.
func withMember(before []byte, name string, parameters ...parameter) string {
	list := append(make([]byte, 0, 256), before...)
	if len(list) > 0 {
		list = append(list, ", "...)
	}

	list = append(append(append(list, '"'), name...), '"')
	for _, p := range parameters {
		list = strconv.AppendInt(append(list, ';', p.name, '='), p.value, 10)
	}
	return string(list)
}
