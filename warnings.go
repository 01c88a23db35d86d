package gateway

import (
	"fmt"
	"slices"

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/setup/ineffective"
)

func (g *Gateway) warn(warnings []string) {
	for _, warning := range warnings {
		g.log.Warn("check the settings", "warning", warning)
	}
}

// mismatches returns the warnings about a policy together with the settings. An embedded gateway has few: there,
// limits and issuers work without an upstream.
func (g *Gateway) mismatches(p *policy.Policy) []string {
	if !g.serving.Load() {
		return g.usageWarnings(p)
	}
	warnings := ineffective.Settings(g.settings, p)
	if !g.settings.AuditHistory.Memory { // the app may have a history of its own
		warnings = append(warnings, g.usageWarnings(p)...)
	}
	return warnings
}

// policyWarnings returns all warnings about the current policy.
func (g *Gateway) policyWarnings() []string {
	current := g.policy.Current()
	return slices.Concat(current.Warnings(), g.mismatches(current))
}

// policyStatus is the response of /policy.
type policyStatus struct {
	policy.Status
	Warnings []string `json:"warnings,omitempty"`
}

func (g *Gateway) policyStatus() policyStatus {
	return policyStatus{g.policy.Status(), g.policyWarnings()}
}

// policyProblem returns an error while the file differs from the current policy because it was refused. It leaves the
// reason to /policy, which is behind the admin password.
func (g *Gateway) policyProblem() error {
	status := g.policy.Status()
	if status.LastError == "" {
		return nil
	}
	return fmt.Errorf("GATEWAY_POLICY_FILE: the changed file was refused, so version %s still applies; "+
		"see /policy or the service log, and correct the file", status.Version)
}
