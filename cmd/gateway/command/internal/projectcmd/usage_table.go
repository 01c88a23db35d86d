package projectcmd

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/cmd/gateway/internal/table"
	"github.com/project-locks/gateway/internal/admin/usageapi"
	"github.com/project-locks/gateway/internal/policy/limitdef"
)

// limitsInWords replaces the field names in the limits_hit cell with plain words. Usage data records every rate limit
// under one of the two per-minute field names. Showing those names would confuse a user who hit a different rate limit.
var limitsInWords = strings.NewReplacer(limitdef.CallerPerMinute, "caller rate limit", limitdef.RequestsPerMinute, "rate limit", " ", ", ")

func printUsageTable(out, notes io.Writer, q usageapi.Query, rows []usageapi.Row) error {
	columns := usageColumns(q, rows, table.IsTerminal(out))
	declared := make([]table.Column, len(columns))
	for i, column := range columns {
		declared[i] = table.Column{Heading: strings.ToUpper(strings.ReplaceAll(column.Name, "_", " ")), Priority: usagePriority(column, rows)}
	}

	t := table.New(out, declared)
	for _, row := range rows {
		t.Add(columns.Cells(row)...)
	}
	if len(rows) > 1 {
		t.AddWithBlanks(totalCells(columns, rows)...)
	}
	err := t.Close()

	if t.Shows("LIMITS HIT") && slices.ContainsFunc(rows, hasHitRateLimit) {
		fmt.Fprintln(notes, "note: To see which rate limit was hit, run gateway audit --status 429.")
	}
	return err
}

func usageColumns(q usageapi.Query, rows []usageapi.Row, isForTerminal bool) usageapi.Columns {
	columns := usageapi.ColumnsOf(q, "2006-01-02 15:04")
	limits := table.LimitFormat{IsForTerminal: isForTerminal}

	for i, column := range columns {
		switch column.Name {
		case "limits_hit":
			columns[i].Cell = func(row usageapi.Row) string { return limitsInWords.Replace(column.Cell(row)) }
		case limitdef.RequestsPerMonth, limitdef.CreditsPerMonth:
			columns[i].Cell = func(row usageapi.Row) string { return limits.Value(column.Name, column.Cell(row)) }
		}
	}
	if !isForTerminal {
		return columns
	}

	// The first two columns are the project's ID and name. A terminal is too narrow for both of them and the numbers,
	// so move the ID to the end.
	return slices.Concat(usageapi.Columns{projectColumn(rows)}, columns[2:], columns[:1])
}

// projectColumn returns a column that shows each project's name, or its ID if the name is missing or ambiguous.
func projectColumn(rows []usageapi.Row) usageapi.Column {
	owners := map[string]uuid.UUID{}
	isShared := map[string]bool{}
	for _, row := range rows {
		if owner, ok := owners[row.ProjectName]; ok && owner != row.ProjectID {
			isShared[row.ProjectName] = true
		}
		owners[row.ProjectName] = row.ProjectID
	}

	return usageapi.Column{Name: "project", Cell: func(row usageapi.Row) string {
		switch {
		case row.ProjectName == "":
			return row.ProjectID.String()
		case isShared[row.ProjectName]:
			return fmt.Sprintf("%s (%s)", row.ProjectID, row.ProjectName)
		}
		return row.ProjectName
	}}
}

func usagePriority(column usageapi.Column, rows []usageapi.Row) table.Priority {
	marksEstimates := column.Name == "estimate" && slices.ContainsFunc(rows, isEstimate)
	switch {
	case column.IsOptional && !marksEstimates:
		return table.Optional
	case column.IsCount:
		return table.UnlessEmpty
	}
	return table.Required
}

// totalCells returns the table's total row, so that users don't have to add up the rows by hand.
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
	return row.LimitsHit[limitdef.RequestsPerMinute] > 0 || row.LimitsHit[limitdef.CallerPerMinute] > 0
}

func isEstimate(row usageapi.Row) bool { return row.Estimate }
