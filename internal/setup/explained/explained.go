// Package explained has the words in a policy.Explanation that code depends on.
package explained

// Unlimited is the Value of a limit that isn't set anywhere.
const Unlimited = "unlimited"

// ByProject is the Source of a limit that the project's own entry sets.
const ByProject = "project"

// BuiltIn is the source of a limit that the policy doesn't set.
const BuiltIn = "built in"

// ByPlan returns the Source of a limit that a plan sets.
func ByPlan(name string) string { return "plan " + name }
