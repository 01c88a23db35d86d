package admission

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/ratelimit"
)

// limitKinds maps each limit's name in the audit event to how it appears in the error text, the headers and usage.
var limitKinds = map[string]struct{ text, header, inUsage string }{
	"locks_per_minute":           {`^The project has used (all \d+ lock requests|its 1 lock request) for this minute\.`, "locks", ""},
	"requests_per_minute":        {`^The project has used (all \d+ requests|its 1 request) for this minute\.`, "requests", "requests_per_minute"},
	"route_requests_per_minute":  {`^The project has used .* for this minute on the route /scrape\.`, "route", "requests_per_minute"},
	"burst":                      {`^The project is sending requests too fast`, "burst", "requests_per_minute"},
	"caller_requests_per_minute": {`^This user or IP address has used [^.]* for this minute`, "caller", "caller_requests_per_minute"},
	"caller_requests_per_day":    {`^This user or IP address has used [^.]* for today`, "caller-day", "caller_requests_per_day"},
	"ip_requests_per_minute":     {`^This IP address has used [^.]* for this minute`, "ip", ""},
	"requests_per_day":           {`^The project has used [^.]* for today`, "day", "requests_per_day"},
	"requests_per_month":         {`^The project has used [^.]* for this month`, "month", "requests_per_month"},
	"credits_per_day":            {`^The project has \d+ of its \d+ credits? for today`, "credits-day", "credits_per_day"},
	"credits_per_month":          {`^The project has \d+ of its \d+ credits? for this month`, "credits-month", "credits_per_month"},
	"reservations":               {`^The project's remaining credits for (today|this month) \(UTC\) are reserved`, "reservations", ""},

	"requests_per_40s":         {`^The project has used [^.]* for the current period of 40 seconds\.`, "requests-40s", "requests_per_minute"},
	"caller_requests_per_hour": {`^This user or IP address has used [^.]* for this hour\.`, "caller-hour", "caller_requests_per_minute"},
	"route_requests_per_90s":   {`^The project has used [^.]* for the current period of 90 seconds on routes in the 'all' group\.`, "group-all-90s", "requests_per_minute"},

	"concurrent_requests":     {`^The project may have only \d+ requests? in progress at a time\.`, "concurrent", "requests_per_minute"},
	"credits_per_minute":      {`^The project may use \d+ credits? a minute and has \d+ left`, "credits-minute", "requests_per_minute"},
	"caller_credits_per_hour": {`^This user or IP address may use \d+ credits? an hour and has \d+ left`, "caller-credits-hour", "caller_requests_per_minute"},
}

// quotaScenario is a random policy with random traffic that continues until a request is refused.
type quotaScenario struct {
	random *rand.Rand
	policy string
	start  time.Duration // time since the start of a month

	hasTotals bool // true if the store keeps totals, as Redis does
}

func drawQuotaScenario(seed uint64) quotaScenario {
	random := rand.New(rand.NewPCG(seed, 68))
	limits := []string{fmt.Sprintf("used_up_status: %d, billing_day: %d", draw(random, 429, 429, 402), draw(random, 1, 1, 17, 31))}
	for _, field := range []struct {
		format  string
		highest int
	}{
		{"locks_per_minute: %d", 3}, {"requests_per_minute: %d", 12}, {"requests_per_minute: %d", 3}, {"burst: %d", 4},
		{"requests_per_40s: %d", 12}, {"caller_requests_per_hour: %d", 8},
		{"routes: {/scrape: {requests_per_minute: %d}, all: {requests_per_90s: 4}}", 5}, {"caller_requests_per_minute: %d", 4}, {"caller_requests_per_day: %d", 4},
		{"requests_per_day: %d", 12}, {"requests_per_month: %d", 12}, {"credits_per_day: %d", 20}, {"credits_per_month: %d", 20},
		{"concurrent_requests: %d", 5}, {"credits_per_minute: %d", 30}, {"caller_credits_per_hour: %d", 20},
	} {
		isRepeated := strings.HasPrefix(limits[len(limits)-1], strings.TrimSuffix(field.format, "%d"))
		if random.IntN(2) == 0 && !isRepeated {
			limits = append(limits, fmt.Sprintf(field.format, 1+random.IntN(field.highest)))
		}
	}

	const day = 24 * time.Hour
	return quotaScenario{
		random: random,
		policy: "default: {" + strings.Join(limits, ", ") + "}\nroutes:\n" +
			"  /: {auth: deny, ip_requests_per_minute: " + draw(random, "none", "none", "none", "1", "3") + "}\n" +
			"  /a: {auth: optional, cost: 1, limit_groups: all}\n  /scrape: {auth: optional, cost: 5}\n" +
			"  /billing: {auth: optional, billable: false, limit_groups: all}",
		start: draw(random, 3*day, 16*day, 31*day) - time.Duration(random.Int64N(int64(draw(random, 3*time.Second, time.Minute, day)))),

		hasTotals: random.IntN(2) == 0,
	}
}

func draw[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// play sends requests until one is refused. It returns that request and its reply, or zero values if all were admitted.
func (s quotaScenario) play(t *testing.T) (*LimitedGateway, call, reply) {
	time.Sleep(s.start)
	g := newLimitedGateway(t, s.policy)
	if s.hasTotals {
		g.keepModelTotals()
	}

	longestPause := draw(s.random, time.Millisecond, time.Second, 10*time.Second)
	for range 30 {
		sent := call{
			sender: draw(s.random, "service", "visitor 192.0.2.1", "visitor 192.0.2.1", "visitor 192.0.2.2"),
			path:   draw(s.random, "/a", "/a", "/a", "/scrape", "/scrape", "/scrape", "/billing", "/locks"),
			isSlow: s.random.IntN(2) == 0,
		}
		sent.isFenced = sent.sender == "service" && s.random.IntN(3) == 0

		if got := g.send(sent); got.status != http.StatusOK {
			return g, sent, got
		}
		time.Sleep(time.Duration(s.random.Int64N(int64(longestPause))))
	}
	return g, call{}, reply{}
}

func TestQuotaCheck_RefusalsReportTheRightLimitAndDelay(t *testing.T) {
	t.Parallel()
	seen := map[string]int{}
	for seed := range uint64(600) {
		var early time.Duration // a delay after which a retry must still fail
		synctest.Test(t, func(t *testing.T) {
			s := drawQuotaScenario(seed)
			g, sent, got := s.play(t)
			if got.status == 0 {
				return
			}
			seen[got.event.Limit]++

			details := fmt.Sprintf("seed %d at %v, totals: %t, with\n%s\n%+v got %d %q %v",
				seed, time.Now().UTC(), s.hasTotals, s.policy, sent, got.status, got.text, got.header)
			if mistake := got.disagreement(g.hits()); mistake != "" {
				t.Fatalf("%s\n%s", details, mistake)
			}

			seconds, _ := strconv.Atoi(got.header.Get("Retry-After"))
			wait := time.Duration(seconds) * time.Second
			if wait == 0 {
				return
			}

			early = got.tooEarly(wait, len(g.running) > 0)
			g.sleep(wait)
			if again := g.send(sent); again.status != http.StatusOK {
				t.Fatalf("%s\nAfter Retry-After, the retry got %q, want 200", details, again.text)
			}
		})

		// Play the same scenario again, but retry a little too early.
		if early > 0 {
			synctest.Test(t, func(t *testing.T) {
				g, sent, got := drawQuotaScenario(seed).play(t)
				g.sleep(early)
				if g.send(sent).status == http.StatusOK {
					t.Fatalf("seed %d: %q has a Retry-After of %s, but a retry succeeded after only %v", seed, got.text, got.header.Get("Retry-After"), early)
				}
			})
		}
	}

	for name := range limitKinds {
		if seen[name] < 5 {
			t.Errorf("only %d scenarios end with %s, want 5 or more; all: %v", seen[name], name, seen)
		}
	}
}

// tooEarly returns a wait that is too short for a retry to succeed, or 0 if any wait might be long enough. In-flight
// requests may cost less than estimated, so they can inflate Retry-After. They must not push it past a minute on their
// own, though, because the client could give up.
func (got reply) tooEarly(retryAfter time.Duration, othersRun bool) time.Duration {
	const rounding = 2 * time.Second
	switch countsEstimates := othersRun && strings.Contains(got.text, "refill at a steady rate"); {
	case !countsEstimates:
		return retryAfter - rounding
	case retryAfter > time.Minute:
		return time.Minute - rounding
	}
	return 0
}

// disagreement checks that a refusal's text, headers and usage counters refer to the same limit as its audit event.
// It returns "" if all agree.
func (got reply) disagreement(hits map[string]int64) string {
	e := got.event
	kind, isKnown := limitKinds[e.Limit]

	wantHits := map[string]int64{}
	if kind.inUsage != "" {
		wantHits[kind.inUsage] = 1
	}

	remaining := max(0, e.QuotaLimit-e.QuotaUsed)
	hasPolicy := strings.Contains(got.header.Get("RateLimit-Policy"), fmt.Sprintf("%q;q=%d;", kind.header, e.QuotaLimit))
	hasState := regexp.MustCompile(fmt.Sprintf(`%q;r=%d\b`, kind.header, remaining)).MatchString(got.header.Get("RateLimit"))
	single := got.header.Get("X-RateLimit-Remaining") + " of " + got.header.Get("X-RateLimit-Limit")
	isFinal := got.status != http.StatusTooManyRequests || got.header.Get("X-Should-Retry") != ""
	wait, _ := strconv.Atoi(got.header.Get("Retry-After"))
	passesSoon := wait <= 60 && !strings.Contains(got.text, " today") && !strings.Contains(got.text, " month")

	switch {
	case !isKnown || !regexp.MustCompile(kind.text).MatchString(got.text):
		return fmt.Sprintf("The audit event names the limit %q, but the text doesn't", e.Limit)
	case !hasPolicy || !hasState || single != fmt.Sprintf("%d of %d", remaining, e.QuotaLimit):
		return fmt.Sprintf("The audit event has %d of %d for %s, but the headers don't", e.QuotaUsed, e.QuotaLimit, e.Limit)
	case e.Limit != "burst" && strings.Contains(got.header.Get("RateLimit"), "burst"):
		return "RateLimit shows the burst, which hasn't refused the request"
	case !maps.Equal(hits, wantHits):
		return fmt.Sprintf("Usage has %v, want %v", hits, wantHits)
	case wait > 60 && !isFinal:
		return "The client is told to retry after more than a minute"
	case passesSoon && (isFinal || got.header.Get("Retry-After") == ""):
		return "The refusal passes within a minute, but the client isn't told to retry"
	}
	return ""
}

// InBubble runs a test with a gateway in a synctest bubble. The fake clock starts at the beginning of a month.
func InBubble(t *testing.T, policyText string, test func(*testing.T, *LimitedGateway)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) { test(t, newLimitedGateway(t, policyText)) })
}

func TestQuotaCheck_ReservedCreditsAreNotUsedUp(t *testing.T) {
	const policy = "default: {credits_per_month: 10000, used_up_status: 402}\nroutes: {/a: {auth: required, cost: 1000}}"
	InBubble(t, policy, func(t *testing.T, g *LimitedGateway) {
		for range 10 {
			g.send(call{sender: "service", path: "/a", isSlow: true})
		}

		got := g.send(call{sender: "service", path: "/a"})
		for name, want := range map[string]string{
			"Retry-After":       "1",
			"X-Should-Retry":    "",
			"X-RateLimit-Reset": strconv.FormatInt(time.Now().Unix()+1, 10),
			"RateLimit":         `"reservations";r=0;t=1, "credits-month";r=10000;t=2678400`,
		} {
			if value := got.header.Get(name); got.status != http.StatusTooManyRequests || value != want {
				t.Errorf("the 11th request got %d with %s: %q, want 429 with %q", got.status, name, value, want)
			}
		}
	})
}

func TestQuotaCheck_CostAboveTheLimitHasNoRetryAfter(t *testing.T) {
	InBubble(t, "default: {credits_per_day: 1}\nroutes: {/a: {auth: required, cost: 2}}", func(t *testing.T, g *LimitedGateway) {
		const text = "The project has 1 of its 1 credit for today (UTC) left, but this request costs 2."
		got := g.send(call{sender: "service", path: "/a"})
		if got.text != text || got.header.Get("Retry-After") != "" || got.header.Get("X-Should-Retry") != "false" {
			t.Errorf("a request that costs more than the limit: got %q with %v, want %q with X-Should-Retry: false and no Retry-After",
				got.text, got.header, text)
		}
	})
}

func TestQuotaCheck_FenceOnARouteWithoutAuthIsFree(t *testing.T) {
	const policy = "default: {credits_per_day: 5}\nroutes: {/a: {auth: required, cost: 5}, /open: {auth: off, cost: 5}}"
	InBubble(t, policy, func(t *testing.T, g *LimitedGateway) {
		for _, path := range []string{"/open", "/a", "/open"} {
			if got := g.send(call{sender: "service", path: path, isFenced: true}); got.status != http.StatusOK {
				t.Errorf("%s got %q, want 200, because only /a is charged the 5 credits", path, got.text)
			}
		}
	})
}

// admitted sends a request the given number of times and returns how many were admitted.
func (g *LimitedGateway) admitted(times int, sent call) (n int) {
	for range times {
		if g.send(sent).status == http.StatusOK {
			n++
		}
	}
	return n
}

func TestBurst_TakesTokensOnlyForAdmittedRequestsToTheAPI(t *testing.T) {
	const policy = "default: {requests_per_minute: 60, burst: 10, caller_requests_per_minute: 2, routes: {/scrape: {requests_per_minute: 3}}}\n" +
		"routes: {/a: {auth: optional}, /scrape: {auth: optional}}"
	InBubble(t, policy, func(t *testing.T, g *LimitedGateway) {
		for _, step := range []struct {
			name string
			sent call
			want int
		}{
			{"one visitor's flood", call{sender: "visitor 192.0.2.1", path: "/a"}, 2},
			{"a flood on a limited route", call{sender: "service", path: "/scrape"}, 3},
			{"lock requests", call{sender: "service", path: "/locks"}, 20},
			{"fenced requests, which get the other tokens", call{sender: "service", path: "/a", isFenced: true}, 5},
			{"another visitor", call{sender: "visitor 192.0.2.2", path: "/a"}, 0},
			{"lock requests with an empty bucket", call{sender: "service", path: "/locks"}, 20},
		} {
			if got := g.admitted(20, step.sent); got != step.want {
				t.Errorf("%s: %d of 20 were admitted, want %d", step.name, got, step.want)
			}
		}

		if counted := g.Counts.projects[ratelimit.Requests].Count; counted != 10 {
			t.Errorf("the project's per-minute counter is %d, want only the 10 that were admitted", counted)
		}
	})
}

func TestBurst_AddsNoStoreCallWhileTokensArePlentiful(t *testing.T) {
	const policy = "default: {requests_per_minute: 60, burst: 10, caller_requests_per_minute: 50}\nroutes: {/a: {auth: optional}}"
	InBubble(t, policy, func(t *testing.T, g *LimitedGateway) {
		calls := 0
		g.Counts.OnCall = func() { calls++ }
		if got := g.admitted(5, call{sender: "visitor 192.0.2.1", path: "/a"}); got != 5 || calls != 5 {
			t.Errorf("%d of 5 requests were admitted with %d calls to the store, want 5 with 5", got, calls)
		}
	})
}

func TestBurst_PendingFloodLeavesTokensForOtherCallers(t *testing.T) {
	const policy = "default: {requests_per_minute: 60, burst: 11, caller_requests_per_minute: 1}\nroutes: {/a: {auth: optional}}"
	InBubble(t, policy, func(t *testing.T, g *LimitedGateway) {
		// Each request in the flood arrives while the previous one is waiting for the store. The other requests come last.
		waiting, others := 0, 0
		g.Counts.OnCall = func() {
			if waiting++; waiting < 20 {
				g.send(call{sender: "visitor 192.0.2.1", path: "/a"})
				return
			}
			g.Counts.OnCall = nil
			others = g.admitted(6, call{sender: "service", path: "/a"})
		}

		g.send(call{sender: "visitor 192.0.2.1", path: "/a"})
		if others != 6 {
			t.Errorf("%d of 6 other requests were admitted during a flood, want all: they need just over half of the bucket", others)
		}
	})
}

func TestBurst_AppliesWhileTheStoreIsDown(t *testing.T) {
	const policy = "default: {requests_per_minute: 60, burst: 3, caller_requests_per_minute: 50}\nroutes: {/a: {auth: optional}}"
	InBubble(t, policy, func(t *testing.T, g *LimitedGateway) {
		g.Counts.isDown = true
		for _, sender := range []string{"service", "visitor 192.0.2.1"} {
			if got := g.admitted(20, call{sender: sender, path: "/a"}); got != 3 {
				t.Errorf("%s: %d of 20 were admitted, want the burst of 3", sender, got)
			}
			time.Sleep(3 * time.Second)
		}
	})
}
