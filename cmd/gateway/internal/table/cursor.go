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

// add appends a text after some spaces. If it doesn't fit there as a whole, it begins a new line with this indent.
func (c *cursor) add(text string, spaces, indent int) {
	if start := c.position + spaces; c.position > 0 && start+textWidth(text) <= c.width {
		c.writeAt(text, start)
		return
	}

	c.endLine()
	c.addAt(text, indent)
}

// addAt appends a text at an offset, on a new line if this one is already too long. Further lines begin there too.
func (c *cursor) addAt(text string, offset int) {
	if text == "" {
		return
	}
	if c.position+gap > offset {
		c.endLine()
	}

	c.addWords(strings.Split(text, " "), offset, offset)
}

// addWords writes the first word at start, and the others after one space each. New lines get the indent.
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

// indentFor returns the indent of a line that begins with a word of this width: the wanted one, or less if necessary.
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

// textWidth returns how many of a terminal's columns a printable text takes.
func textWidth(text string) int {
	if strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII }) {
		return runewidth.StringWidth(text) // too slow to call for every cell
	}
	return len(text)
}
