package limitdef

import (
	"strconv"
	"strings"
)

// This file defines the strings in a policy.Explanation that other code depends on.

// UnlimitedWord is the value that a policy.Explanation shows for a limit that isn't set anywhere. Users can also write
// the word in a policy, as shorthand for a limit's maximum. The explanation then shows that number instead.
const UnlimitedWord = "unlimited"

// SourceProject is the Source of a limit set in the project's own entry.
const SourceProject = "project"

// SourceBuiltIn is the source of a limit that the policy doesn't set.
const SourceBuiltIn = "built in"

// SourcePlan returns the Source of a limit set by the named plan.
func SourcePlan(name string) string { return "plan " + name }

// Amount returns the amount allowed by a limit with the given Field and Value. It returns Unlimited if the limit is
// unset or set to its maximum, or if the field is an option such as billing_day.
func Amount(field, value string) int64 {
	kind := Of(field)
	isLimit := kind.Name != "" || field == "holder_reserve"

	number, err := strconv.ParseInt(value, 10, 64)
	if err != nil || !isLimit || kind.IsLiftedBy(number) {
		return Unlimited
	}
	return number
}

// IsLifted reports whether a limit with this Field and Value is set to its maximum.
func IsLifted(field, value string) bool {
	number, err := strconv.ParseInt(value, 10, 64)
	return err == nil && Of(field).IsLiftedBy(number)
}

// IsGroup reports whether the scope of a limit is a group. Any other scope is a route's prefix, or empty.
func IsGroup(scope string) bool { return scope != "" && !strings.Contains(scope, "/") }

// Label returns a limit's display name, including its scope if it has one.
func Label(field, scope string) string {
	switch {
	case scope == "":
		return field
	case IsGroup(scope):
		return field + " in group " + scope
	}
	return field + " at " + scope
}
