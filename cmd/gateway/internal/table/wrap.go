package table

import (
	"io"
	"regexp"
	"strings"
)

// hangingIndent distinguishes a continuation line from the start of the next message.
const hangingIndent = 2

// margin matches what precedes a line's text: its indent, labels that end with two spaces, and a bullet.
var margin = regexp.MustCompile(`^(?:.*  )?(?:- )?`)

// Wrapper is a writer that word-wraps long lines. It never breaks commands or paths, so users can copy them. Each call
// to Write must start at the beginning of a line.
type Wrapper struct {
	Out      io.Writer
	Width    int      // the terminal's width, or 0 to leave the text unchanged
	Commands []string // the words that begin a command, such as "chmod" or "gateway key"
}

// Write implements io.Writer. It writes to Out exactly once.
func (w Wrapper) Write(text []byte) (int, error) {
	if w.Width == 0 {
		return w.Out.Write(text)
	}

	lines := strings.Split(string(text), "\n")
	for i, line := range lines {
		lines[i] = w.wrap(line)
	}

	if _, err := io.WriteString(w.Out, strings.Join(lines, "\n")); err != nil {
		return 0, err
	}
	return len(text), nil
}

func (w Wrapper) wrap(line string) string {
	if textWidth(line) <= w.Width {
		return line
	}

	// Look for labels only in the first two thirds of the width, to leave enough space for the text.
	left := line[:min(len(line), w.Width*2/3)]
	if i := strings.IndexAny(left, `'"/\`); i >= 0 { // two spaces in a quote or a path don't end a label
		left = left[:i]
	}
	head := margin.FindString(left)
	start := textWidth(head)

	c := cursor{width: w.Width}
	c.writeAt(strings.TrimRight(head, " "), 0)
	c.addWords(splitUnbreakable(line[len(head):], w.Commands), start, max(start, hangingIndent))
	return c.String()
}
