package policy

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/project-locks/gateway/auth"
)

// checkScopes warns if a token could lose permissions by having extra scopes. People expect scopes to be additive, but
// only the first matching rule applies. A token that has the scopes of both this rule and an earlier one therefore gets
// only the earlier rule's permissions.
func (p *parser) checkScopes(rule auth.IssuerRule, earlier []auth.IssuerRule) {
	for i, first := range earlier {
		if !losesPermissions(first, rule) {
			continue
		}

		both, isPossible := ruleForBoth(first, rule)
		if isPossible && !slices.ContainsFunc(earlier[:i], func(other auth.IssuerRule) bool { return shadows(other, both) }) {
			p.warnf(rule.Line, "a token that also has the scopes of the rule on line %d gets only that rule's permissions, "+
				"because the first matching rule wins; add the following rule above that one: %s", first.Line, formatRule(both))
			return
		}
	}
}

// losesPermissions reports whether the later rule grants a permission that the first rule doesn't. It considers only
// rules that require different scopes but grant the same role in the same project.
func losesPermissions(first, later auth.IssuerRule) bool {
	isSameCaller := first.Project == later.Project && first.ProjectClaim == later.ProjectClaim && first.Role == later.Role
	if !isSameCaller || first.Disabled || later.Disabled {
		return false
	}

	hasOwnScope := func(a, b auth.IssuerRule) bool { return len(a.Scopes) > 0 && !includes(b.Scopes, a.Scopes) }
	if !hasOwnScope(first, later) || !hasOwnScope(later, first) {
		return false
	}

	granted := auth.Principal{Permissions: permissionsOf(first)}
	return slices.ContainsFunc(permissionsOf(later), func(permission string) bool { return !granted.Can(permission) })
}

func permissionsOf(rule auth.IssuerRule) []string {
	if rule.Role == auth.ServiceRole && rule.Permissions == nil {
		return []string{"*"}
	}
	return rule.Permissions
}

// ruleForBoth returns a rule that combines the permissions of two rules and matches only tokens that match both.
// isPossible reports whether such a token can exist.
func ruleForBoth(first, later auth.IssuerRule) (both auth.IssuerRule, isPossible bool) {
	isPossible = true
	narrow := func(a, b []string) []string { // an empty list accepts any value
		if len(a) == 0 || len(b) == 0 {
			return union(a, b)
		}
		common := slices.DeleteFunc(slices.Clone(a), func(value string) bool { return !slices.Contains(b, value) })
		isPossible = isPossible && len(common) > 0
		return common
	}

	both = first
	both.Audiences = narrow(first.Audiences, later.Audiences)
	both.AnyAudience = first.AnyAudience && later.AnyAudience
	both.Subjects = narrow(first.Subjects, later.Subjects)
	both.Scopes = union(first.Scopes, later.Scopes)
	both.Permissions = union(permissionsOf(first), permissionsOf(later))

	both.Claims = map[string][]string{}
	maps.Copy(both.Claims, first.Claims)
	for name, values := range later.Claims {
		both.Claims[name] = narrow(first.Claims[name], values)
	}
	return both, isPossible
}

func union(a, b []string) []string {
	return slices.Concat(a, slices.DeleteFunc(slices.Clone(b), func(value string) bool { return slices.Contains(a, value) }))
}

// formatRule formats a rule as a one-line YAML mapping for the policy file.
func formatRule(rule auth.IssuerRule) string {
	audience := "audience: " + quotedList(rule.Audiences)
	if rule.AnyAudience {
		audience = "any_audience: true"
	}

	fields := []string{audience, "scopes: " + quotedList(rule.Scopes)}
	if len(rule.Subjects) > 0 {
		fields = append(fields, "subjects: "+quotedList(rule.Subjects))
	}

	var claims []string
	for _, name := range slices.Sorted(maps.Keys(rule.Claims)) {
		claims = append(claims, fmt.Sprintf("%q: %s", name, quotedList(rule.Claims[name])))
	}
	if len(claims) > 0 {
		fields = append(fields, "claims: {"+strings.Join(claims, ", ")+"}")
	}

	if rule.ProjectClaim != "" {
		fields = append(fields, "project_claim: "+strconv.Quote(rule.ProjectClaim))
	} else {
		fields = append(fields, "project: "+rule.Project.String())
	}
	if rule.Role != auth.AuthUser {
		fields = append(fields, "role: "+string(rule.Role))
	}

	fields = append(fields, "permissions: "+quotedList(rule.Permissions))
	return "{" + strings.Join(fields, ", ") + "}"
}

func quotedList(values []string) string {
	quoted := make([]string, len(values))
	for i, value := range values {
		quoted[i] = strconv.Quote(value)
	}
	return "[" + strings.Join(quoted, ", ") + "]"
}
