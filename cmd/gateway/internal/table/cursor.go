package table

import (
	"strings"
	"unicode"

	"github.com/mattn/go-runewidth"
)

// cursor builds lines for a terminal. It breaks them only at spaces.
type cursor struct {
	text     strings.Builder
	width    int
	position int // width of the last line so far
}

func (c *cursor) String() string { return c.text.String() }

// add appends text after the given number of spaces. If the text doesn't fit entirely, it starts on a new line at indent.
func (c *cursor) add(text string, spaces, indent int) {
	if start := c.position + spaces; c.position > 0 && start+textWidth(text) <= c.width {
		c.writeAt(text, start)
		return
	}

	c.endLine()
	c.addAt(text, indent)
}

// addAt writes text at offset, starting a new line if the current one is already too long. Wrapped lines are indented
// to the same offset.
func (c *cursor) addAt(text string, offset int) {
	if text == "" {
		return
	}
	if c.position+gap > offset {
		c.endLine()
	}

	c.addWords(strings.Split(text, " "), offset, offset)
}

// addWords writes words separated by single spaces, beginning at start. Wrapped lines begin at indent.
func (c *cursor) addWords(words []string, start, indent int) {
	for _, word := range words {
		if width := textWidth(word); start+width > c.width {
			c.endLine()
			start = c.indentFor(width, indent)
		}
		c.writeAt(word, start)
		start = c.position + 1
	}
}

// indentFor returns the indent for a line whose first word has the given width. It uses the preferred indent unless the
// word wouldn't fit.
func (c *cursor) indentFor(width, preferred int) int {
	fallback := min(preferred, belowIndent)
	switch {
	case preferred+width <= c.width:
		return preferred
	case width <= c.width:
		return min(fallback, c.width-width)
	}
	return fallback // the terminal wraps the word anyway
}

func (c *cursor) writeAt(text string, offset int) {
	c.text.WriteString(strings.Repeat(" ", offset-c.position))
	c.text.WriteString(text)
	c.position = offset + textWidth(text)
}

func (c *cursor) endLine() {
	if c.position > 0 {
		c.text.WriteByte('\n')
		c.position = 0
	}
}

// textWidth returns the number of terminal columns that printable text occupies.
func textWidth(text string) int {
	if strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII }) {
		return runewidth.StringWidth(text) // slow, so used only for non-ASCII text
	}
	return len(text)
}
