package policy

import (
	"slices"
	"testing"
)

func TestPlans_HaveCreditsFeaturesAndLimitsPerRoute(t *testing.T) {
	policy := parse(t, inProject("{plan: free, billing_day: 17}")+`
send_plan: true
default:
  credits_per_month: 1000
  routes: {/scrape/: {requests_per_minute: 60}}
plans:
  pro: {}
  free:
    credits_per_day: 100
    routes: {/scrape: {requests_per_minute: 5}}
routes:
  /: {auth: off}
  /scrape: {auth: required, cost: 5, cost_header: X-Credits-Used}
  /export: {auth: {roles: [service_role], plans: [pro]}, cost: 0}`)

	if got := policy.Project(billing); got.CreditsPerDay != 100 || got.CreditsPerMonth != 1000 || got.BillingDay != 17 {
		t.Errorf("project limits: got %+v, want 100 credits per day, 1000 per month and billing day 17", got.Limits)
	}
	if !policy.SendsPlan() || (*Policy)(nil).SendsPlan() {
		t.Error("SendsPlan should be true with send_plan, and false by default")
	}

	open, scrape, export := policy.Routes()[0], policy.Routes()[1], policy.Routes()[2]
	if open.HasCost || !export.HasCost || export.Cost != 0 || scrape.Cost != 5 || scrape.CostHeader != "X-Credits-Used" {
		t.Errorf("the routes are %+v, want no cost, a cost of 5 with a header, and a cost of 0", policy.Routes())
	}
	if !slices.Equal(export.Requirement.Plans, []string{"pro"}) {
		t.Errorf("/export admits the plans %q, want pro", export.Requirement.Plans)
	}

	for plan, want := range map[string]int64{"free": 5, "pro": 60, "": 60} {
		if got, _ := scrape.RequestsPerMinute(plan); got != want {
			t.Errorf("/scrape admits %d requests per minute on plan %q, want %d", got, plan, want)
		}
	}
	if limit, _ := open.RequestsPerMinute("free"); open.IsLimited() || limit != 0 {
		t.Error("/ has a limit, although only /scrape is limited")
	}
}

func TestPlans_Mistakes(t *testing.T) {
	const route = "routes:\n  /a: "
	const limited = "routes: {/a: {}}\nplans:\n  free:\n    routes: "
	wantErrors(t, map[string]string{
		route + "{cost: -1}":                                   "2: from 0 to 1000000000",
		route + "{cost: 0.5}":                                  "2: a whole number of credits",
		route + "{cost: '5'}":                                  "2: without quotes",
		route + "{cost: 1000000001, cost_header: X-Cost}":      "2: from 0 to 1000000000",
		route + "{cost: }":                                     "2: not nothing",
		route + "{cost: 1, billable: false}":                   "2: has both a cost and billable: false",
		route + "{cost_header: X-Cost}":                        "2: needs a cost above 0",
		route + "{cost: 0, cost_header: X-Cost}":               "2: needs a cost above 0",
		route + "{cost: 1, cost_header: Content-Length}":       "2: contains only the cost",
		route + "{cost: 1, cost_header: x-volcano-plan}":       "2: the prefix x-volcano- is reserved",
		route + "{cost: 1, cost_header: X-RateLimit-Cost}":     "2: the prefix X-RateLimit- is reserved",
		route + "{cost: 1, cost_header: 'X Cost'}":             "2: contains only the cost",
		route + "{cost: 1, cost_header: Key, key_header: key}": "2: the same as key_header",
		route + "{cost_field: n}":                              "2: cost_field needs a cost above 0",
		route + "{cost: 1, cost_field: n, cost_header: N}":     "2: has both cost_field and cost_header",
		route + "{cost: 1, cost_field: usage.total_tokens}":    "2: a field name, not a path",
		route + "{cost: 1, cost_field: $.usage.total_tokens}":  "2: a field name, not a path",
		route + `{cost: 1, cost_field: 'a"b'}`:                 "2: the name of a JSON field",
		route + "{cost: 1, cost_field: [a, b]}":                "2: write a + b",
		route + "{cost: 1, cost_field: {a: 1, b: 5}}":          "2: write a + 5*b",
		route + "{cost: 1, cost_field: a + 0.5*b}":             "2: integer factors",
		route + "{cost: 1, cost_field: a + b * 5}":             "2: write a + 5*b",
		route + "{cost: 1, cost_field: a + b*0.5}":             "2: integer factors",
		route + "{cost: 1, cost_field: a - b}":                 "2: subtraction isn't supported",
		route + "{cost: 1, cost_field: a-2*b}":                 "2: subtraction isn't supported",
		route + "{cost: 1, cost_field: a + 5*a}":               "2: has a twice",
		route + "{cost: 1, cost_field: ''}":                    "2: cost_field",
		route + "{auth: {roles: anon, plans: [pro]}}":          `2: unknown plan "pro"`,
		route + "{auth: {roles: anon, plans: }}":               "2: write a value or a list, or [] for none",
		limited + "{/b: {requests_per_minute: 5}}":             "4: plans.free.routes./b: unknown route; check the spelling, or add it to routes at the top level",
		limited + "{/a/b: {requests_per_minute: 5}}":           "4: add it to routes",
		limited + "{/A: {requests_per_minute: 5}}":             "4: did you mean /a (line 1)?",
		limited + "{/a: {}}":                                   "4: has no limit",
		limited + "{/a: 5}":                                    "4: must be a mapping",
		limited + "{/a: {requests_per_month: 5}}":              "4: use requests_per_day",
		limited + "{/a: &l {requests_per_minute: 5}, /a/: *l}": "4: duplicate of line 4",
		inProject("billing_day: 32"):                           "3: from 1 to 31",
		inProject("billing_day: 0"):                            "3: from 1 to 31",
		inProject("billing_day: 2026-11-17"):                   "3: a day of the month",
		inProject("credits_per_year: 5"):                       "3: use credits_per_day or credits_per_month",
		inProject("routes: {/a: {requests_per_minute: 5}}"):    "3: unknown field",
		"send_plan: yes":                                       "1: true or false",
	})
}
