package policy

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/google/uuid"
	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/text/spelling"
)

const maxNameLength = 100

// paddedDay matches a zero-padded day, as printed by date +%d.
var paddedDay = regexp.MustCompile(`^0[1-9]$`)

func (p *parser) limit(n *yaml.Node) int64 { return p.number(n, MaxPerMinute) }

// quota parses a daily or monthly limit.
func (p *parser) quota(n *yaml.Node) int64 { return p.number(n, maxPerPeriod) }

// wholeNumber accepts plain decimal digits only: people read 0600 as 600, but YAML reads it as 384.
func wholeNumber(n *yaml.Node) (number int64, ok bool) {
	number, err := strconv.ParseInt(n.Value, 10, 64)
	return number, err == nil && isScalar(n, "!!int") && strconv.FormatInt(number, 10) == n.Value
}

// number parses a limit, which is an integer from 1 to highest. It returns highest for "unlimited".
func (p *parser) number(n *yaml.Node, highest int64) int64 {
	if isScalar(n, "!!str") && n.Value == limitdef.UnlimitedWord {
		return highest
	}

	limit, isNumber := wholeNumber(n)
	if !isNumber || limit < 1 || limit > highest {
		p.errorf(n.Line, "%s", notANumber(n, highest))
		return 0
	}
	return limit
}

// reserve parses holder_reserve, which can be 0, unlike a limit.
func (p *parser) reserve(n *yaml.Node) int64 {
	if isScalar(n, "!!int") && n.Value == "0" {
		return noReserve
	}
	return p.limit(n)
}

// credits parses a credit limit. Unlike a cost, it can't be 0, because a zero field means "inherit".
func (p *parser) credits(n *yaml.Node) int64 {
	if number, isNumber := wholeNumber(n); isNumber && number == 0 {
		p.errorf(n.Line, "must be at least 1; to sell a plan without credits, allow only the other plans on each route that has a cost, "+
			"as in auth: {roles: [service_role], plans: [pro]}; for no limit, write unlimited")
		return 0
	}
	return p.quota(n)
}

func (p *parser) usedUpStatus(n *yaml.Node) int {
	if !isScalar(n, "!!int") || (n.Value != "402" && n.Value != "429") {
		p.errorf(n.Line, "must be the number 402 or 429, not %s", describe(n))
		return 0
	}
	status, _ := strconv.Atoi(n.Value)
	return status
}

func (p *parser) billingDay(n *yaml.Node) int {
	day, isNumber := wholeNumber(n)
	if paddedDay.MatchString(n.Value) && n.Style == 0 {
		day, isNumber = int64(n.Value[1]-'0'), true
	}
	if !isNumber || day < 1 || day > maxBillingDay {
		p.errorf(n.Line, "must be a day of the month, as a number from 1 to %d, not %s", maxBillingDay, describe(n))
		return 0
	}
	return int(day)
}

func (p *parser) flag(n *yaml.Node) bool {
	flag, err := strconv.ParseBool(n.Value)
	if err != nil || !isScalar(n, "!!bool") {
		p.errorf(n.Line, "must be true or false, not %s", describe(n))
	}
	return flag
}

func (p *parser) text(n *yaml.Node) (text string, ok bool) {
	if !isScalar(n, "!!str") {
		p.errorf(n.Line, "must be text (in quotes if necessary), not %s", describe(n))
		return "", false
	}
	return n.Value, true
}

// oneOf parses a value that must be one of two or more given words.
func oneOf[T ~string](p *parser, n *yaml.Node, words ...T) T {
	if !isScalar(n, "!!str") || !slices.Contains(words, T(n.Value)) {
		p.errorf(n.Line, "must be %s, not %s", joinChoices(words), describe(n))
	}
	return T(n.Value)
}

// exact parses a string that will be matched literally. It rejects one that looks like a list, a pattern or a variable.
func (p *parser) exact(n *yaml.Node) string {
	text, ok := p.plainWord(n)
	if advice := notLiteral(n); ok && advice != "" {
		p.errorf(n.Line, "%s", advice)
	}
	return text
}

// plainWord is like [parser.exact] but skips the heuristics of [notLiteral]. It reports whether the string is valid.
func (p *parser) plainWord(n *yaml.Node) (text string, ok bool) {
	before := p.errs.count
	text, ok = p.text(n)
	switch {
	case ok && text == "":
		p.errorf(n.Line, "must not be empty")
	case text != input.Clean(text) || strings.ContainsFunc(text, unprintable):
		p.errorf(n.Line, "has stray spaces, quotes or invisible characters; remove them")
	case strings.Contains(text, ", ") && n.Style == 0:
		p.errorf(n.Line, "has a comma; write several values as a list, or quote it if you meant one value")
	case strings.Contains(text, "${"):
		p.errorf(n.Line, "has a variable that was not expanded; write out its value")
	}
	return text, p.errs.count == before
}

// listOf parses a single value or a possibly empty list of values. It never returns nil.
func listOf[T any](p *parser, n *yaml.Node, parse func(*yaml.Node) T) []T {
	values := []T{}
	if isEmpty(n) {
		p.errorf(n.Line, "is empty; write a value or a list, or [] for none")
		return values
	}
	p.items(n, func(item *yaml.Node) { values = append(values, parse(item)) })
	return values
}

func (p *parser) projectID(n *yaml.Node) uuid.UUID { return p.projectIDWithAdvice(n, "") }

// projectIDWithAdvice is like projectID but appends advice to the error if the value could be a project name.
func (p *parser) projectIDWithAdvice(n *yaml.Node, advice string) uuid.UUID {
	id, err := uuid.Parse(n.Value)
	if err == nil && len(n.Value) == 36 {
		return id
	}

	switch retype := retypeAdvice(n.Value); {
	case n.Kind == yaml.SequenceNode || strings.Contains(n.Value, ","):
		p.errorf(n.Line, "must be one project id, not a list; write an entry for each project")
	case retype != "" && uuid.Validate(spelling.Plain(n.Value)) == nil:
		p.errorf(n.Line, "%s", retype)
	case variable.MatchString(n.Value):
		p.errorf(n.Line, variableAdvice)
	case pattern.MatchString(n.Value):
		p.errorf(n.Line, "a project id can't contain wildcards; write each UUID in full")
	default:
		p.errorf(n.Line, "not a project id; use a UUID in its 36-character form%s", advice)
	}
	return id
}

// name parses a project or plan name. It accepts only names that can be displayed in logs and metrics.
func (p *parser) name(n *yaml.Node) string {
	name, _ := p.text(n)
	if character := spelling.Unprintable(name); character != "" {
		p.errorf(n.Line, "has %s, which logs and metrics can't show; write the name without it", character)
	} else if utf8.RuneCountInString(name) > maxNameLength {
		p.errorf(n.Line, "must be at most %d printable characters", maxNameLength)
	}
	p.checkName(n)
	return name
}

func unprintable(c rune) bool { return !unicode.IsPrint(c) }

// isEmpty reports whether a key has no value, for example because all lines below it are comments.
func isEmpty(n *yaml.Node) bool {
	return isScalar(n, "!!null") && n.Style&yaml.TaggedStyle == 0
}

// isScalar reports whether n is a scalar with the given tag.
func isScalar(n *yaml.Node, tag string) bool {
	return n.Kind == yaml.ScalarNode && n.ShortTag() == tag
}

// describe returns a description of n for use in error messages.
func describe(n *yaml.Node) string {
	switch {
	case n.Kind == yaml.AliasNode:
		return "an alias; write the value out"
	case n.Kind == yaml.MappingNode:
		return "a mapping"
	case n.Kind == yaml.SequenceNode:
		return "a list"
	case isEmpty(n):
		return "nothing"
	case isScalar(n, "!!str"):
		return fmt.Sprintf("the text %.40q", n.Value)
	default:
		return strings.Trim(fmt.Sprintf("%.40q", n.Value), `"`)
	}
}
