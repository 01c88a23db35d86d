package pricing

import (
	"cmp"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/costrule"
)

// Search extracts the cost_field values from a body that arrives in chunks. It isn't safe for concurrent use.
//
// A client may be able to plant a fake cost in the response. LLM APIs return the model's tool calls and echo the
// client's tool definitions, both in array-valued fields. A number inside such an array therefore counts only if the
// same field has no number outside arrays. It's never treated as a running total.
//
// Echoed input can also appear outside arrays, for example as defaults in a client's schema. To keep that from looking
// like a running total, only the highest number in each server-sent event counts, and only complete events are
// compared.
type Search struct {
	Numbers // the result for the whole sum

	terms    []term
	position position
}

// term is the search state for one field in the sum.
type term struct {
	factor  int64
	scanner fieldScanner
	inArray seenNumbers
	outside seenNumbers // numbers outside arrays; in an event stream, one per complete event
	inEvent seenNumbers // numbers outside arrays in the current event
	latest  int64       // most recent nonzero number from a complete event
}

// seenNumbersAt returns the accumulator for numbers found at p.
func (t *term) seenNumbersAt(p *position) *seenNumbers {
	switch {
	case p.isInArray():
		return &t.inArray
	case p.isEventStream:
		return &t.inEvent
	}
	return &t.outside
}

func (t *term) endEvent() {
	if t.inEvent.IsFound {
		t.outside.see(t.inEvent.Highest)
		t.latest = cmp.Or(t.inEvent.Highest, t.latest)
	}
	t.outside.HasInvalid = t.outside.HasInvalid || t.inEvent.HasInvalid
	t.inEvent = seenNumbers{}
}

// counted returns the numbers that determine the term's cost, including any from an incomplete event.
func (t *term) counted() Numbers {
	hasInvalid := t.outside.HasInvalid || t.inEvent.HasInvalid
	if !t.outside.IsFound && !t.inEvent.IsFound {
		return Numbers{Highest: t.inArray.Highest, IsFound: t.inArray.IsFound, HasInvalid: hasInvalid || t.inArray.HasInvalid}
	}

	highest := max(t.outside.Highest, t.inEvent.Highest)
	latest := cmp.Or(t.inEvent.Highest, t.latest, highest) // some APIs send 0 instead of repeating a number
	return Numbers{Highest: highest, IsFound: true, HasRisen: t.outside.HasRisen, HasFallen: latest < highest, HasInvalid: hasInvalid}
}

// seenNumbers accumulates the values seen for a field.
type seenNumbers struct {
	Numbers
	isRepeated bool // true if more than one valid number was seen
}

func (s *seenNumbers) see(number int64) {
	s.isRepeated = s.isRepeated || (s.IsFound && number <= policy.MaxCost)
	s.add(number)
}

// NewSearch returns a Search for one body.
func NewSearch(sum costrule.Sum) *Search {
	s := &Search{terms: make([]term, len(sum))}
	for i, t := range sum {
		s.terms[i] = term{factor: t.Factor, scanner: newFieldScanner(t.Name)}
	}
	return s
}

// Add searches the next chunk of the body.
func (s *Search) Add(part []byte) {
	for len(part) > 0 {
		start := s.position
		n := s.position.advance(part)
		for i := range s.terms {
			t := &s.terms[i]
			t.scanner.search(part[:n], t.seenNumbersAt(&start))
			if s.position.isBetweenEvents() {
				t.endEvent()
			}
		}
		part = part[n:]
	}
	s.Numbers = s.total()
}

// total sums each field's highest number multiplied by its factor. A missing field counts as 0.
//
// The sum is a running total only if the API repeats every field. If one field increases while another is missing or
// has only a tiny initial value, most of the cost may be yet to come.
func (s *Search) total() (sum Numbers) {
	repeatsAll := true
	for i := range s.terms {
		t := &s.terms[i]
		counted := t.counted()

		sum.Highest += t.factor * counted.Highest // the sum stays below 8 * 10^15, so it can't overflow
		sum.IsFound = sum.IsFound || counted.IsFound
		sum.HasInvalid = sum.HasInvalid || counted.HasInvalid
		sum.HasRisen = sum.HasRisen || counted.HasRisen
		sum.HasFallen = sum.HasFallen || counted.HasFallen
		repeatsAll = repeatsAll && t.outside.isRepeated
	}

	sum.HasRisen = sum.HasRisen && repeatsAll
	sum.IsCapped = sum.Highest > policy.MaxCost // cap the sum rather than ignore it, or the largest requests would be the cheapest
	sum.Highest = min(sum.Highest, policy.MaxCost)
	return sum
}

// FoundTerms returns a bitmask of the terms for which a number was found. The lowest bit is the first term.
func (s *Search) FoundTerms() (bits uint32) {
	for i := range s.terms {
		if s.terms[i].counted().IsFound {
			bits |= 1 << i
		}
	}
	return bits
}
