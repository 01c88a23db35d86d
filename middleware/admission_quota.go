package middleware

import (
	"fmt"
	"strconv"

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

// tighter returns the quota that has fewer requests left: the project's or the caller's.
func tighter(project ratelimit.Result) (quota ratelimit.Result, ofCaller bool) {
	caller := project
	caller.Limit, caller.Used = project.CallerLimit, project.CallerUsed
	if caller.Limit == ratelimit.Unlimited || project.Limit != ratelimit.Unlimited && project.Remaining() < caller.Remaining() {
		return project, false
	}
	return caller, true
}

// setQuotaHeaders sets the usual headers for the state of a quota, and those of the IETF's
// draft-ietf-httpapi-ratelimit-headers. A request that isn't counted gets none.
func setQuotaHeaders(c *fasthttp.RequestCtx, counter ratelimit.Counter, d store.Decision) {
	quota, ofCaller := tighter(d.Quota)
	if quota.Limit == ratelimit.Unlimited {
		return
	}
	name := `"` + quotas[counter].name + `"`
	if ofCaller {
		name = `"caller"`
	}
	limit, remaining := strconv.FormatInt(quota.Limit, 10), strconv.FormatInt(quota.Remaining(), 10)
	setHeader(c, "X-Ratelimit-Limit", limit)
	setHeader(c, "X-Ratelimit-Remaining", remaining)
	setHeader(c, "X-Ratelimit-Reset", strconv.FormatInt(quota.Reset.Unix(), 10)) // Unix seconds of the window's end
	setHeader(c, "Ratelimit-Policy", name+";q="+limit+";w=60")
	setHeader(c, "Ratelimit", name+";r="+remaining+";t="+strconv.FormatInt(quota.RetryAfter(d.At), 10))
}

// overQuota is the response to a request that a quota has refused.
func overQuota(counter ratelimit.Counter, d store.Decision) *Problem {
	who, limit := "The project", d.Quota.Limit
	if d.Quota.OverCallerLimit() {
		who, limit = "This user or address", d.Quota.CallerLimit
	}
	return &Problem{
		Status: fiber.StatusTooManyRequests, Code: quotas[counter].code, RetryAfter: d.Quota.RetryAfter(d.At),
		Text: fmt.Sprintf("%s has used all %d %s for this minute.", who, limit, quotas[counter].requests),
	}
}
