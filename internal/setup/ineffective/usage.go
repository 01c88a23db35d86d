package ineffective

import (
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/limitdef"
)

// UsageInMemory returns the warnings that apply to p when usage is kept only in memory.
func UsageInMemory(p *policy.Policy) (warnings []string) {
	for _, name := range limitdef.UsageQuotas {
		if p.Sets(name) {
			warnings = append(warnings, p.Warning(p.Line(name), name, "each gateway counts separately, and a restart resets the quota, "+
				"because usage is kept in memory; keep the audit history in the store, or in Redis or PostgreSQL (GATEWAY_AUDIT_HISTORY)"))
		}
	}
	return warnings
}
