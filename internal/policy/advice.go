package policy

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/text/spelling"
)

// This file builds the error messages for mistakes that are hard to spot. The messages never suggest deleting the
// faulty text, because that would often leave a valid policy that admits more callers than intended.

var (
	plainNumber      = regexp.MustCompile(`^(0|-?[1-9]\d*)$`)
	groupedNumber    = regexp.MustCompile(`^\d+([_,' \x{a0}\x{202f}]\d+)+$`)
	otherPeriod      = regexp.MustCompile(`^(\w+)_per_\w+$`)
	lockRequests     = regexp.MustCompile(`^locks?_requests?_`) // a likely guess at a field name, since the manual and usage reports say "lock requests"
	limitGuess       = regexp.MustCompile(`(?i)^(rate|((rate|request)[_-]?)?limit(s|ing)?|quotas?|throttl(e|ing)|(max[_-]?)?requests|rps|rpm|qps)$`)
	requirementField = regexp.MustCompile(`^(role|permission|project|plan)s?$`)
	gluedValue       = regexp.MustCompile(`^([a-z_]{1,40}|[a-z_]{1,30}_per_\d{1,5}[smh])(:\S|\s*=)`)
)

const missingSpace = "a field needs a colon and a space before its value, as in %s: VALUE"

// blankAdvice returns advice if text has a special space or an invisible character, and "" otherwise. It ignores
// typographic dashes and quotes, which are common in names and comments.
func blankAdvice(text string) string {
	if strings.ContainsRune(text, noBreakSpace) {
		return "has a no-break space (U+00A0); use plain spaces"
	}

	isDashOrQuote := func(c rune) bool { return unicode.In(c, unicode.Dash, unicode.Quotation_Mark) }
	return retypeAdvice(strings.Join(strings.FieldsFunc(text, isDashOrQuote), "-"))
}

// prose matches text in which no character can break YAML's syntax: a quoted string, a comment, or words separated by non-ASCII characters.
var prose = regexp.MustCompile(`"[^"]*"|'[^']*'|(^|\s)#.*|\pL+([^[:ascii:]\pL]+\pL+)+`)

// syntaxAdvice is like blankAdvice, but ignores prose, so that a harmless character doesn't hide the real mistake.
func syntaxAdvice(text string) string { return blankAdvice(prose.ReplaceAllString(text, "x")) }

// retypeAdvice returns advice if text has a typographic or invisible character, and "" otherwise.
func retypeAdvice(text string) string {
	if typographic := spelling.Typographic(text); typographic != "" {
		return "has " + typographic + "; retype it"
	}
	return ""
}

// unknownLimit reports an unknown key in a mapping of limits.
func (p *parser) unknownLimit(key, value *yaml.Node, known []string, onRoute bool) {
	known = slices.Concat(known, limitdef.SuggestedThrottles(key.Value))
	p.errorf(key.Line, "%s", cmp.Or(limitdef.Mistake(key.Value, onRoute), p.unknownField(key, value, known)))
}

// unknownField returns the error message for a key that isn't a known field.
func (p *parser) unknownField(key, value *yaml.Node, known []string) string {
	names := slices.Sorted(slices.Values(known))
	name := key.Value
	glued := gluedValue.FindStringSubmatch(name)
	meant := input.Closest(lockRequests.ReplaceAllString(name, "locks_"), names...)
	afterComma := p.inBraces && isEmpty(value)

	switch blank := blankAdvice(name); {
	case blank != "":
		return blank
	case glued != nil && (slices.Contains(names, glued[1]) || projectThrottles[glued[1]] != nil):
		return fmt.Sprintf(missingSpace, glued[1])
	case afterComma && strings.Trim(name, "0123456789") == "":
		return "inside braces, a comma starts a new field; write numbers without separators, as in 30000"
	case slices.Contains(names, name+"s"):
		return "unknown field; did you mean " + name + "s?"
	case slices.Contains(names, "limit_groups") && limitdef.OnRoute(name).Name != "":
		return "unknown field; per-route limits go under routes in a plan or in default, " +
			"as in default: {routes: {/search: {" + name + ": 5}}}; for a public route, set ip_requests_per_minute here"
	case slices.Contains(names, "auth") && requirementField.MatchString(name) && value.Kind != yaml.MappingNode:
		return "this field goes inside auth, as in auth: {roles: [service_role], permissions: [read]}; auth also takes projects and plans"
	case name == "routes" && slices.Contains(names, "revoked_keys"):
		return "unknown field; per-route limits go under routes in a plan, where they apply to every project on that plan"
	case meant != "":
		return "unknown field; did you mean " + meant + "?"
	case afterComma:
		return "inside braces, a comma starts a new field; write several values as a list, as in [a, b], or quote a value that contains a comma"
	}

	switch limits := limitsOn(lockRequests.ReplaceAllString(name, "locks_"), names); {
	case len(limits) == 0:
		return "unknown field; " + cmp.Or(usualLimits(name, names), "check its spelling and indentation: here you can use "+joinChoices(names))
	case isConvertible(name, limits):
		return "this limit isn't available for that period; convert the number and use " + joinChoices(limits)
	default:
		return "this limit doesn't exist; here you can use " + joinChoices(limits)
	}
}

// usualLimits suggests the common limits if name is a generic guess, such as rate_limit. Otherwise it returns "",
// because a specific guess like body_limit needs the full list of fields. The suggestion depends on the section being
// parsed, which it infers from the field names in known.
func usualLimits(name string, known []string) string {
	const (
		ofProject = "the usual limits are requests_per_minute, requests_per_day and locks_per_minute"
		ofRoute   = "the usual limits are requests_per_minute, requests_per_day and caller_requests_per_minute"
		reference = "; see docs/reference/policy.md#limits"
	)

	switch {
	case !limitGuess.MatchString(name):
		return ""
	case slices.Contains(known, limitdef.LocksPerMinute):
		return ofProject + reference
	case slices.Contains(known, "default"):
		return ofProject + ", which go under default, a plan or a project" + reference
	case slices.Contains(known, limitdef.RequestsPerMinute):
		return ofRoute + reference
	case slices.Contains(known, "limit_groups"):
		return ofRoute + ", which go under routes in a plan or in default; for a public route, set ip_requests_per_minute here" + reference
	}
	return ""
}

// periods lists the periods that a limit's name may end with, shortest first.
var periods = []string{"second", "minute", "hour", "day", "week", "month"}

// isConvertible reports whether the named limit can be converted to one of the given limits, which requires one with a
// longer period. Converting to a shorter period doesn't work: 10,000 per day becomes 7 per minute, which would reject
// clients that stay within the daily limit.
func isConvertible(name string, limits []string) bool {
	rank := func(field string) int {
		_, period, _ := strings.Cut(field, "_per_")
		return slices.Index(periods, period)
	}
	return rank(name) >= 0 && slices.ContainsFunc(limits, func(limit string) bool { return rank(limit) > rank(name) })
}

// limitsOn returns the fields in names that limit the same thing as the named field, for any period. For example, given
// locks_per_second, it returns locks_per_minute.
func limitsOn(name string, names []string) []string {
	match := otherPeriod.FindStringSubmatch(name)
	return slices.DeleteFunc(slices.Clone(names), func(known string) bool {
		return match == nil || !strings.HasPrefix(known, match[1]+"_per_")
	})
}

// notAMapping returns the error message for a value that should be a mapping.
func notAMapping(n *yaml.Node) string {
	if advice := syntaxAdvice(n.Value); advice != "" {
		return advice
	}
	if glued := gluedValue.FindStringSubmatch(n.Value); glued != nil && !strings.Contains(n.Value, "://") {
		return fmt.Sprintf(missingSpace, glued[1])
	}
	return "must be a mapping, not " + describe(n)
}

// notANumber returns the error message for a value that should be an integer from 1 to highest.
func notANumber(n *yaml.Node, highest int64) string {
	switch {
	case groupedNumber.MatchString(n.Value):
		return fmt.Sprintf("write the number without separators, as in 30000, not %.40q", n.Value)
	case isQuoted(n) && plainNumber.MatchString(n.Value):
		return "write the number without quotes"
	case variable.MatchString(n.Value):
		return variableAdvice
	}

	problem := fmt.Sprintf("must be a whole number from 1 to %d, not %s", highest, describe(n))
	switch lower := strings.ToLower(n.Value); {
	case slices.Contains([]string{"unlimited", "none", "off", "false", "inf", ".inf", "infinite", "-1"}, lower):
		return problem + "; for no limit, write unlimited"
	case len(lower) > 1 && lower[0] == '0' && strings.Trim(lower, "0123456789") == "":
		return problem + "; write it without leading zeros"
	}
	return problem
}

// joinChoices formats words as "a, b or c".
func joinChoices[T ~string](words []T) string {
	var text strings.Builder
	for i, word := range words {
		switch {
		case i == 0:
		case i == len(words)-1:
			text.WriteString(" or ")
		default:
			text.WriteString(", ")
		}
		text.WriteString(string(word))
	}
	return text.String()
}
