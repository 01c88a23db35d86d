package middleware

import (
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// The limits that the store counts.
var (
	projectMinute = [...]*limit{
		ratelimit.Locks: {
			name: "locks", hit: usage.LocksPerMinute, code: CodeRateLimited,
			usedUp: "The project has used all %d lock requests for this minute.",
		},
		ratelimit.Requests: {
			name: "requests", hit: usage.PerMinute, code: CodeForwardLimited,
			usedUp: "The project has used all %d requests for this minute.",
		},
	}
	callerMinute = &limit{
		name: "caller", hit: usage.CallerPerMinute, code: CodeForwardLimited,
		usedUp: "This user or address has used all %d requests for this minute.",
	}
	callerDay = &limit{
		name: "caller-day", hit: usage.CallerPerDay, code: CodeForwardLimited,
		usedUp: "This user or address has used all %d requests for this day (UTC).",
	}
)

// countedQuota returns the tightest quota in a result of the store: the project's, or one of the caller's.
func countedQuota(counter ratelimit.Counter, r ratelimit.Result) quota {
	// Reset is the end of the current minute, which may be midnight. So take the day from the start of that minute.
	midnight := ratelimit.DayStart(r.Reset.Add(-ratelimit.Length)).Add(ratelimit.DayLength)

	return tightest(
		quota{limit: projectMinute[counter], used: r.Used, allowed: r.Limit, window: ratelimit.Length, reset: r.Reset},
		quota{limit: callerMinute, used: r.CallerUsed, allowed: r.CallerLimit, window: ratelimit.Length, reset: r.Reset},
		quota{limit: callerDay, used: r.CallerDayUsed, allowed: r.CallerDayLimit, window: ratelimit.DayLength, reset: midnight},
	)
}

// setQuotaHeaders sets the headers for the tightest quota of a decision. A request that isn't counted gets none.
func setQuotaHeaders(c *fasthttp.RequestCtx, counter ratelimit.Counter, d store.Decision) {
	if q := countedQuota(counter, d.Quota); q.exists() {
		q.replaceHeaders(c, d.At)
	}
}

// replaceHeaders makes the headers show only this quota. A request that waits, has a fence or takes a limited route
// has several decisions, and the last one counts.
func (q quota) replaceHeaders(c *fasthttp.RequestCtx, now time.Time) {
	q.setSingleHeaders(c)
	q.setLists(c, now, nil, nil)
}
