package limitdef

import (
	"strconv"
	"strings"
)

// This file has the words in a policy.Explanation that code depends on.

// UnlimitedWord is the Value of a limit that isn't set anywhere. Users also write it for a limit's maximum, whose Value is
// then the number.
const UnlimitedWord = "unlimited"

// SourceProject is the Source of a limit that the project's own entry sets.
const SourceProject = "project"

// SourceBuiltIn is the source of a limit that the policy doesn't set.
const SourceBuiltIn = "built in"

// SourcePlan returns the Source of a limit that a plan sets.
func SourcePlan(name string) string { return "plan " + name }

// Amount returns how much a limit with this Field and Value allows. That is Unlimited if it isn't set, is lifted, or
// is an option like billing_day.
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
