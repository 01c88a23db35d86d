package pricing

import (
	"bytes"

	"github.com/project-locks/gateway/configs/policy"
)

// fieldScanner finds the numbers of one JSON member in a body that arrives in parts.
//
// It searches for bytes, and parses no JSON. So it covers JSON, event streams and NDJSON alike, and keeps only a few
// bytes between two parts. A text inside a JSON string can't match, because the quotes there have backslashes.
type fieldScanner struct {
	name []byte // the member's name, with its quotes

	tail    []byte // the last len(name) bytes of the earlier parts: the start of a name, and the byte before that
	expects expectedToken
	number  int64 // the digits so far; above policy.MaxCost if there are too many
}

// expectedToken is what has to come next in a member whose name was found.
type expectedToken int

const (
	nothing expectedToken = iota // no member is being read
	colon
	firstDigit
	nextDigit
)

// newFieldScanner takes a name without quotes or backslashes.
func newFieldScanner(name string) fieldScanner {
	quoted := []byte(`"` + name + `"`)
	return fieldScanner{name: quoted, tail: make([]byte, 0, 2*len(quoted))}
}

// search reads the next part of the body, and adds the numbers that end in it to found.
func (m *fieldScanner) search(part []byte, found *seenNumbers) {
	m.readValue(part, found) // a member may have begun in an earlier part

	// A name may be split between two parts. The seam also has the byte before a name at the very start of this part.
	earlier := len(m.tail)
	seam := append(m.tail, part[:min(len(part), len(m.name))]...) //nolint:gocritic // tail has the capacity, and is set below
	firstNew := max(0, earlier-len(m.name)+1)                     // a name that starts before this was found already
	for end := m.endOfName(seam, firstNew); end >= 0; end = m.endOfName(seam, end-1) {
		m.beginValue(part[end-earlier:], found)
	}

	for end := m.endOfName(part, 1); end >= 0; end = m.endOfName(part, end-1) {
		m.beginValue(part[end:], found)
	}

	last := part
	if len(part) < len(m.name) {
		last = seam
	}
	m.tail = append(m.tail[:0], last[max(0, len(last)-len(m.name)):]...)
}

// endOfName returns the position after the first name that starts at text[from] or later, or -1. It skips a name whose
// opening quote is escaped, because that is the end of a longer one.
func (m *fieldScanner) endOfName(text []byte, from int) int {
	for from < len(text) {
		distance := bytes.Index(text[from:], m.name)
		if distance < 0 {
			break
		}

		start := from + distance
		if start == 0 || text[start-1] != '\\' {
			return start + len(m.name)
		}
		from = start + 1
	}
	return -1
}

// beginValue reads what follows a name.
func (m *fieldScanner) beginValue(text []byte, found *seenNumbers) {
	m.expects = colon
	m.number = 0
	m.readValue(text, found)
}

// readValue goes on with the current member, until its number is complete, it turns out to have none, or text ends.
func (m *fieldScanner) readValue(text []byte, found *seenNumbers) {
	for i := 0; i < len(text) && m.expects != nothing; i++ {
		c := text[i]
		isSpace := c == ' ' || c == '\t' || c == '\r' || c == '\n'
		isDigit := '0' <= c && c <= '9'

		switch {
		case m.expects == nextDigit && (isSpace || c == ',' || c == '}'):
			m.expects = nothing
			found.see(m.number)
		case isSpace:
		case m.expects == colon && c == ':':
			m.expects = firstDigit
		case m.expects != colon && isDigit:
			m.expects = nextDigit
			m.number = min(10*m.number+int64(c-'0'), policy.MaxCost+1)
		default: // another type of value, like null, or a number with a sign, a fraction or an exponent
			m.expects = nothing
		}
	}
}
