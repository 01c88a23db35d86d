package policy

import (
	"fmt"
	"strings"
	"testing"
)

func TestThrottles_CreditAndConcurrencyLimitsOverrideOnlySameField(t *testing.T) {
	const text = `
routes:
  /tts: {cost: 10, limit_groups: speech}
default:
  requests_per_hour: 1
  concurrent_requests: 2
  routes: {speech: {caller_requests_per_hour: 3}, /tts: {credits_per_day: 4}}
plans:
  free:
    credits_per_hour: 5
    caller_concurrent_requests: 6
    routes: {speech: {concurrent_requests: 7, caller_credits_per_hour: 8}}
`
	const speech = " route-credits-day=4 group-speech-concurrent=7 group-speech-caller-hour=3 group-speech-caller-credits-hour=8"

	for entry, want := range map[string]string{
		"{}":           "concurrent=2 requests-hour=1 route-credits-day=4 group-speech-caller-hour=3",
		"{plan: free}": "concurrent=2 caller-concurrent=6 requests-hour=1 credits-hour=5" + speech,

		"{plan: free, concurrent_requests: 1000000000, credits_per_hour: 9, caller_credits_per_day: 10, credits_per_day: 11}": "caller-concurrent=6 " +
			"requests-hour=1 credits-hour=9 caller-credits-day=10" + speech,
	} {
		p := parse(t, inProject(entry)+text+allowUnlisted)
		project := p.Project(billing)

		var got []string
		for _, w := range project.AppendThrottles(nil, routeAt(p, "/tts")) {
			got = append(got, fmt.Sprintf("%s=%d", w.HeaderName(), w.Limit))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("project %s: got windows %s, want %s", entry, got, want)
		}
	}
}

func TestThrottles_CreditAndConcurrencyErrorsSuggestAFix(t *testing.T) {
	wantErrors(t, map[string]string{
		"default: {credits_per_60s: 5}":          "1: write credits_per_minute",
		"default: {caller_credits_per_7m: 5}":    "1: use caller_credits_per_6m or caller_credits_per_8m",
		"default: {credits_per_week: 5}":         "1: use credits_per_day or credits_per_month",
		"default: {caller_credits_per_month: 5}": "1: is a day; use caller_credits_per_day",
		"default: {tokens_per_minute: 5}":        "1: 'cost_field' on the route, and use a limit like credits_per_minute",
		"default: {concurent_requests: 5}":       "1: did you mean concurrent_requests?",
		"default: {concurrent_requests: 0}":      "1: from 1 to 1000000000,",
		"routes: {/a: {concurrent_requests: 5}}": "1: limits go under routes in a plan or in default",

		"default: {" + someThrottles("", 7) + "concurrent_requests: 1, credits_per_hour: 1}": "1: at most 8",
	})
}

func TestThrottles_CreditAndConcurrencyWarnings(t *testing.T) {
	const costly = "routes: {/: {cost: 5}, /free: {cost: 0}}\n"
	wantWarnings(t, map[string]string{
		"default: {concurrent_requests: 2, caller_concurrent_requests: 2}": "1: make it lower than concurrent_requests (2)",
		"default: {credits_per_hour: 9, caller_credits_per_hour: 9}":       "1: make it lower than credits_per_hour (9)",
		"default: {requests_per_minute: 9, caller_credits_per_minute: 90}": "",
		"default: {credits_per_minute: 9, caller_requests_per_minute: 90}": "",

		costly + "default: {credits_per_minute: 10}\nplans: {a: {credits_per_hour: 611}}":    "3: credits_per_minute (10) allows only 610",
		costly + "default: {credits_per_minute: 10}\nplans: {a: {credits_per_hour: 610}}":    "",
		costly + "default: {requests_per_minute: 1}\nplans: {a: {credits_per_minute: 9000}}": "",
		costly + "default: {concurrent_requests: 1}\nplans: {a: {requests_per_day: 9000}}":   "",

		costly + "default: {credits_per_day: 100, caller_concurrent_requests: 1}":                             "",
		costly + "default: {credits_per_day: 100, caller_requests_per_minute: 9, caller_credits_per_hour: 4}": "",
		costly + "default: {credits_per_day: 100, caller_requests_per_minute: 9, caller_credits_per_hour: 5}": "2: can use up credits_per_day",

		costly + "default: {routes: {/free: {credits_per_hour: 5}}}": "2: credits_per_hour has no effect, because these requests use no credits",
		costly + "default: {routes: {/: {credits_per_hour: 5}}}":     "",
	})
}

func TestThrottles_CreditLimitOnAGroupNeedsOneRouteWithACost(t *testing.T) {
	const limit = "\ndefault: {routes: {search: {credits_per_hour: 5}}}"
	wantWarnings(t, map[string]string{
		"routes: {/a: {cost: 5, limit_groups: search}, /b: {cost: 0, limit_groups: search}}" + limit: "",
		"routes: {/a: {cost: 0, limit_groups: search}, /b: {cost: 5, limit_groups: search}}" + limit: "",
		"routes: {/a: {cost: 0, limit_groups: search}, /search: {cost: 5}}" + limit:                  "2: credits_per_hour has no effect",
	})
}

// BenchmarkParse_CreditLimits should scale linearly with the number of routes.
func BenchmarkParse_CreditLimits(b *testing.B) {
	for _, count := range []int{1_000, 10_000} {
		var routes, limits strings.Builder
		for i := range count {
			fmt.Fprintf(&routes, "  /r%d: {cost: 1}\n", i)
			fmt.Fprintf(&limits, "    /r%d: {credits_per_hour: 5}\n", i)
		}
		data := []byte("routes:\n" + routes.String() + "default:\n  routes:\n" + limits.String())

		b.Run(fmt.Sprintf("routes=%d", count), func(b *testing.B) {
			for b.Loop() {
				if _, err := Parse("policy.yaml", data); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
