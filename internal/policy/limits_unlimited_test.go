package policy

import (
	"fmt"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/policy/limitdef"
)

func TestUnlimited_MeansTheMaximumOfEveryLimit(t *testing.T) {
	isPlanLimit := func(l limitdef.Limit) bool { return l.Owner == limitdef.Project || l.Owner == limitdef.Caller }

	for _, name := range append(limitdef.Names(isPlanLimit), "holder_reserve") {
		field, isOnRoute := strings.CutPrefix(name, "route_")
		limits := "{" + field + ": unlimited}"
		if isOnRoute {
			limits = "{routes: {/: " + limits + "}}"
		}

		want := "{" + field + " 1000000000 plan pro}"
		if strings.HasSuffix(field, "_day") || strings.HasSuffix(field, "_month") {
			want = "{" + field + " 1000000000000 plan pro}"
		}

		p := parse(t, "routes: {/: {auth: required, cost: 1}}\nplans: {pro: "+limits+"}")
		if got := fmt.Sprint(p.ExplainPlan("pro"), p.ExplainRouteLimits("pro")); !strings.Contains(got, want) {
			t.Errorf("plan %s: got limits %s, want %s", limits, got, want)
		}
	}
}

func TestUnlimited_IsRejectedInOtherFields(t *testing.T) {
	wantErrors(t, map[string]string{
		"default: {billing_day: unlimited}":                "1: must be a day",
		"routes: {/: {cost: unlimited}}":                   "1: must be a whole number",
		"routes: {/: {ip_requests_per_minute: unlimited}}": "1: must be none",
		"default: {burst: Unlimited}":                      "1: for no limit, write unlimited",
	})
}
