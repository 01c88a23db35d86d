package policy

import (
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
	"golang.org/x/net/http/httpguts"

	"github.com/project-locks/gateway/internal/policy/costrule"
)

// cost parses a route's cost. Unlike a limit, it may be 0.
func (p *parser) cost(n *yaml.Node, route *Route) {
	cost, isNumber := wholeNumber(n)
	if !isNumber || cost < 0 || cost > MaxCost {
		p.errorf(n.Line, "must be a whole number of credits from 0 to %d, without quotes or separators, not %s", MaxCost, describe(n))
		return
	}

	route.Cost = cost
	route.HasCost = true
	route.CostFrom = route.Prefix
}

// Like reservedHeaders, these headers and prefixes can't be used as a cost_header, because they already mean something
// to HTTP or the gateway. The gateway strips the cost header from requests, and stripping some of these would change
// the request's meaning. Others appear in responses with a value that isn't a cost.
var (
	takenHeaders = []string{
		"age", "date", "expect", "keep-alive", "origin", "range", "retry-after", "te", "trailer", "upgrade", "forwarded",
		"ratelimit", "ratelimit-policy",
	}
	takenPrefixes = []string{"x-volcano-", "x-forwarded-", "x-ratelimit-", "sec-websocket-"}
)

func (p *parser) costHeader(n *yaml.Node) string {
	before := p.errs.count
	name := p.exact(n)

	lower := strings.ToLower(name)
	isTaken := slices.Contains(reservedHeaders, lower) || slices.Contains(takenHeaders, lower)
	prefix := slices.IndexFunc(takenPrefixes, func(prefix string) bool { return strings.HasPrefix(lower, prefix) })

	switch {
	case p.errs.count > before:
	case isTaken || !httpguts.ValidHeaderFieldName(name):
		p.errorf(n.Line, "must be the name of a header that contains only the cost, such as X-Credits-Used, not %s", describe(n))
	case prefix >= 0:
		p.errorf(n.Line, "the prefix %s is reserved; have the API send the cost in another header, such as X-Credits-Used",
			name[:len(takenPrefixes[prefix])])
	}
	return name
}

const (
	exampleSum     = "input_tokens + 5*output_tokens"
	cannotSubtract = "subtraction isn't supported, so have the API report the difference in a separate field"
)

// costField parses a JSON field name or a sum of fields.
func (p *parser) costField(n *yaml.Node) string {
	if n.Kind == yaml.SequenceNode || n.Kind == yaml.MappingNode {
		p.errorf(n.Line, "must be one name or a sum, not %s; write %s", describe(n), sumFor(n))
		return ""
	}

	text, isText := p.text(n)
	text = strings.Join(strings.Fields(text), " ") // a long sum may span lines
	sum, isValid := costrule.Parse(text)
	switch repeated := sum.Repeated(); {
	case !isText:
	case repeated != "":
		p.errorf(n.Line, "has %s twice; list each field once, with a factor if it needs one, as in %s", repeated, exampleSum)
	case isValid && difference.MatchString(text):
		p.warnf(n.Line, "%s is read as a single field name, and a missing field counts as 0; %s", difference.FindString(text), cannotSubtract)
	case isValid:
	case minusSign.MatchString(text):
		p.errorf(n.Line, "%s", cannotSubtract)
	case fieldPath.MatchString(text):
		p.errorf(n.Line, "must be a field name, not a path, because the gateway finds the field at any depth; "+
			"write total_tokens instead of usage.total_tokens")
	case withFactorsFirst(text) != "":
		p.errorf(n.Line, "the factor must come before the field name; write %s", withFactorsFirst(text))
	default:
		p.errorf(n.Line, "must be the name of a JSON field, such as total_tokens, with up to 64 letters, digits, _ and -, "+
			"or a sum of up to %d fields with integer factors from 1 to 999999, such as %s, not %s", costrule.MaxTerms, exampleSum, describe(n))
	}
	return sum.String()
}

// fieldPath matches a dot, slash or bracket before a name, but not the dot in a factor like 0.5.
var fieldPath = regexp.MustCompile(`(?:[./]|\[['"])[A-Za-z_]`)

// difference matches a likely subtraction: a snake_case or camelCase name followed by a hyphen. It doesn't match
// ordinary hyphenated names like total-tokens or x-total_tokens.
var difference = regexp.MustCompile(`[\w-]*(?:\w_|[a-z][A-Z])\w*-[A-Za-z_][\w-]*`)

// minusSign matches a hyphen that isn't inside a name.
var minusSign = regexp.MustCompile(`(?:^|[ +*])-|- |-[0-9]+ ?\* ?[A-Za-z_]`)

// trailingFactor matches a term like output_tokens*5.
var trailingFactor = regexp.MustCompile(`([A-Za-z_][\w-]*) ?\* ?([0-9]+)`)

// withFactorsFirst rewrites name*5 as 5*name. It returns "" if the result isn't a valid sum.
func withFactorsFirst(text string) string {
	sum, _ := costrule.Parse(trailingFactor.ReplaceAllString(text, "$2*$1"))
	return sum.String()
}

// sumFor converts a list of names, or a mapping of names to factors, to the equivalent sum. If that isn't possible, it
// returns an example.
func sumFor(n *yaml.Node) string {
	var terms []string
	for i, item := range n.Content {
		switch {
		case n.Kind == yaml.SequenceNode:
			terms = append(terms, item.Value)
		case i%2 == 1:
			terms = append(terms, item.Value+"*"+n.Content[i-1].Value)
		}
	}

	if sum, isValid := costrule.Parse(strings.Join(terms, "+")); isValid && sum.Repeated() == "" {
		return sum.String()
	}
	return "something like " + exampleSum
}

// checkCost rejects route fields that conflict with the route's cost settings.
func (p *parser) checkCost(route *Route) {
	switch {
	case route.HasCost && route.Unbilled:
		p.errorf(route.Line, "has both a cost and billable: false; "+
			"keep the cost if its requests should count as usage, and otherwise keep billable: false")
	case route.CostField != "" && route.CostHeader != "":
		p.errorf(route.Line, "has both cost_field and cost_header; keep the one in which the API reports the cost")
	case route.CostField != "" && route.Cost == 0:
		p.errorf(route.Line, "cost_field needs a cost above 0, "+
			"because a request is allowed only if the project has that many credits left; add an estimate, as in cost: 1000")
	case route.CostHeader != "" && route.Cost == 0:
		p.errorf(route.Line, "cost_header needs a cost above 0, "+
			"because a request is allowed only if the project has that many credits left; add the usual cost, as in cost: 1")
	case route.CostHeader != "" && strings.EqualFold(route.CostHeader, route.KeyHeader):
		p.errorf(route.Line, "cost_header is the same as key_header, and would be removed from requests; choose another name")
	}
}

// inheritCost gives a route without a price its parent's. The three fields describe one price, so they aren't mixed.
func (p *parser) inheritCost(route, above *Route) {
	if route.HasCost || route.Unbilled || route.Auth == authOff {
		return
	}

	route.TakeCost(above)
	isChecked := route.Auth != AuthDeny && !route.isPattern() // see checkPatterns
	if isChecked && route.CostHeader != "" && strings.EqualFold(route.CostHeader, route.KeyHeader) {
		p.routeErrorf(route, "key_header is the same as the cost_header that it inherits from %.100s, and would be removed from requests; "+
			"choose another name", route.CostFrom)
	}
}

// TakeCost replaces the route's cost fields with those of another route. They only make sense together.
func (r *Route) TakeCost(from *Route) {
	r.Cost = from.Cost
	r.HasCost = from.HasCost
	r.CostHeader = from.CostHeader
	r.CostField = from.CostField
	r.CostFrom = from.CostFrom
}
