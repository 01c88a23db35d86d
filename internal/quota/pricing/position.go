package pricing

// position follows a body through its server-sent events, and into and out of its lists: the JSON arrays that are members'
// values. A body that is itself an array isn't in a list. In an event stream, text that isn't JSON can mislead it only
// until the next event.
type position struct {
	isEventStream bool
	depth         int // number of open arrays, from the outermost one that is a member's value
	newlines      int // line breaks since the last byte that wasn't white space, up to 2
	isAfterCR     bool
	isInString    bool
	isEscaped     bool    // true after a backslash in a string
	last          [2]byte // the last two bytes outside strings, without white space; a string counts as one quote
}

// afterName is what precedes a member's value.
var afterName = [2]byte{'"', ':'}

// isSyntax has the bytes that can change the position.
var isSyntax = [256]bool{'"': true, '\\': true, ':': true, '[': true, ']': true, ' ': true, '\t': true, '\r': true, '\n': true}

func (p *position) isInArray() bool { return p.depth > 0 }

func (p *position) isBetweenEvents() bool { return p.isEventStream && p.newlines == 2 }

// advance reads text up to the next boundary, and returns how many bytes it has read. The boundaries are both ends of an
// outermost list, the start of an event stream, and the end of each event.
func (p *position) advance(text []byte) (n int) {
	for n < len(text) {
		c := text[n]
		n++
		if !isSyntax[c] { // a run of other bytes has the same effect as its first one
			for n < len(text) && !isSyntax[text[n]] {
				n++
			}
		}

		switch {
		case c == '\n' || c == '\r': // no JSON string has one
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

// readLineBreak takes a CR or an LF. Either one ends a line of an event stream, and so does the pair.
func (p *position) readLineBreak(c byte) {
	endsPair := c == '\n' && p.isAfterCR && p.newlines > 0
	if !endsPair {
		p.newlines = min(p.newlines+1, 2)
	}

	p.isAfterCR = c == '\r'
	p.isInString = false
	p.isEscaped = false
}

// readToken takes a byte that is neither white space nor in a string.
func (p *position) readToken(c byte) (isBoundary bool) {
	beginsLine := p.newlines > 0 || p.last[1] == 0

	switch {
	case beginsLine && (c == 'd' || c == 'e' || c == 'i' || c == 'r'): // data, event, id or retry; no JSON value starts like those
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
