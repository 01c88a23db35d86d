package policy

import (
	"fmt"

	"github.com/google/uuid"
)

// DeniesUnlisted reports whether the policy sets unlisted_projects: deny.
func (p *Policy) DeniesUnlisted() bool { return p.orDefault().deniesUnlisted }

// unlistedProject is a project that a route or issuer admits, but that "unlisted_projects: deny" blocks unless it's registered.
type unlistedProject struct {
	id    uuid.UUID
	where location
}

// checkUnlisted records each unlistedProject for [Policy.Warnings], which checks it against the registry.
func (p *parser) checkUnlisted() {
	check := func(id uuid.UUID, line int, path ...string) {
		if project := p.policy.Project(id); project.Denied && !project.Listed() {
			p.policy.unlisted = append(p.policy.unlisted, unlistedProject{id, locationOf(p.file, line, path...)})
		}
	}

	for _, route := range p.policy.routes {
		if route.Requirement == nil {
			continue
		}
		for _, id := range route.Requirement.Projects {
			check(id, route.Line, "routes", route.Prefix)
		}
	}

	for _, issuer := range p.policy.issuers {
		for _, rule := range issuer.AllRules() {
			if !rule.Disabled {
				check(rule.Project, rule.Line, "issuers", issuer.Name)
			}
		}
	}
}

// unblockedWarnings returns warnings about projects that were blocked by the previous policy but work again under p,
// where they aren't listed. An operator may delete a customer's entry to cut off access, but doing so actually lifts
// the customer's suspension.
func (p *Policy) unblockedWarnings(previous *Policy) []error {
	if p.deniesUnlisted {
		return nil
	}

	var found messages
	if previous.DeniesUnlisted() {
		found.add(location(p.file), "unlisted_projects is no longer deny, so the keys of removed projects work again")
	}

	for _, id := range previous.IDs() {
		before := previous.Project(id)
		now := p.Project(id)
		if !now.Listed() && !now.Removed && before.Suspended {
			found.add(location(p.file), "%s was suspended; without its entry, it has access again, with the default limits; "+
				"restore the entry, or set unlisted_projects: deny, which refuses all unlisted projects, even their lock holders", describeProject(id, before.Name))
		}
	}
	return found.list(p.file, "warnings")
}

func describeProject(id uuid.UUID, name string) string {
	if name == "" {
		return "project " + id.String()
	}
	return fmt.Sprintf("project %s (%s)", id, name)
}
