package command

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/project-locks/gateway/internal/admin/usageapi"
	"github.com/project-locks/gateway/internal/edge/limitname"
)

// limitsInWords rewrites the cell limits_hit for people. Usage counts all rate limits under two names, and a project may have neither.
var limitsInWords = strings.NewReplacer(limitname.CallerPerMinute, "caller rate limit", limitname.RequestsPerMinute, "rate limit", " ", ", ")

func printUsageTable(out io.Writer, q usageapi.Query, rows []usageapi.Row) error {
	buffered := bufio.NewWriter(out)
	table := tabwriter.NewWriter(buffered, 0, 0, 2, ' ', 0)
	columns := usageapi.ColumnsOf(q, "2006-01-02 15:04")

	for i, column := range columns {
		if column.Name == "limits_hit" {
			columns[i].Cell = func(row usageapi.Row) string { return limitsInWords.Replace(column.Cell(row)) }
		}
	}

	heading := strings.Join(columns.Names(), "\t")
	fmt.Fprintln(table, strings.ToUpper(strings.ReplaceAll(heading, "_", " ")))

	for _, row := range rows {
		printCells(table, columns.Cells(row))
	}

	if len(rows) > 1 {
		fmt.Fprintln(table, strings.Join(totalCells(columns, rows), "\t"))
	}
	return errors.Join(table.Flush(), buffered.Flush())
}

// totalCells returns the last line of the table, so that the days of a month needn't be added up by hand.
func totalCells(columns usageapi.Columns, rows []usageapi.Row) []string {
	var total usageapi.Row
	var credits int64
	for _, row := range rows {
		total.Add(row.Counts)
		if row.Credits != nil {
			credits += *row.Credits
			total.Credits = &credits
		}
	}

	cells := make([]string, len(columns))
	cells[0] = "total"
	for i, column := range columns {
		if column.IsCount {
			cells[i] = column.Cell(total)
		}
	}
	return cells
}

func hasHitRateLimit(row usageapi.Row) bool {
	return row.LimitsHit[limitname.RequestsPerMinute] > 0 || row.LimitsHit[limitname.CallerPerMinute] > 0
}
