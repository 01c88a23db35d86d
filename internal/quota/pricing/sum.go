package pricing

import (
	"cmp"

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/quota/costrule"
)

// Search finds the numbers of a cost_field in a body that arrives in parts. It isn't safe for concurrent use.
//
// APIs put a model's tool calls, and whatever they echo of the client's tools, into lists that are members' values. So a
// number in such a list counts only if the body has none outside for that name, and is never a running total.
//
// An echo can also be outside lists, like the defaults in a client's schema. So a server-sent event counts as a single
// number, its highest, and only a complete event can show a running total.
type Search struct {
	Numbers // the result for the whole sum

	terms    []term
	position position
}

// term is one name of the sum.
type term struct {
	factor  int64
	scanner fieldScanner
	inArray seenNumbers
	outside seenNumbers // its numbers outside lists; in an event stream, one for each complete event
	inEvent seenNumbers // its numbers outside lists in the current event
	latest  int64       // the number of the last complete event that had one above 0
}

// seenNumbersAt returns where the numbers at a position belong.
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

// counted returns the numbers that decide the term's cost, including those of an incomplete event.
func (t *term) counted() Numbers {
	hasInvalid := t.outside.HasInvalid || t.inEvent.HasInvalid
	if !t.outside.IsFound && !t.inEvent.IsFound {
		return Numbers{Highest: t.inArray.Highest, IsFound: t.inArray.IsFound, HasInvalid: hasInvalid || t.inArray.HasInvalid}
	}

	highest := max(t.outside.Highest, t.inEvent.Highest)
	latest := cmp.Or(t.inEvent.Highest, t.latest, highest) // some APIs send 0 for a number that they don't repeat
	return Numbers{Highest: highest, IsFound: true, HasRisen: t.outside.HasRisen, HasFallen: latest < highest, HasInvalid: hasInvalid}
}

// seenNumbers are the numbers that a member has had.
type seenNumbers struct {
	Numbers
	isRepeated bool // true if there was more than one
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

// Add searches the next part of the body.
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

// total adds up each member's highest number, times its factor. A member without a number counts as 0.
//
// A sum is a running total only if the API repeats all of its members. If one rises while another has had only a tiny
// first number, or none, most of the cost may still be to come.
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
	sum.IsCapped = sum.Highest > policy.MaxCost // ignoring it would make the largest requests the cheapest
	sum.Highest = min(sum.Highest, policy.MaxCost)
	return sum
}

// FoundTerms has a bit for each term of the sum that has had a number, with the first term in the lowest bit.
func (s *Search) FoundTerms() (bits uint32) {
	for i := range s.terms {
		if s.terms[i].counted().IsFound {
			bits |= 1 << i
		}
	}
	return bits
}
