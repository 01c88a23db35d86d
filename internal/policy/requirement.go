package policy

import (
	"slices"
	"strings"

	"github.com/google/uuid"
	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/auth"
	public "github.com/project-locks/gateway/configs/policy"
)

// maxListed limits the length of each list in a requirement, since the list may be searched on every request.
const maxListed = 10_000

// Requirement specifies which callers a route admits. A public package defines it because apps pass one to GuardFor.
type Requirement = public.Requirement

// auth parses a route's auth field, which is either a keyword or a requirement.
func (p *parser) auth(n *yaml.Node, route *Route) {
	route.AuthFrom = route.Prefix
	if n.Kind == yaml.MappingNode {
		route.Auth = AuthRequirement
		route.Requirement = p.requirement(n)
		return
	}

	words := []string{authOff, authOptional, authRequired, string(auth.ServiceRole), AuthDeny}
	if !isScalar(n, "!!str") || !slices.Contains(words, n.Value) {
		found := describe(n)
		if strings.EqualFold(found, "false") {
			found += `; Helm and PyYAML read an unquoted off as false, so write "off" in quotes`
		}
		p.errorf(n.Line, "must be off, optional, required, service_role, deny or a mapping like {roles: [authenticated]}, not %s", found)
		return
	}
	route.Auth = n.Value
}

func (p *parser) requirement(n *yaml.Node) *Requirement {
	before := p.errs.count
	r := &Requirement{}
	p.fields(n, fields{
		"roles":       func(n *yaml.Node) { r.Roles = boundedList(p, n, p.role) },
		"projects":    func(n *yaml.Node) { r.Projects = boundedList(p, n, p.admittedProject) },
		"permissions": func(n *yaml.Node) { r.Permissions = p.neededPermissions(n) },
		"plans":       func(n *yaml.Node) { r.Plans = boundedList(p, n, p.usePlan) },
	})

	if r.Roles == nil && p.errs.count == before {
		p.errorf(n.Line, "roles is missing; public anon keys also have a project and may have permissions, so list the allowed roles: "+
			"service_role, authenticated, anonymous or anon")
	}
	return r
}

func (p *parser) admittedProject(n *yaml.Node) uuid.UUID {
	before := p.errs.count
	id := p.projectID(n)
	if id == uuid.Nil && p.errs.count == before {
		p.errorf(n.Line, "no credential has this project id; write the project's UUID")
	}
	return id
}

func (p *parser) neededPermissions(n *yaml.Node) []string {
	isEmptyList := n.Kind == yaml.SequenceNode && len(n.Content) == 0
	if isEmptyList || isEmpty(n) {
		p.errorf(n.Line, "is empty, so it restricts nothing; list the permissions that a caller must have, or deny all callers with auth: deny")
		return nil
	}
	return boundedList(p, n, p.permission)
}

// boundedList is like listOf but limits the length, for lists that are searched on each request.
func boundedList[T any](p *parser, n *yaml.Node, parse func(*yaml.Node) T) []T {
	switch {
	case len(n.Content) > maxListed:
		p.errorf(n.Line, "has more than %d values; list fewer", maxListed)
		return nil
	case strings.Contains(n.Value, ","):
		p.errorf(n.Line, "has several values in one string; write them as a list, as in [a, b]")
		return nil
	}
	return listOf(p, n, parse)
}

func (p *parser) role(n *yaml.Node) auth.Kind {
	return oneOf(p, n, auth.ServiceRole, auth.AuthUser, auth.Guest, auth.Anon)
}
