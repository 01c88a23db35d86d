package policy

import (
	"slices"

	"github.com/project-locks/gateway/internal/policy/limitdef"
)

// Warnings returns problems that should be fixed but don't make the file invalid. Each gives the line, the effect and the fix.
func (p *Policy) Warnings() []string {
	p = p.orDefault()
	found := messages{first: slices.Clone(p.warnings.first), count: p.warnings.count}
	for _, project := range p.unlisted {
		if !p.entry(project.id).Registered {
			// There may be a registry that p doesn't know about: a gateway opens it after loading its first policy.
			found.add(project.where, "unless it's in the registry, project %s gets 403, because unlisted_projects is deny; "+
				"if all its keys should work, add it to projects", project.id)
		}
	}

	var warnings []string
	for _, warning := range found.list(p.file, "warnings") {
		warnings = append(warnings, warning.Error())
	}
	return warnings
}

// Warning formats a warning about a line of the file in the same style as [Policy.Warnings]. Use it for problems that
// also depend on the gateway's settings. field is a name or a path, such as routes./admin.
func (p *Policy) Warning(line int, field, text string) string {
	p = p.orDefault()
	source := p.file
	if line == 0 && p.registry != nil && p.registry.Sets(field) {
		source = "GATEWAY_REGISTRY"
	}
	if limit := limitdef.Of(field); limit.OnRoute {
		field = limit.Field()
	}
	return string(locationOf(source, line, field)) + ": " + text
}

// Sets reports whether the named field, such as requests_per_minute, is set anywhere in the file or as a limit on any
// registered project. For a [Throttle], pass its AuditName. The field name would be ambiguous, because requests_per_day
// can be either a route's limit or a project's quota.
func (p *Policy) Sets(field string) bool {
	p = p.orDefault()
	return p.Line(field) > 0 || (p.registry != nil && p.registry.Sets(field))
}

// Line returns the line on which the named field first appears, or 0 if it doesn't appear.
func (p *Policy) Line(field string) int { return p.orDefault().fields[field] }
