package policy

import (
	"fmt"
	"strings"
	"testing"
)

const allowUnlisted = "\nunlisted_projects: allow\n"

func TestUnlisted_MustBeStatedIfDeletingAnEntryLiftsLimits(t *testing.T) {
	const shared = `
routes: {/search: {auth: required, cost: 1}}
plans:
  monthly: {requests_per_month: 1000}
  searches: {routes: {/search: {requests_per_hour: 10}}}
  workers: {locks_per_minute: 6000}
`
	for _, test := range []struct {
		name, project, defaults string
		isRequired              bool
	}{
		{name: "a rate", project: "requests_per_minute: 60", isRequired: true},
		{name: "a window", project: "requests_per_hour: 60", isRequired: true},
		{name: "credits", project: "credits_per_month: 60", isRequired: true},
		{name: "concurrency", project: "concurrent_requests: 2", isRequired: true},
		{name: "a per-caller limit", project: "caller_requests_per_day: 60", isRequired: true},
		{name: "a plan's quota", project: "plan: monthly", isRequired: true},
		{name: "a plan's route limit", project: "plan: searches", isRequired: true},
		{name: "default limits only locks", project: "plan: monthly", defaults: "locks_per_minute: 60", isRequired: true},
		{name: "default is unlimited", project: "plan: monthly", defaults: "requests_per_day: unlimited", isRequired: true},
		{name: "default limits only callers", project: "plan: monthly", defaults: "caller_requests_per_day: 5", isRequired: true},
		{name: "default limits only a route", project: "plan: monthly", defaults: "routes: {/search: {requests_per_hour: 5}}", isRequired: true},
		{name: "default has only a rate", project: "plan: monthly", defaults: "requests_per_minute: 60", isRequired: true},
		{name: "default has only a window", project: "credits_per_day: 60", defaults: "requests_per_second: 5", isRequired: true},

		{name: "no limits", project: "name: shop, suspended: fully, revoked_keys: [a]"},
		{name: "only lock limits", project: "plan: workers, max_leases: 5"},
		{name: "an unlimited project", project: "requests_per_day: unlimited"},
		{name: "both have only a rate", project: "requests_per_hour: 600", defaults: "requests_per_minute: 60"},
		{name: "default has a quota", project: "plan: monthly", defaults: "requests_per_minute: 60, credits_per_day: 5"},
		{name: "both limit only a route", project: "plan: searches", defaults: "routes: {/search: {requests_per_hour: 5}}"},
	} {
		t.Run(test.name, func(t *testing.T) {
			text := fmt.Sprintf("projects:\n  %s: {}\n  %s: {%s}\ndefault: {%s}%s", other, billing, test.project, test.defaults, shared)
			if !test.isRequired {
				parse(t, text)
				return
			}

			_, err := Parse("p", []byte(text))
			if place := "p:3: projects." + billing.String(); err == nil || !strings.HasPrefix(err.Error(), place) {
				t.Fatalf("policy %q: got error %v, want one at %s", text, err, place)
			}

			for _, edit := range []string{"unlisted_projects: allow", "unlisted_projects: deny"} {
				if !strings.Contains(err.Error(), edit) {
					t.Errorf("got error %q, want it to suggest %q", err, edit)
				}
				parse(t, text+edit)
			}
		})
	}
}
