package policy

import (
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/setup/permission"
)

// maxRules limits the number of rules per issuer, because a token may have to be checked against all of them.
const maxRules = 1000

// rules parses an issuer's list of rules. It never returns nil.
func (p *parser) rules(n *yaml.Node) []auth.IssuerRule {
	rules := []auth.IssuerRule{}
	switch {
	case n.Kind != yaml.SequenceNode:
		p.errorf(n.Line, "must be a list, not %s; begin each rule with a dash, or write [] to deny all callers", describe(n))
		return rules
	case len(n.Content) > maxRules:
		p.errorf(n.Line, "more than %d rules; use lists of subjects, or project_claim", maxRules)
		return rules
	}

	p.items(n, func(item *yaml.Node) {
		before := p.errs.count
		rule := auth.IssuerRule{Role: auth.AuthUser, Line: item.Line}
		p.fields(item, p.ruleFields(&rule))
		if p.errs.count == before { // don't report an invalid field twice
			p.checkRule(rule, rules)
		}
		rule.Disabled = rule.Disabled || p.errs.count > before // so that an invalid rule isn't reported as shadowing a later one
		rules = append(rules, rule)
	})
	return rules
}

// ruleFields returns the parsers for a rule's fields.
func (p *parser) ruleFields(rule *auth.IssuerRule) fields {
	choices := func(n *yaml.Node, parse func(*yaml.Node) string) []string {
		values := listOf(p, n, parse)
		rule.Disabled = rule.Disabled || len(values) == 0
		return values
	}

	return fields{
		"audience":      func(n *yaml.Node) { rule.Audiences = choices(n, p.exact) },
		"any_audience":  func(n *yaml.Node) { rule.AnyAudience = p.flag(n) },
		"subjects":      func(n *yaml.Node) { rule.Subjects = choices(n, p.exact) },
		"project":       func(n *yaml.Node) { rule.Project = p.projectID(n) },
		"project_claim": func(n *yaml.Node) { rule.ProjectClaim = p.exact(n) },
		"role":          func(n *yaml.Node) { rule.Role = oneOf(p, n, auth.AuthUser, auth.Guest, auth.ServiceRole) },
		"permissions":   func(n *yaml.Node) { rule.Permissions = listOf(p, n, p.permission) },
		"scopes":        func(n *yaml.Node) { rule.Scopes = p.scopeList(n) },
		"claims": func(n *yaml.Node) {
			rule.Claims = map[string][]string{}
			before := p.errs.count
			p.mapping(n, func(key, value *yaml.Node) { rule.Claims[p.claimName(key)] = choices(value, p.claimValue) })
			if len(rule.Claims) == 0 && p.errs.count == before {
				p.errorf(n.Line, "contains no claim, so it would match every token; write something like {groups: admins}")
			}
		},
	}
}

func (p *parser) scopeList(n *yaml.Node) []string {
	isEmptyList := n.Kind == yaml.SequenceNode && len(n.Content) == 0
	if isEmptyList || isEmpty(n) {
		p.errorf(n.Line, "is empty, so it restricts nothing; list the scopes that a token must have, as in [orders:write]")
		return nil
	}
	return boundedList(p, n, p.exact)
}

func (p *parser) claimName(n *yaml.Node) string {
	name := p.exact(n)
	if (name == "scope" || name == "scp") && !isTagged(n) {
		p.warnf(n.Line, "claims must match exactly, so a token that has several scopes in one string gets 401; "+
			"list the required scopes in the rule's scopes field instead")
	}
	return name
}

// claimValue parses a value into the string that a token's claim must match.
func (p *parser) claimValue(n *yaml.Node) string {
	switch {
	case isScalar(n, "!!bool"):
		return strconv.FormatBool(p.flag(n))
	case isScalar(n, "!!int") && plainNumber.MatchString(n.Value):
		return n.Value
	case n.Style == 0 && slices.Contains([]string{"yes", "no", "on", "off"}, strings.ToLower(n.Value)):
		p.errorf(n.Line, "is read as a string, so it never matches a boolean; write true or false, or put the text in quotes")
		return ""
	case n.Kind == yaml.MappingNode:
		p.errorf(n.Line, "must not be a mapping; specify a nested claim with dots, as in realm_access.roles: admin")
		return ""
	case meantAs(n) == asList && !strings.ContainsAny(n.Value, ",;") && !strings.Contains(n.Value, " - "):
		name, _ := p.plainWord(n) // group names often contain spaces
		return name
	}
	return p.exact(n)
}

// permission parses a permission name or "*".
func (p *parser) permission(n *yaml.Node) string {
	if isScalar(n, "!!str") && n.Value == "*" {
		return n.Value
	}

	before := p.errs.count
	name := p.exact(n)
	if strings.ContainsAny(name, ", |") && p.errs.count == before {
		p.errorf(n.Line, "a permission can't contain a comma, space or |; write several as a list, as in [locks.manage, admin]")
	}
	return name
}

func (p *parser) checkRule(rule auth.IssuerRule, earlier []auth.IssuerRule) {
	if err := rule.Check(); err != nil {
		p.errorf(rule.Line, "%w", err)
		return
	}

	p.warnAboutRule(rule)
	if i := slices.IndexFunc(earlier, func(first auth.IssuerRule) bool { return shadows(first, rule) }); i >= 0 {
		p.errorf(rule.Line, "this rule has no effect, because the one on line %d matches all its tokens first; "+
			"move it above that one, or make that one narrower", earlier[i].Line)
		return
	}
	p.checkScopes(rule, earlier)
}

// warnAboutRule warns about likely mistakes in a rule that don't depend on the other rules.
func (p *parser) warnAboutRule(rule auth.IssuerRule) {
	isNarrowed := len(rule.Scopes) > 0 || len(rule.Claims) > 0 || len(rule.Subjects) > 0
	if rule.AnyAudience && !isNarrowed && !rule.Disabled {
		p.warnf(rule.Line, "any_audience accepts every token from this issuer, even one that was meant for another service; "+
			"add scopes, claims or subjects")
	}

	for _, warning := range permission.Warnings(rule.Role, rule.Permissions) {
		p.warnf(rule.Line, "permissions: %s", warning)
	}
}

// shadows reports whether the first rule matches every token that the later rule matches.
func shadows(first, later auth.IssuerRule) bool {
	coversAudiences := first.AnyAudience || includes(first.Audiences, later.Audiences)
	if first.Disabled || later.Disabled || !coversAudiences {
		return false
	}
	if len(first.Subjects) > 0 && !includes(first.Subjects, later.Subjects) {
		return false
	}
	if len(first.Scopes) > 0 && !includes(later.Scopes, first.Scopes) {
		return false
	}
	for name, values := range first.Claims {
		if !includes(values, later.Claims[name]) {
			return false
		}
	}
	return true
}

// includes reports whether the second list is a subset of the first. It returns false if the second list is empty,
// because an empty list means "any value".
func includes(all, some []string) bool {
	return len(some) > 0 && !slices.ContainsFunc(some, func(value string) bool { return !slices.Contains(all, value) })
}
