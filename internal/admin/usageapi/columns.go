package main

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/project-locks/gateway/internal/admin/usageapi"
	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/internal/safecsv"
)

// usageColumn is a column of the table and of the CSV. Its name is that of the JSON.
type usageColumn struct {
	name    string
	cell    func(usageapi.Row) string
	isCount bool
}

func usageColumns(by usage.Grouping, hourLayout string) []usageColumn {
	count := func(name string, field int) usageColumn {
		return usageColumn{name: name, isCount: true, cell: func(r usageapi.Row) string { return strconv.FormatInt(*r.Fields()[field], 10) }}
	}
	start := func(layout string) []usageColumn {
		return []usageColumn{{name: "time", cell: func(r usageapi.Row) string { return r.Time.UTC().Format(layout) }}}
	}
	project := []usageColumn{
		{name: "project_id", cell: func(r usageapi.Row) string { return r.ProjectID.String() }},
		{name: "project_name", cell: func(r usageapi.Row) string { return r.ProjectName }},
	}
	counts := []usageColumn{count("requests", 0), count("failed", 1), count("limited", 2), count("lock_requests", 3), count("lock_limited", 4)}
	limits := []usageColumn{{name: "limits_hit", cell: limitsHit}}
	switch by {
	case usage.ByDay:
		return slices.Concat(project, start(time.DateOnly), counts, limits)
	case usage.ByHour:
		return slices.Concat(project, start(hourLayout), counts, limits)
	case usage.ByCaller:
		caller := []usageColumn{
			{name: "caller_kind", cell: func(r usageapi.Row) string { return r.CallerKind }},
			{name: "caller", cell: func(r usageapi.Row) string { return r.Caller }},
		}
		estimate := []usageColumn{{name: "estimate", cell: func(r usageapi.Row) string { return strconv.FormatBool(r.Estimate) }}}
		return slices.Concat(project, caller, counts, estimate)
	case usage.ByProject:
	}
	return slices.Concat(project, counts, limits)
}

// limitsHit returns a text like "requests_per_day:12 max_leases:1".
func limitsHit(r usageapi.Row) string {
	var parts []string
	for limit := range usage.Limits {
		if n := r.LimitsHit[limit.String()]; n > 0 {
			parts = append(parts, fmt.Sprintf("%s:%d", limit, n))
		}
	}
	return strings.Join(parts, " ")
}

// eachUsageLine calls write with the names of the columns, and then with the cells of each row.
func eachUsageLine(columns []usageColumn, rows []usageapi.Row, write func(cells []string, isHead bool)) {
	cells := make([]string, len(columns))
	for i, column := range columns {
		cells[i] = column.name
	}
	write(cells, true)
	for _, row := range rows {
		for i, column := range columns {
			cells[i] = column.cell(row)
		}
		write(cells, false)
	}
}

func printUsageCSV(out io.Writer, by usage.Grouping, rows []usageapi.Row) error {
	csv := safecsv.NewWriter(out)
	eachUsageLine(usageColumns(by, time.RFC3339), rows, func(cells []string, _ bool) { csv.Write(cells...) })
	return csv.Flush()
}

func printUsageTable(out io.Writer, by usage.Grouping, rows []usageapi.Row) error {
	buffered := bufio.NewWriter(out)
	table := tabwriter.NewWriter(buffered, 0, 0, 2, ' ', 0)
	columns := usageColumns(by, "2006-01-02 15:04")
	eachUsageLine(columns, rows, func(cells []string, isHead bool) {
		for i, cell := range cells {
			if isHead {
				cell = strings.ToUpper(strings.ReplaceAll(cell, "_", " "))
			}
			cells[i] = cmp.Or(plain(cell), "-")
		}
		fmt.Fprintln(table, strings.Join(cells, "\t"))
	})
	if len(rows) > 1 {
		fmt.Fprintln(table, strings.Join(totalCells(columns, rows), "\t"))
	}
	return errors.Join(table.Flush(), buffered.Flush())
}

// totalCells returns the last line of the table, so that the days of a month needn't be added up by hand.
func totalCells(columns []usageColumn, rows []usageapi.Row) []string {
	var total usageapi.Row
	for _, row := range rows {
		total.Add(row.Counts)
	}
	cells := make([]string, len(columns))
	cells[0] = "total"
	for i, column := range columns {
		if column.isCount {
			cells[i] = column.cell(total)
		}
	}
	return cells
}
