package registry

import (
	"cmp"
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

func TestPatch_RefusesToTakeAwayTheLastQuota(t *testing.T) {
	const (
		selling = "default: {requests_per_minute: 5}\nplans: {free: {requests_per_day: 100}, pro: {credits_per_month: 900}}\n"
		onPro   = `{"plan": "pro"}`
		cancel  = `{"plan": null}`
	)
	for _, c := range []struct {
		name, file, entry, patch string
		isRefused                bool
	}{
		{name: "the plan", entry: onPro, patch: cancel, isRefused: true},
		{name: "null as a confirmation", entry: onPro, patch: `{"plan": null, "credits_per_month": null}`, isRefused: true},
		{name: "with a suspension, which can be lifted", entry: onPro, patch: `{"plan": null, "suspended": "fully"}`, isRefused: true},
		{name: "its own quota", entry: `{"credits_per_day": 5}`, patch: `{"credits_per_day": null}`, isRefused: true},
		{name: "an earlier unlimited", entry: `{"plan": "pro", "requests_per_day": "unlimited"}`, patch: cancel, isRefused: true},
		{name: "a plan that the file has lost", entry: `{"plan": "gold"}`, patch: cancel, isRefused: true},

		{name: "confirmed", entry: onPro, patch: `{"plan": null, "credits_per_month": "unlimited"}`},
		{name: "another plan", entry: onPro, patch: `{"plan": "free"}`},
		{name: "its own quota remains", entry: `{"plan": "pro", "credits_per_day": 5}`, patch: cancel},
		{name: "the plan remains", entry: `{"plan": "pro", "credits_per_month": 5}`, patch: `{"credits_per_month": null}`},
		{name: "it never had one", entry: cancel, patch: `{"name": "acme", "plan": null}`},
		{name: "it was unlimited", entry: `{"plan": "pro", "credits_per_month": "unlimited"}`, patch: `{"plan": null, "credits_per_month": null}`},
		{name: "the default has one", file: "default: {credits_per_day: 5}\nplans: {pro: {credits_per_month: 900}}", entry: onPro, patch: cancel},
		{name: "a plan has none", file: "plans: {pro: {credits_per_month: 900}, staff: {}}", entry: onPro, patch: cancel},
		{name: "routes need a plan", file: selling + "routes: {/: {auth: {roles: [service_role], plans: [pro]}}}", entry: onPro, patch: cancel},
	} {
		inBubble(t, func(t *testing.T, db *table) {
			earlier := start(t, db, "plans: {pro: {}, gold: {}}")
			earlier.must(earlier.create(acme, c.entry))

			err := start(t, db, cmp.Or(c.file, selling)).patch(acme, c.patch)
			if (err != nil) != c.isRefused || (err != nil && (outcome(err) != "invalid" || !strings.Contains(err.Error(), `"unlimited"`))) {
				t.Errorf("%s: patching %s with %s: got error %v, want a refusal that names the way out: %t", c.name, c.entry, c.patch, err, c.isRefused)
			}
		})
	}
}
