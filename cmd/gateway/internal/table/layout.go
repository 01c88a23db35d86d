package table

import (
	"math"
	"slices"
	"strings"
)

const (
	gap         = 2 // spaces between two columns
	belowIndent = 4 // indent for cells that were moved below their row
)

// placement specifies where a column appears on a terminal.
type placement int

const (
	leftOut placement = iota
	inRow
	belowRow
)

// layout describes how a batch of rows is arranged on a terminal.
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

	// Size the first column without its very long cells, so that one long name doesn't crowd out the other columns in
	// every row. Then widen it with any space left over. A name that still doesn't fit gets its own line.
	l.widths[0] = widthUpTo(0, width/2)
	free := l.placeColumns()
	l.widths[0] = widthUpTo(0, l.widths[0]+free)
	return l
}

// placeColumns allocates space to columns in priority order and returns the unused width.
func (l layout) placeColumns() (free int) {
	l.placements[0] = inRow
	free = l.width - l.widths[0]

	for priority := Required; priority <= empty; priority++ {
		for i := 1; i < len(l.columns); i++ {
			fits := gap+l.widths[i] <= free
			followsMoved := slices.Contains(l.placements[:i], belowRow) // keep required cells in reading order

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

// isCrowded reports whether any column was moved below the row, or hidden despite containing useful information.
func (l layout) isCrowded() bool {
	for i, placement := range l.placements {
		if placement == belowRow || l.hidesInformation(i) {
			return true
		}
	}
	return false
}

// hidesInformation reports whether a column is hidden even though it's neither empty nor redundant.
func (l layout) hidesInformation(column int) bool {
	return l.placements[column] == leftOut && l.priorities[column] < Redundant
}

// priorityFor returns a column's effective priority for the given rows.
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

// widestCell returns the width of a column's widest cell, ignoring cells wider than limit.
func widestCell(rows [][]string, column, limit int) (widest int) {
	for _, row := range rows {
		if width := textWidth(row[column]); width <= limit {
			widest = max(widest, width)
		}
	}
	return widest
}

// inRow formats the cells that stay in the row, aligned with their headings.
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
