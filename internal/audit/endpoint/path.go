package endpoint

import (
	"strings"
	"unicode"

	"github.com/project-locks/gateway/internal/edge/routekey"
)

// The texts that stand for many segments. No path can have them, because a segment with a brace becomes anyID.
const (
	anyID   = "{id}"
	anyName = "{name}"
)

const (
	maxSegments = 12  // number of segments that count; the rest of a path is ignored
	maxName     = 100 // bytes; a longer segment is an id
	maxVerb     = 40  // bytes; a longer text after a colon isn't a custom verb
	idDigits    = 3   // number of digits that make a segment an id
)

// Request is what decides the endpoint of a request.
type Request struct {
	Method string
	Path   string // as it was sent, without the query
	Route  string // the route's name in the policy; may be empty
}

// segment is a part of a path, after the first two steps.
type segment struct {
	stem    string // a name, anyID or anyName
	ending  string // a suffix like .json or :cancel, which stays when the stem is replaced
	isFixed bool   // true if it never becomes anyName
}

func (s segment) isName() bool { return !s.isFixed && s.stem != anyID }

// merged returns what the segment becomes at a place with many names.
func (s segment) merged() segment {
	if !s.isFixed {
		s.stem = anyName
	}
	return s
}

// path is a request's path after the first two steps. It's an array, so that reading a request allocates nothing.
type path struct {
	all       [maxSegments]segment
	length    int
	isLiteral bool // true if the route names all segments, without a wildcard
}

func (p *path) segments() []segment { return p.all[:p.length] }

// read applies the first two steps to a request.
func (p *path) read(r Request) {
	route := routekey.WithoutMethod(r.Route)
	p.isLiteral = route != ""

	for text, rest := nextSegment(r.Path); text != "" && p.length < maxSegments; text, rest = nextSegment(rest) {
		var inRoute string
		inRoute, route = nextSegment(route)

		s := readSegment(text, inRoute)
		s.isFixed = s.isFixed || p.length == 0 // an API has many names at its root, and they differ in meaning
		p.isLiteral = p.isLiteral && s.stem == inRoute && !isWildcard(inRoute)

		p.all[p.length] = s
		p.length++
	}
}

// nextSegment returns the first segment of a path that isn't empty, and what follows it.
func nextSegment(path string) (text, rest string) {
	text, rest, _ = strings.Cut(strings.TrimLeft(path, "/"), "/")
	return text, rest
}

func isWildcard(inRoute string) bool { return strings.HasPrefix(inRoute, "{") }

// readSegment returns a path's segment. inRoute is the segment at the same place of the route, or "".
func readSegment(text, inRoute string) segment {
	if inRoute != "*" && !isWildcard(inRoute) && strings.EqualFold(text, inRoute) {
		return segment{stem: inRoute, isFixed: true}
	}

	stem, ending := cutEnding(text)
	switch {
	case isWildcard(inRoute):
		return segment{anyID, ending, true}
	case stem == "me" || stem == "search": // these often stand among the names of users
		return segment{stem, ending, true}
	case isID(stem):
		return segment{anyID, ending, false}
	}
	return segment{stem, ending, false}
}

// cutEnding splits a segment before a format like .json, or before a custom verb like :cancel.
func cutEnding(text string) (stem, ending string) {
	at := max(strings.LastIndexByte(text, '.'), strings.LastIndexByte(text, ':'))
	if at <= 0 {
		return text, ""
	}

	switch ending = text[at:]; ending {
	case ".json", ".xml", ".csv", ".pdf":
		return text[:at], ending
	}

	verb, hasColon := strings.CutPrefix(ending, ":")
	isWord := verb != "" && len(verb) <= maxVerb && !strings.ContainsFunc(verb, func(r rune) bool { return !unicode.IsLetter(r) })
	if hasColon && isWord {
		return text[:at], ending
	}
	return text, ""
}

// isID reports whether a segment looks like an id, an address or a token, and not like a word.
func isID(text string) bool {
	var digits int
	var hasLetter, hasCapital bool
	for _, r := range text {
		switch {
		case r == '@' || r == '%' || r == '{' || r == '}':
			return true
		case unicode.IsDigit(r):
			digits++
		case unicode.IsLetter(r):
			hasLetter = true
			hasCapital = hasCapital || unicode.IsUpper(r)
		}
	}
	return !hasLetter || digits >= idDigits || (digits > 0 && hasCapital) || len(text) > maxName
}
