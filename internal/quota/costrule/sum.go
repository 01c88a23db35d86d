// Package costrule has what the policy, the proxy and status share about a cost that the API names: the form of a
// cost_field, and the reasons for which a request is billed an estimate instead.
package costrule

import (
	"regexp"
	"strconv"
	"strings"
)

// MaxTerms is the most members that a cost_field may add up.
const MaxTerms = 8

// Sum is a cost_field, like input_tokens + 5*output_tokens. A single name is a sum of one term.
type Sum []Term

// Term is a JSON member, and the credits that each of its units costs.
type Term struct {
	Factor int64  // from 1 to 999999, so that no sum of valid costs overflows
	Name   string // name of the member; it has no character that JSON escapes
}

var termForm = regexp.MustCompile(`^ *(?:([1-9][0-9]{0,5}) *\* *)?([A-Za-z_][A-Za-z0-9_-]{0,63}) *$`)

// Parse reads a cost_field, and reports whether it has the right form.
func Parse(text string) (sum Sum, ok bool) {
	for term := range strings.SplitSeq(text, "+") {
		match := termForm.FindStringSubmatch(term)
		if match == nil || len(sum) == MaxTerms {
			return nil, false
		}

		factor, _ := strconv.ParseInt(match[1], 10, 64) // 0 if the term has no factor
		sum = append(sum, Term{Factor: max(1, factor), Name: match[2]})
	}
	return sum, true
}

// Repeated returns a name that the sum has twice, or "".
func (s Sum) Repeated() string {
	seen := map[string]bool{}
	for _, t := range s {
		if seen[t.Name] {
			return t.Name
		}
		seen[t.Name] = true
	}
	return ""
}

// String returns the sum in its usual spelling, so that routes can be compared whatever spaces their writer has used.
func (s Sum) String() string {
	terms := make([]string, len(s))
	for i, t := range s {
		terms[i] = t.Name
		if t.Factor != 1 {
			terms[i] = strconv.FormatInt(t.Factor, 10) + "*" + t.Name
		}
	}
	return strings.Join(terms, " + ")
}
