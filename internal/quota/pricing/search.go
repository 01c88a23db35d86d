package pricing

import (
	"bytes"

	"github.com/project-locks/gateway/internal/policy"
)

// fieldScanner finds the numeric values of one JSON field in a body that arrives in chunks.
//
// It searches for bytes instead of parsing JSON, so it handles JSON, event streams and NDJSON alike and retains only a
// few bytes between chunks. Text inside a JSON string can't match, because its quotes are escaped.
type fieldScanner struct {
	name []byte // field name, including quotes

	tail    []byte // last len(name) bytes seen, enough for a partial name and the byte before it
	expects expectedToken
	number  int64 // value of the digits read so far; above policy.MaxCost if too large
}

// expectedToken is what the scanner expects next, once it has matched the field name.
type expectedToken int

const (
	nothing expectedToken = iota // not inside a matching field
	colon
	firstDigit
	nextDigit
)

// newFieldScanner returns a scanner for the named field. name must not contain quotes or backslashes.
func newFieldScanner(name string) fieldScanner {
	quoted := []byte(`"` + name + `"`)
	return fieldScanner{name: quoted, tail: make([]byte, 0, 2*len(quoted))}
}

// search scans the next chunk of the body. Each number that ends in this chunk is added to found.
func (m *fieldScanner) search(part []byte, found *seenNumbers) {
	m.readValue(part, found) // finish a field that started in an earlier chunk

	// A name may span two chunks, so first search the seam: the end of the previous chunk plus the start of this one.
	// This also handles a name at the very start of this chunk, whose preceding byte must be checked for a backslash.
	earlier := len(m.tail)
	seam := append(m.tail, part[:min(len(part), len(m.name))]...) //nolint:gocritic // tail has the capacity, and is set below
	firstNew := max(0, earlier-len(m.name)+1)                     // names that start earlier were already found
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

// endOfName returns the index just past the first match at or after text[from], or -1. It skips a match whose opening
// quote is escaped, because that is the tail of a longer name.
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

// beginValue starts parsing the text that follows the field name.
func (m *fieldScanner) beginValue(text []byte, found *seenNumbers) {
	m.expects = colon
	m.number = 0
	m.readValue(text, found)
}

// readValue continues parsing the current field's value. It stops at the end of the number, at the end of text, or when
// the value turns out not to be a number.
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
