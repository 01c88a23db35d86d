package ineffective

import "github.com/project-locks/gateway/configs/policy"

// usageLimits are the limits that are compared with a project's usage.
var usageLimits = []string{"requests_per_day", "requests_per_month", "credits_per_day", "credits_per_month"}

// UsageInMemory returns the warnings about a policy for a gateway that keeps usage in its memory.
func UsageInMemory(p *policy.Policy) (warnings []string) {
	for _, name := range usageLimits {
		if p.Sets(name) {
			warnings = append(warnings, p.Warning(p.Line(name), name, "each gateway counts by itself, and a restart refills the quota, "+
				"because usage is kept in memory; keep the audit history in the store, or in Redis or PostgreSQL (GATEWAY_AUDIT_HISTORY)"))
		}
	}
	return warnings
}
