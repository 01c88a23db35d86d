package deploy

import (
	"strings"
	"testing"
)

func TestAlerts_GiveSafeAdvice(t *testing.T) {
	file := readYAML[struct {
		Groups []struct {
			Rules []struct {
				Alert       string
				Annotations struct{ Description string }
			}
		}
	}](t, "deploy/prometheus/alerts.yaml")
	descriptions := map[string]string{}
	for _, group := range file.Groups {
		for _, rule := range group.Rules {
			descriptions[rule.Alert] = rule.Annotations.Description
		}
	}

	for alert, want := range map[string]string{
		"GatewayErrors":              `Check the "code" label`,
		"GatewayCustomersRefused":    "shows the error they get and what to do",
		"GatewayNoNewLocks":          `"gateway status" and the gateway's log show the cause`,
		"GatewayPostgresStandbyLost": "only after it has connected",
		"GatewayLeaseLimitReached":   "individual locks whose holders have stopped",
		"GatewayLeasesTakenOver":     "didn't renew them in time",
		"GatewayClockDifference":     "a jump forward ends leases early",
		"GatewayPoliciesDiffer":      "an older one lifts the suspensions that it lacks",
		"GatewaySecretsDiffer":       "leaving out any that leaked",
	} {
		if got := descriptions[alert]; !strings.Contains(got, want) {
			t.Errorf("description of %s: got %q, want it to contain %q", alert, got, want)
		}
	}
}
