package endpoint

import (
	"strings"
	"unicode"

	"github.com/project-locks/gateway/internal/policy/routekey"
)

// The wildcards. They can't collide with a real segment, because any segment with a brace becomes anyID.
const (
	anyID   = "{id}"
	anyName = "{name}"
)

const (
	maxSegments = 12  // segments beyond this many are ignored
	maxName     = 100 // bytes; a longer segment is treated as an ID
	maxVerb     = 40  // maximum length of a custom verb like :cancel, in bytes
	idDigits    = 3   // a segment with at least this many digits is treated as an ID
)

// Request holds the fields that determine a request's endpoint.
type Request struct {
	Method string
	Path   string // as it was sent, without the query
	Route  string // the route's name in the policy; may be empty
}

// segment is a path segment, normalized by steps 1 and 2.
type segment struct {
	stem    string // a name, anyID or anyName
	ending  string // a suffix like .json or :cancel, which is kept when the stem is replaced
	isFixed bool   // true if it never becomes anyName
}

func (s segment) isName() bool { return !s.isFixed && s.stem != anyID }

// merged returns s with its stem replaced by anyName, unless s is fixed.
func (s segment) merged() segment {
	if !s.isFixed {
		s.stem = anyName
	}
	return s
}

// path is a request path, normalized by steps 1 and 2. It uses an array so that parsing doesn't allocate.
type path struct {
	all       [maxSegments]segment
	length    int
	isLiteral bool // true if every segment matches a literal in the route
}

func (p *path) segments() []segment { return p.all[:p.length] }

// read parses the request's path into p, applying steps 1 and 2.
func (p *path) read(r Request) {
	route := routekey.WithoutMethod(r.Route)
	p.isLiteral = route != ""

	for text, rest := nextSegment(r.Path); text != "" && p.length < maxSegments; text, rest = nextSegment(rest) {
		var inRoute string
		inRoute, route = nextSegment(route)

		s := readSegment(text, inRoute)
		s.isFixed = s.isFixed || p.length == 0 // never merge top-level names, since each is a different resource
		p.isLiteral = p.isLiteral && s.stem == inRoute && !isWildcard(inRoute)

		p.all[p.length] = s
		p.length++
	}
}

// nextSegment returns the first non-empty segment of path and the remainder.
func nextSegment(path string) (text, rest string) {
	text, rest, _ = strings.Cut(strings.TrimLeft(path, "/"), "/")
	return text, rest
}

func isWildcard(inRoute string) bool { return strings.HasPrefix(inRoute, "{") }

// readSegment normalizes a path segment. inRoute is the route's segment at the same position, or "".
func readSegment(text, inRoute string) segment {
	if inRoute != "*" && !isWildcard(inRoute) && strings.EqualFold(text, inRoute) {
		return segment{stem: inRoute, isFixed: true}
	}

	stem, ending := cutEnding(text)
	switch {
	case isWildcard(inRoute):
		return segment{anyID, ending, true}
	case stem == "me" || stem == "search": // keep /users/me and /users/search out of /users/{name}
		return segment{stem, ending, true}
	case isID(stem):
		return segment{anyID, ending, false}
	}
	return segment{stem, ending, false}
}

// cutEnding splits off a file extension like .json or a custom verb like :cancel.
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

// isID reports whether a segment looks like an ID, address or token rather than a word.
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
