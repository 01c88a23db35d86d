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

// minWrapWidth is the minimum width to reserve for a line's last cell when it has to wrap.
const minWrapWidth = 30

// Text prints records and other output without headings. Cells are tab-separated and aligned across adjacent lines. On
// a terminal, long lines are wrapped and nothing is hidden.
type Text struct {
	out     io.Writer
	written bytes.Buffer
}

// NewText returns a Text that buffers its output until Flush is called.
func NewText(out io.Writer) *Text { return &Text{out: out} }

// Write implements io.Writer. Use Field instead for values that may contain tabs or line breaks.
func (t *Text) Write(text []byte) (int, error) { return t.written.Write(text) }

// Field adds a line with a name and a value. Both are sanitized for the terminal, and an empty value is shown as a dash.
func (t *Text) Field(name, value string) {
	fmt.Fprintf(t, "%s\t%s\n", spelling.Printable(name), cmp.Or(spelling.Printable(value), noValue))
}

// Flush prints the buffered lines.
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

// splitBlocks splits text into cells and groups consecutive lines that have the same number of cells.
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

// blockWidths returns the width of each column except the last, narrowing the widest columns until the last one has
// enough space. If a cell overflows its column, the rest of the row moves to the next line.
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
