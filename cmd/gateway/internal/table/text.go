package table

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/text/spelling"
)

// minWrapWidth is the least space in which the last cell of a line is wrapped.
const minWrapWidth = 30

// Text prints records, and other lines without headings. Tabs separate the cells of a line, and those of adjacent lines
// are aligned. On a terminal, long lines are wrapped, and nothing is left out.
type Text struct {
	out     io.Writer
	written bytes.Buffer
}

// NewText returns a Text. It prints nothing before Flush.
func NewText(out io.Writer) *Text { return &Text{out: out} }

// Write implements io.Writer. Text that may contain a tab or a line break belongs in Field instead.
func (t *Text) Write(text []byte) (int, error) { return t.written.Write(text) }

// Field adds a line with a name and a value. Both are made safe for a terminal, and an empty value becomes a dash.
func (t *Text) Field(name, value string) {
	fmt.Fprintf(t, "%s\t%s\n", spelling.Printable(name), cmp.Or(spelling.Printable(value), noValue))
}

// Flush prints the lines so far.
func (t *Text) Flush() error {
	defer t.written.Reset()
	out := &lineBuffer{to: t.out}

	if width := Width(t.out); width > 0 {
		for _, block := range splitBlocks(t.written.String()) {
			printBlock(out, block, width)
		}
		return out.flush()
	}

	padded := newPadder(out)
	fmt.Fprint(padded, t.written.String())
	return cmp.Or(padded.Flush(), out.flush())
}

// splitBlocks returns the cells of each run of lines that have the same number of cells.
func splitBlocks(text string) (blocks [][][]string) {
	count := 0
	for line := range strings.Lines(text) {
		cells := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		for i, cell := range cells {
			cells[i] = spelling.Printable(cell)
		}

		if len(cells) != count {
			count = len(cells)
			blocks = append(blocks, nil)
		}
		last := len(blocks) - 1
		blocks[last] = append(blocks[last], cells)
	}
	return blocks
}

func printBlock(out io.Writer, rows [][]string, width int) {
	widths := blockWidths(rows, width)
	for _, row := range rows {
		c := cursor{width: width}
		first := strings.TrimLeft(row[0], " ")
		c.addAt(first, len(row[0])-len(first))

		offset := 0
		for i, cell := range row[1:] {
			offset += widths[i] + gap
			c.addAt(cell, offset)
		}
		fmt.Fprintln(out, c.String())
	}
}

// blockWidths returns the width of each column but the last. It narrows the widest ones until the last has enough space.
// After a cell that is wider than its column, the row continues on the next line.
func blockWidths(rows [][]string, width int) []int {
	last := len(rows[0]) - 1
	free := width - min(minWrapWidth, widestCell(rows, last, math.MaxInt))

	widths := make([]int, last)
	for i := range widths {
		widths[i] = widestCell(rows, i, math.MaxInt)
		free -= widths[i] + gap
	}

	for free < 0 && last > 0 && slices.Max(widths) > gap {
		i := slices.Index(widths, slices.Max(widths))
		narrower := max(gap, widestCell(rows, i, widths[i]-1))
		free += widths[i] - narrower
		widths[i] = narrower
	}
	return widths
}
