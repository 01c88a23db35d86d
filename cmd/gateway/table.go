package main

import (
	"cmp"
	"fmt"
	"io"
	"strings"
)

// printCells writes one row to a tabwriter. Each cell is made safe for a terminal, and an empty one becomes a dash.
func printCells(table io.Writer, cells []string) {
	for i, cell := range cells {
		cells[i] = cmp.Or(plain(cell), "-")
	}
	fmt.Fprintln(table, strings.Join(cells, "\t"))
}
