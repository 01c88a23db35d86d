package policy

import (
	"regexp"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Policy values are always taken literally. This file detects values that were probably meant as a list, a pattern or a
// variable. The checks are heuristics, so the policy's author can override them. Tagging a value with !!str disables
// all the checks, and quoting it allows commas, semicolons and spaces.

var (
	// variable matches variables and placeholders, but not $name after a slash, as in /odata/$metadata.
	variable = regexp.MustCompile(`\$[{(]|(^|\W|_)\$[A-Z][A-Z0-9_]+\b|(^|//)\$\w|%[A-Z_]{3,}%|\{\{|<[\w -]+>|^` + "`")

	// pattern matches wildcards and regular expressions. It doesn't match similar-looking IDs from identity providers,
	// such as auth0|4711, renovate[bot] or a UUID in braces.
	pattern      = regexp.MustCompile(`\*|^\^|^~[\s^]|^\$\.|\.\+|\\[.dw]|\{([A-Za-z_]+|.*,.*)\}|\(.*\|.*\)|^\[|\[[^]]*[-,'"][^]]*\]`)
	pathPattern  = regexp.MustCompile(`\$(/|$|\d)|/:\w`)
	severalPaths = regexp.MustCompile(`[,:+=]/|,$`)

	// distinguishedName matches a name like CN=a,O=b, which is one value despite its commas.
	distinguishedName = regexp.MustCompile(`^\w+=[^,=]+(,\w+=[^,=]+)+$`)
)

// lookalike classifies how a value was probably meant to be interpreted.
type lookalike int

const (
	asLiteral lookalike = iota
	asVariable
	asPattern
	asList
)

const variableAdvice = "has a variable or placeholder, which is taken literally; write out its value"

var lookalikeAdvice = [...]string{
	asVariable: variableAdvice,
	asPattern:  "has a wildcard or pattern, which is taken literally; write each value in full",
	asList:     "has a comma, semicolon or space, but is read as one value; write several as a list, as in [a, b], or quote it if you meant one value",
}

func meantAs(n *yaml.Node) lookalike {
	switch {
	case isTagged(n):
		return asLiteral
	case variable.MatchString(n.Value):
		return asVariable
	case pattern.MatchString(n.Value):
		return asPattern
	case !isQuoted(n) && strings.ContainsAny(n.Value, ",; ") && !distinguishedName.MatchString(n.Value):
		return asList
	}
	return asLiteral
}

// notLiteral returns advice if n doesn't appear to be meant literally, and "" otherwise.
func notLiteral(n *yaml.Node) string { return lookalikeAdvice[meantAs(n)] }

func isTagged(n *yaml.Node) bool { return n.Style&yaml.TaggedStyle != 0 }

func isQuoted(n *yaml.Node) bool { return n.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) != 0 }

// checkName warns about a variable in a project or plan name. Other punctuation is fine in names.
func (p *parser) checkName(n *yaml.Node) {
	if !isTagged(n) && strings.ContainsAny(n.Value, "$%{") && variable.MatchString(n.Value) {
		p.warnf(n.Line, variableAdvice)
	}
}

var withoutWildcards = strings.NewReplacer("{", "", "}", "", "*", "")

// checkRoute rejects a route that protects less than it appears to. key and value are the route's YAML nodes.
func (p *parser) checkRoute(key, value *yaml.Node) {
	const (
		effect    = "so it protects only that literal path"
		orLiteral = ", or put !!str before the route if you mean that path"
	)

	hasComma := strings.Contains(key.Value, ",") && !isQuoted(key)
	switch {
	case isTagged(key):
	case variable.MatchString(key.Value):
		p.errorf(key.Line, "the route has a variable, which is taken literally, %s; write out its value%s", effect, orLiteral)
	case hasComma || severalPaths.MatchString(key.Value):
		p.errorf(key.Line, "this is one route, not a list, %s; write a route for each prefix%s", effect, orLiteral)
	case pattern.MatchString(withoutWildcards.Replace(key.Value)) || pathPattern.MatchString(key.Value):
		p.errorf(key.Line, "a route isn't a regular expression, %s; write a plain prefix such as /admin, which covers everything below it%s",
			effect, orLiteral)
	}

	isReported := value.Anchor != "" && p.errs.count > 0 // a mistyped alias already has its own error
	if isEmpty(value) && !isReported {
		p.errorf(key.Line, "the route has no fields, and doesn't share those of the next route; set its auth, or write {} if it needs no fields")
	}
}

// upstreamURL parses a single upstream URL. The upstream package does the remaining validation.
func (p *parser) upstreamURL(n *yaml.Node) string {
	if strings.Count(n.Value, "://") > 1 && strings.ContainsAny(n.Value, ",; |") {
		p.errorf(n.Line, "has several URLs in one value; write them as a list, as in [http://a:8080, http://b:8080]")
		return n.Value
	}

	looksLikePattern := pattern.MatchString(n.Value) || pathPattern.MatchString(n.Value)
	text, ok := p.plainWord(n)
	switch {
	case !ok || isTagged(n):
	case looksLikePattern && !variable.MatchString(text):
		p.warnf(n.Line, "has a wildcard or parameter, which is sent to the upstream literally; "+
			"end the URL before that part, because the gateway appends the request path")
	case notLiteral(n) != "":
		p.warnf(n.Line, "%s", notLiteral(n))
	}
	return text
}
