// Package costrule defines the cost_field syntax and the reasons why a request may be billed an estimate instead of the
// cost reported by the API. It's shared by the policy, the proxy and the status checks.
package costrule

import (
	"regexp"
	"strconv"
	"strings"
)

// MaxTerms is the maximum number of terms in a cost_field.
const MaxTerms = 8

// Sum is a parsed cost_field, such as input_tokens + 5*output_tokens. A single name is a sum with one term.
type Sum []Term

// Term is a JSON field and its cost in credits per unit.
type Term struct {
	Factor int64  // from 1 to 999999, so that no sum of valid costs overflows
	Name   string // field name; contains no characters that JSON escapes
}

var termForm = regexp.MustCompile(`^ *(?:([1-9][0-9]{0,5}) *\* *)?([A-Za-z_][A-Za-z0-9_-]{0,63}) *$`)

// Parse parses a cost_field and reports whether it's well formed.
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

// Repeated returns a name that appears more than once in the sum, or "".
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

// String returns the sum in canonical form, so that routes can be compared regardless of spacing.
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
