package status

import (
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/records/fleet"
)

func TestNotices_SayIfOutageSplitsRateLimits(t *testing.T) {
	const (
		local    = "critical store_unavailable|counts rate limits separately"
		shared   = "critical store_unavailable|!separately"
		limited  = "default: {requests_per_minute: 5}\n"
		refusing = "default: {requests_per_minute: 5, when_store_unavailable: refuse}\n"
		project  = "unlisted_projects: allow\nprojects: {6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11: "
	)

	for name, c := range map[string]struct {
		policy  string
		gateway fleet.Gateway
		want    string
	}{
		"a default limit":     {policy: limited, want: local},
		"a limit per caller":  {policy: project + "{caller_requests_per_day: 5}}", want: local},
		"a route's limit":     {policy: "routes: {/a: {auth: required}}\ndefault: {routes: {/a: {requests_per_minute: 5}}}", want: local},
		"another period":      {policy: project + "{requests_per_hour: 5}}", want: local},
		"a group's limit":     {policy: "routes: {/a: {limit_groups: g}}\ndefault: {routes: {g: {requests_per_day: 5}}}", want: local},
		"one plan allows":     {policy: refusing + "plans: {pro: {when_store_unavailable: allow}}\n" + project + "{plan: pro}}", want: local},
		"all refuse":          {policy: refusing, want: shared},
		"only quotas":         {policy: "default: {requests_per_day: 5, locks_per_minute: 5}", want: shared},
		"permits and credits": {policy: "routes: {/a: {cost: 1}}\ndefault: {concurrent_requests: 5, routes: {/a: {credits_per_day: 5}}}", want: shared},
		"a rate limit store":  {policy: limited, gateway: fleet.Gateway{RateLimitStore: "redis://cache"}, want: shared},
		"outage is reported under its cause": {
			policy: limited, gateway: fleet.Gateway{Problems: []health.Problem{health.LeasesNotPutBack.New("NOPERM")}},
			want: "critical leases_not_put_back|counts rate limits separately",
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

// oneKey is a registry with one project that has one key.
type oneKey struct{ limits policy.KeyLimits }

func (oneKey) IDs() []uuid.UUID { return []uuid.UUID{uuid.Max} }
func (oneKey) Sets(string) bool { return false }

func (r oneKey) Registration(uuid.UUID) *policy.Registration {
	return &policy.Registration{Keys: []policy.Key{{ID: "key_1", Limits: r.limits}}}
}

func TestNotices_SayIfOutageSplitsAKeysRateLimit(t *testing.T) {
	for want, limits := range map[string]policy.KeyLimits{"counts rate limits separately": {60}, "!separately": {0, 5, 5, 5, 5}} {
		p := (*policy.Policy)(nil).WithRegistry(oneKey{limits})
		scenario{policy: p, gateways: []fleet.Gateway{{Name: "a"}}, storeErr: errRefused}.want(t, "critical store_unavailable|"+want)
	}
}
