package console

import (
	"testing"
	"time"

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/records/usage"
)

func TestAdvice_OffersAPlanThatFitsTheUsage(t *testing.T) {
	const plans = `
plans:
  free: {requests_per_month: 100}
  small: {requests_per_month: 400}
  narrow: {requests_per_month: 600, max_leases: 1}
  pro: {requests_per_month: 1000}
  top: {requests_per_month: 9000}
`
	f := newFixture(t)
	f.console.PolicyStatus = func() policy.Status { return policy.Status{} }
	f.use(time.Now(), ada, usage.Admitted, 0, 500)
	f.use(time.Now(), ada, usage.Refused, usage.PerMonth, 1)

	for entry, want := range map[string][]string{
		"{plan: free}": {
			"set <code>caller_requests_per_day</code> too", "The plan pro fits", "<code>plan: pro</code>.", "requests_per_month: 800", "!below its plan",
		},
		"{plan: free, requests_per_month: 200}": {"<code>plan: pro</code>, and remove its own", "requests_per_month: 800", "!below its plan"},
		"{plan: top, requests_per_month: 200}":  {"Its plan top fits", "remove its own", "below its plan's 9000", "!plan: top"},
		"{plan: top}":                           {"To raise it", "requests_per_month: 18000", "! fits"},
	} {
		f.setPolicy("projects: {" + f.project.String() + ": " + entry + "}" + plans)
		f.wantOrder(projectPath(f.project), want...)
	}
}

func TestProject_SaysWhyItIsRefused(t *testing.T) {
	f := newFixture(t)
	f.use(time.Now(), ada, usage.Refused, usage.LocksPerMinute, 1)
	for text, want := range map[string][]string{
		"unlisted_projects: deny":                                     {"isn't listed", "all its requests get a 403", "!was hit"},
		"projects: {" + f.project.String() + ": {suspended: fully}}":  {"is suspended", "all its requests get a 403"},
		"projects: {" + f.project.String() + ": {suspended: partly}}": {"is suspended", "still forwarded", "was hit"},
	} {
		f.setPolicy(text)
		f.wantOrder(projectPath(f.project), want...)
	}
}
