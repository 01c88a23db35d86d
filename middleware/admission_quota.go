package middleware

import (
	"cmp"
	"fmt"
	"strconv"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// quotas has the name of each quota, the error code when it's exhausted, and what it counts.
var quotas = [...]struct{ name, code, requests string }{
	ratelimit.Locks:    {"locks", CodeRateLimited, "lock requests"},
	ratelimit.Requests: {"requests", CodeForwardLimited, "requests"},
}

// quotaScope says whose requests a limit counts, and for how long.
type quotaScope struct {
	name    string // name in the RateLimit header; if it's empty, the counter's name is used
	seconds string // length of the window
	who     string // subject of the sentence in a refusal, like "The project"
	period  string // name of the window in a refusal
}

var (
	projectMinute = &quotaScope{seconds: "60", who: "The project", period: "this minute"}
	callerMinute  = &quotaScope{name: "caller", seconds: "60", who: "This user or address", period: "this minute"}
	callerDay     = &quotaScope{name: "caller-day", seconds: "86400", who: "This user or address", period: "this day (UTC)"}
)

// tighter returns the quota that has the fewest requests left: the project's, or one of the caller's. If several
// are used up, it returns the one that resets last, since the client has to wait for that one.
func tighter(all ratelimit.Result) (quota ratelimit.Result, of *quotaScope) {
	quota = all
	of = projectMinute

	// The quotas are considered in the order in which they reset, and a later one wins a tie.
	consider := func(other *quotaScope, limit, used int64, reset time.Time) {
		candidate := ratelimit.Result{Admitted: all.Admitted, Limit: limit, Used: used, Reset: reset}
		if quota.Limit == ratelimit.Unlimited || candidate.Remaining() <= quota.Remaining() {
			quota = candidate
			of = other
		}
	}

	if all.CallerLimit != ratelimit.Unlimited {
		consider(callerMinute, all.CallerLimit, all.CallerUsed, all.Reset)
	}
	if all.CallerDayLimit != ratelimit.Unlimited {
		// Reset is the end of the current minute, which may be midnight. So take the day from the start of that minute.
		today := ratelimit.DayStart(all.Reset.Add(-ratelimit.Length))
		consider(callerDay, all.CallerDayLimit, all.CallerDayUsed, today.Add(ratelimit.DayLength))
	}
	return quota, of
}

// setQuotaHeaders sets the usual headers for the state of a quota, and those of the IETF's
// draft-ietf-httpapi-ratelimit-headers. A request that isn't counted gets none.
func setQuotaHeaders(c *fasthttp.RequestCtx, counter ratelimit.Counter, d store.Decision) {
	quota, of := tighter(d.Quota)
	if quota.Limit == ratelimit.Unlimited {
		return
	}

	name := `"` + cmp.Or(of.name, quotas[counter].name) + `"`
	limit := strconv.FormatInt(quota.Limit, 10)
	remaining := strconv.FormatInt(quota.Remaining(), 10)

	setHeader(c, "X-Ratelimit-Limit", limit)
	setHeader(c, "X-Ratelimit-Remaining", remaining)
	setHeader(c, "X-Ratelimit-Reset", strconv.FormatInt(quota.Reset.Unix(), 10)) // end of the window, in Unix seconds
	setHeader(c, "Ratelimit-Policy", name+";q="+limit+";w="+of.seconds)
	setHeader(c, "Ratelimit", name+";r="+remaining+";t="+strconv.FormatInt(quota.RetryAfter(d.At), 10))
}

// overQuota is the response to a request that a quota has refused.
func overQuota(counter ratelimit.Counter, d store.Decision) *Problem {
	quota, of := tighter(d.Quota)
	return &Problem{
		Status: fiber.StatusTooManyRequests, Code: quotas[counter].code, RetryAfter: quota.RetryAfter(d.At),
		Text: fmt.Sprintf("%s has used all %d %s for %s.", of.who, quota.Limit, quotas[counter].requests, of.period),

		isUsedUp: of == callerDay,
	}
}
