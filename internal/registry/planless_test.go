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
			g.must(g.create(acme, `{"plan": null}`))
			g.must(g.patch(acme, c.entry))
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

func TestCreate_RefusesProjectThatWouldEscapeEveryQuota(t *testing.T) {
	const selling = "plans: {free: {requests_per_day: 100}, pro: {credits_per_month: 900}}\n"
	for _, c := range []struct {
		file, entry string
		isRefused   bool
	}{
		{selling, `{}`, true},
		{selling + "default: {requests_per_minute: 5}", `{"name": "acme"}`, true},
		{selling, `{"requests_per_hour": 5, "caller_requests_per_day": 5}`, true},
		{selling, `{"credits_per_month": null}`, true},
		{selling, `{"suspended": "fully"}`, true}, // it can be resumed

		{selling, `{"plan": "free"}`, false},
		{selling, `{"plan": null}`, false},
		{selling, `{"credits_per_day": 5}`, false},
		{selling, `{"credits_per_month": "unlimited"}`, false},
		{selling + "default: {requests_per_month: 5}", `{}`, false},
		{selling + "routes: {/: {auth: {roles: [service_role], plans: [free, pro]}}}", `{}`, false},
		{"plans: {free: {requests_per_day: 100}, staff: {requests_per_minute: 5}}", `{}`, false},
		{"{}", `{}`, false},
	} {
		inBubble(t, func(t *testing.T, db *table) {
			err := start(t, db, c.file).create(acme, c.entry)
			if (err != nil) != c.isRefused || (err != nil && !strings.Contains(err.Error(), `"plan": null`)) {
				t.Errorf("creating %s with %q: got error %v, want a refusal that names the way out: %t", c.entry, c.file, err, c.isRefused)
			}
		})
	}
}

func TestCreate_StaysRepeatableAfterPlansGetQuotas(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		g := start(t, db, "{}")
		g.must(g.create(acme, `{"name": "acme"}`))

		g.setFile("plans: {free: {requests_per_day: 100}}")
		if err := g.create(acme, `{"name": "acme"}`); err != nil {
			t.Errorf("repeating a sign-up without a plan: got %v, want success", err)
		}
	})
}
