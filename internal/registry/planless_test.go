package registry

import (
	"fmt"
	"strings"
	"testing"
)

func TestPlanless_WarnsOnlyIfAProjectIsUnlimitedByMistake(t *testing.T) {
	const selling = "plans: {free: {requests_per_day: 100}}\n"
	for _, c := range []struct {
		file, entry string
		want        bool
	}{
		{selling, `{}`, true},
		{selling, `{"max_leases": 5, "caller_requests_per_minute": 5}`, true},
		{selling + "default: {caller_requests_per_minute: 5}", `{}`, true},
		{selling + "routes: {/: {auth: deny}, /v1: {auth: required}}", `{}`, true},
		{"routes: {/v1: {auth: required}}\nplans: {free: {routes: {/v1: {requests_per_minute: 5}}}}", `{}`, true},

		{selling, `{"plan": "free"}`, false},
		{selling, `{"requests_per_hour": 5}`, false},
		{selling, `{"suspended": "fully"}`, false},
		{selling + "default: {requests_per_minute: 5}", `{}`, false},
		{selling + "routes: {/: {auth: {roles: [service_role], plans: [free]}}, /health: {auth: off}}", `{}`, false},
		{"plans: {free: {max_leases: 1}}", `{}`, false},
	} {
		inBubble(t, func(t *testing.T, db *table) {
			g := start(t, db, c.file)
			g.must(g.create(acme, c.entry))
			settle()

			project, err := g.Project(acme)
			g.must(err)
			isInStatus := strings.Contains(fmt.Sprint(g.Warnings()), "have no plan")
			if isInResponse := project.LacksPlan(g.Policy()); isInStatus != c.want || isInResponse != c.want {
				t.Errorf("%s with %q: a warning in status: %t, in the response: %t; want %t", c.entry, c.file, isInStatus, isInResponse, c.want)
			}

			g.must(g.patch(acme, `{"plan": "free"}`))
			settle()
			if warnings := g.Warnings(); len(warnings) > 0 {
				t.Errorf("%s with %q: after assigning a plan, the warnings are %q, want none", c.entry, c.file, warnings)
			}
		})
	}
}
