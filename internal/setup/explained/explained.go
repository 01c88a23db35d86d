// Package explained has the words in a policy.Explanation that code depends on.
package explained

import "strings"

// Unlimited is the Value of a limit that isn't set anywhere.
const Unlimited = "unlimited"

// ByProject is the Source of a limit that the project's own entry sets.
const ByProject = "project"

// BuiltIn is the source of a limit that the policy doesn't set.
const BuiltIn = "built in"

// ByPlan returns the Source of a limit that a plan sets.
func ByPlan(name string) string { return "plan " + name }

// IsGroup reports whether the scope of a limit is a group. Any other scope is a route's prefix, or empty.
func IsGroup(scope string) bool { return scope != "" && !strings.Contains(scope, "/") }

// Label names a limit with its scope, which may be empty.
func Label(field, scope string) string {
	switch {
	case scope == "":
		return field
	case IsGroup(scope):
		return field + " in group " + scope
	}
	return field + " at " + scope
}
