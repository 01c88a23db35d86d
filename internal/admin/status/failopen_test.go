package status

import (
	"testing"

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/records/fleet"
)

func TestNotices_SayIfOutageDisablesRateLimits(t *testing.T) {
	const (
		lifted   = "critical store_unavailable|Rate limits aren't enforced"
		kept     = "critical store_unavailable|!enforced"
		limited  = "default: {requests_per_minute: 5}\n"
		refusing = "default: {requests_per_minute: 5, when_store_unavailable: refuse}\n"
		project  = "unlisted_projects: allow\nprojects: {6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11: "
	)

	for name, c := range map[string]struct {
		policy  string
		gateway fleet.Gateway
		want    string
	}{
		"a default limit":     {policy: limited, want: lifted},
		"a limit per caller":  {policy: project + "{caller_requests_per_day: 5}}", want: lifted},
		"a route's limit":     {policy: "routes: {/a: {auth: required}}\ndefault: {routes: {/a: {requests_per_minute: 5}}}", want: lifted},
		"another period":      {policy: project + "{requests_per_hour: 5}}", want: lifted},
		"a group's limit":     {policy: "routes: {/a: {limit_groups: g}}\ndefault: {routes: {g: {requests_per_day: 5}}}", want: lifted},
		"one plan allows":     {policy: refusing + "plans: {pro: {when_store_unavailable: allow}}\n" + project + "{plan: pro}}", want: lifted},
		"all refuse":          {policy: refusing, want: kept},
		"only quotas":         {policy: "default: {requests_per_day: 5, locks_per_minute: 5}", want: kept},
		"permits and credits": {policy: "routes: {/a: {cost: 1}}\ndefault: {concurrent_requests: 5, routes: {/a: {credits_per_day: 5}}}", want: kept},
		"a rate limit store":  {policy: limited, gateway: fleet.Gateway{RateLimitStore: "redis://cache"}, want: kept},
		"outage is reported under its cause": {
			policy: limited, gateway: fleet.Gateway{Problems: []health.Problem{health.LeasesNotPutBack.New("NOPERM")}},
			want: "critical leases_not_put_back|Rate limits aren't enforced",
		},
	} {
		t.Run(name, func(t *testing.T) {
			p, err := policy.Parse("policy.yaml", []byte(c.policy))
			if err != nil {
				t.Fatal(err)
			}

			c.gateway.Name = "a"
			scenario{policy: p, gateways: []fleet.Gateway{c.gateway}, storeErr: errRefused}.want(t, c.want)
		})
	}
}
