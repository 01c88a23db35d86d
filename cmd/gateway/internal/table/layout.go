package table

import (
	"math"
	"slices"
	"strings"
)

const (
	gap         = 2 // spaces between two columns
	belowIndent = 4 // spaces before the cells below a row
)

// placement says where a terminal shows a column.
type placement int

const (
	leftOut placement = iota
	inRow
	belowRow
)

// layout says how a batch of rows fits a terminal.
type layout struct {
	width      int
	columns    []Column
	widths     []int
	priorities []Priority
	placements []placement
}

func newLayout(columns []Column, rows [][]string, width int) layout {
	l := layout{width: width, columns: columns, placements: make([]placement, len(columns))}
	widthUpTo := func(i, limit int) int { return max(textWidth(columns[i].Heading), widestCell(rows, i, limit)) }

	for i, column := range columns {
		l.widths = append(l.widths, widthUpTo(i, math.MaxInt))
		l.priorities = append(l.priorities, priorityFor(column, rows, i))
	}

	// One long name must not displace the figures of all rows. Unless there is space left, it gets its own line.
	l.widths[0] = widthUpTo(0, width/2)
	free := l.placeColumns()
	l.widths[0] = widthUpTo(0, l.widths[0]+free)
	return l
}

// placeColumns gives out the space by priority, and returns what is left.
func (l layout) placeColumns() (free int) {
	l.placements[0] = inRow
	free = l.width - l.widths[0]

	for priority := Required; priority <= empty; priority++ {
		for i := 1; i < len(l.columns); i++ {
			fits := gap+l.widths[i] <= free
			followsMoved := slices.Contains(l.placements[:i], belowRow) // required cells are read in their order

			switch {
			case l.priorities[i] != priority:
			case priority == Redundant && l.isCrowded():
			case priority == Required && (!fits || followsMoved):
				l.placements[i] = belowRow
			case fits:
				l.placements[i] = inRow
				free -= gap + l.widths[i]
			}
		}
	}
	return free
}

// isCrowded reports whether a column with information didn't fit in the row.
func (l layout) isCrowded() bool {
	for i, placement := range l.placements {
		if placement == belowRow || l.hidesInformation(i) {
			return true
		}
	}
	return false
}

// hidesInformation reports whether a column is left out although it is neither empty nor redundant.
func (l layout) hidesInformation(column int) bool {
	return l.placements[column] == leftOut && l.priorities[column] < Redundant
}

// priorityFor returns the priority that a column has with these rows.
func priorityFor(declared Column, rows [][]string, column int) Priority {
	hasContent := slices.ContainsFunc(rows, func(row []string) bool { return !isBlank(row[column]) && row[column] != "0" })
	differsFromFilter := slices.ContainsFunc(rows, func(row []string) bool { return row[column] != declared.Filter })

	switch {
	case declared.Filter != "" && !differsFromFilter:
		return Redundant
	case declared.Priority == Required, declared.Priority == UnlessEmpty && hasContent:
		return Required
	case hasContent:
		return declared.Priority
	}
	return empty
}

func isBlank(cell string) bool { return cell == "" || cell == noValue }

// widestCell returns the greatest width in a column that doesn't exceed limit.
func widestCell(rows [][]string, column, limit int) (widest int) {
	for _, row := range rows {
		if width := textWidth(row[column]); width <= limit {
			widest = max(widest, width)
		}
	}
	return widest
}

// inRow formats the cells that stand below their headings.
func (l layout) inRow(row []string) string {
	c := cursor{width: l.width}
	offset := 0
	for i, cell := range row {
		if l.placements[i] == inRow {
			c.addAt(cell, offset)
			offset += l.widths[i] + gap
		}
	}
	return c.String()
}

// belowRow formats the cells that have moved below their row. It returns "" if none has a value.
func (l layout) belowRow(row []string) string {
	c := cursor{width: l.width}
	for i, cell := range row {
		if l.placements[i] == belowRow && !isBlank(cell) {
			c.add(l.columns[i].label()+cell, gap, belowIndent)
		}
	}
	return c.String()
}

func (c Column) label() string {
	if c.NoLabel {
		return ""
	}
	return strings.ReplaceAll(strings.ToLower(c.Heading), "(utc)", "(UTC)") + ": "
}
