package gateway

import (
	"slices"

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/setup/ineffective"
)

func (g *Gateway) warn(warnings []string) {
	for _, warning := range warnings {
		g.log.Warn("check the settings", "warning", warning)
	}
}

// mismatches returns warnings about parts of a policy and the settings that don't work together. An embedded
// gateway gets only those of limitWarnings, because its limits and issuers work without an upstream.
func (g *Gateway) mismatches(p *policy.Policy) []string {
	if !g.isServing() {
		return g.limitWarnings(p)
	}

	settings := g.settings
	settings.AdminAddr = *g.servedAdmin.Load() // an app may listen elsewhere than its settings say
	warnings := slices.Concat(ineffective.Settings(settings, p), g.dayWarnings(p))

	// With GATEWAY_AUDIT_HISTORY=memory, the warnings about usage are in there already. But usage can also be in
	// memory because of the store or the history that the app has chosen.
	if !g.settings.AuditHistory.Memory {
		warnings = append(warnings, g.usageWarnings(p)...)
	}
	return warnings
}

// limitWarnings returns the warnings about limits that depend on what the store keeps.
func (g *Gateway) limitWarnings(p *policy.Policy) []string {
	return slices.Concat(g.dayWarnings(p), g.usageWarnings(p))
}

// dayWarnings returns a warning if the policy limits a caller's day, and the app's store may not count that.
func (g *Gateway) dayWarnings(p *policy.Policy) []string {
	const field = "caller_requests_per_day"
	if !g.lacksDays.Load() || !p.Sets(field) {
		return nil
	}
	return []string{p.Warning(p.Line(field), field, "may have no effect, because Config.Store doesn't say that it counts a caller's day; "+
		"implement store.DayKeeper, or give a wrapper the method Unwrap() store.Store")}
}

// usageWarnings returns the warnings about a policy if usage is in memory.
func (g *Gateway) usageWarnings(p *policy.Policy) []string {
	if !g.usageInMemory.Load() {
		return nil
	}
	return ineffective.UsageInMemory(p)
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
