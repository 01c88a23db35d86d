package pricing

// position tracks server-sent event boundaries and JSON array nesting in a body. It counts only arrays inside a field's
// value and ignores a top-level array. Text that isn't JSON can throw off the nesting depth, but in an event stream the
// depth is reset at the next event.
type position struct {
	isEventStream bool
	depth         int // array nesting depth, starting at the outermost array that is a field's value
	newlines      int // line breaks since the last non-whitespace byte, up to 2
	isAfterCR     bool
	isInString    bool
	isEscaped     bool    // true after a backslash in a string
	last          [2]byte // last two non-whitespace bytes outside strings; a string counts as one quote
}

// afterName is the byte sequence that precedes a field's value.
var afterName = [2]byte{'"', ':'}

// isSyntax marks the bytes that can change the position.
var isSyntax = [256]bool{'"': true, '\\': true, ':': true, '[': true, ']': true, ' ': true, '\t': true, '\r': true, '\n': true}

func (p *position) isInArray() bool { return p.depth > 0 }

func (p *position) isBetweenEvents() bool { return p.isEventStream && p.newlines == 2 }

// advance consumes text up to the next boundary and returns the number of bytes consumed. A boundary is either end of
// an outermost array, the start of an event stream, or the end of an event.
func (p *position) advance(text []byte) (n int) {
	for n < len(text) {
		c := text[n]
		n++
		if !isSyntax[c] { // skip the rest of a run of non-syntax bytes, since only the first matters
			for n < len(text) && !isSyntax[text[n]] {
				n++
			}
		}

		switch {
		case c == '\n' || c == '\r': // JSON strings can't contain raw line breaks
			p.readLineBreak(c)
			isBeforeLF := n < len(text) && text[n] == '\n'
			if p.isBetweenEvents() && !isBeforeLF {
				return n
			}
		case p.isInString:
			p.isInString = p.isEscaped || c != '"'
			p.isEscaped = !p.isEscaped && c == '\\'
		case c != ' ' && c != '\t':
			if isBoundary := p.readToken(c); isBoundary {
				return n
			}
		}
	}
	return n
}

// readLineBreak consumes a CR or LF. Lines in an event stream may end in CR, LF or CRLF.
func (p *position) readLineBreak(c byte) {
	endsPair := c == '\n' && p.isAfterCR && p.newlines > 0
	if !endsPair {
		p.newlines = min(p.newlines+1, 2)
	}

	p.isAfterCR = c == '\r'
	p.isInString = false
	p.isEscaped = false
}

// readToken consumes a non-whitespace byte outside a string.
func (p *position) readToken(c byte) (isBoundary bool) {
	beginsLine := p.newlines > 0 || p.last[1] == 0

	switch {
	case beginsLine && (c == 'd' || c == 'e' || c == 'i' || c == 'r'): // data, event, id or retry; no JSON value starts this way
		isBoundary = !p.isEventStream || p.isInArray()
		p.isEventStream = true
		if p.isBetweenEvents() {
			p.depth = 0
		}
	case c == '[' && (p.isInArray() || p.last == afterName):
		p.depth++
		isBoundary = p.depth == 1
	case c == ']' && p.isInArray():
		p.depth--
		isBoundary = p.depth == 0
	}

	p.newlines = 0
	p.isInString = c == '"'
	p.last = [2]byte{p.last[1], c}
	return isBoundary
}
