package command

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
)

// column is a column of a table for people, whose rows have the type R.
type column[R any] struct {
	isShown bool
	heading string
	cell    func(R) string
}

// printColumns prints a table with the columns that are shown.
func printColumns[R any](out io.Writer, columns []column[R], rows []R) error {
	columns = slices.DeleteFunc(columns, func(c column[R]) bool { return !c.isShown })
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)

	cells := make([]string, len(columns))
	for i, c := range columns {
		cells[i] = c.heading
	}
	printCells(table, cells)

	for _, row := range rows {
		for i, c := range columns {
			cells[i] = c.cell(row)
		}
		printCells(table, cells)
	}
	return table.Flush()
}

// printCells writes one row to a tabwriter. Each cell is made safe for a terminal, and an empty one becomes a dash.
func printCells(table io.Writer, cells []string) {
	for i, cell := range cells {
		cells[i] = cmp.Or(plain(cell), "-")
	}
	fmt.Fprintln(table, strings.Join(cells, "\t"))
}
