package keyimport

import (
	"encoding/csv"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/setup/input"
)

// record is a non-empty line, split into trimmed cells.
type record struct {
	line  int
	cells []string

	// multilineSeparators counts the separators in a record that spans several lines, including those in quotes. It's
	// zero for any other record.
	multilineSeparators int
}

// separatorHint matches a leading "sep=" line, which tells Excel which separator the file uses.
var separatorHint = regexp.MustCompile(`^"?(?i:sep)=."?[,;\t]*\n`)

// readRecords splits a file into cells.
//
// A tab- or pipe-separated file may come from a database shell, which prints quotes as ordinary characters. If such a
// file doesn't parse properly as CSV, it's split at every separator instead. The csv package's LazyQuotes option is no
// substitute, because it can merge several rows into one cell.
func readRecords(text string) ([]record, error) {
	text = separatorHint.ReplaceAllString(text, "\n")
	separator := findSeparator(text)

	records, err := splitCSV(text, separator)
	mayBePlain := separator == "\t" || separator == "|"
	if !mayBePlain || !strings.Contains(text, `"`) {
		return records, err
	}

	plain := splitPlainly(text, separator)
	if err != nil {
		return plain, nil //nolint:nilerr // the error only shows that the file isn't CSV
	}

	// Two stray quotes can form valid CSV that turns the rows between them into one cell, and a quoted cell can hold
	// text that looks like rows. A wrong guess could lose a key or give it to another project.
	_, table := cutTitles(records)
	suspect := slices.IndexFunc(table, func(r record) bool { return r.couldBeSeveralRows(table[0]) })
	switch {
	case suspect < 0:
		return records, nil
	case isRagged(table):
		return plain, nil
	}
	return nil, Mistakes{{table[suspect].line, errors.New("the quoted text could be one multi-line cell or several rows; export the file as CSV with commas")}}
}

// isRagged reports whether a table's rows have different numbers of cells.
func isRagged(table []record) bool {
	return slices.ContainsFunc(table, func(r record) bool { return len(r.cells) != len(table[0].cells) })
}

// couldBeSeveralRows reports whether the record spans lines and has enough separators for two rows.
func (r record) couldBeSeveralRows(header record) bool {
	perRow := max(1, len(header.cells)-1)
	return r.multilineSeparators >= 2*perRow
}

func splitCSV(text, separator string) (records []record, err error) {
	reader := csv.NewReader(strings.NewReader(text))
	reader.FieldsPerRecord = -1
	reader.Comma = rune(separator[0])
	reader.TrimLeadingSpace = reader.Comma != '\t' // with tabs, trimming would skip empty cells

	for {
		cells, err := reader.Read()
		if bad, ok := errors.AsType[*csv.ParseError](err); ok {
			return nil, Mistakes{{bad.StartLine, errors.New("a quote is misplaced or isn't closed; put the whole cell in quotes and double any quotes inside it")}}
		}
		if errors.Is(err, io.EOF) {
			return records, nil
		}
		if err != nil {
			return nil, err
		}

		r := record{cells: cells}
		r.line, _ = reader.FieldPos(0)
		if untrimmed := strings.Join(cells, separator); strings.Contains(untrimmed, "\n") {
			r.multilineSeparators = strings.Count(untrimmed, separator)
		}
		records = appendRecord(records, r)
	}
}

func splitPlainly(text, separator string) (records []record) {
	number := 0
	for line := range strings.SplitSeq(text, "\n") {
		number++
		records = appendRecord(records, record{line: number, cells: strings.Split(line, separator)})
	}
	return records
}

// appendRecord trims the cells, and skips a record whose cells are all empty.
func appendRecord(records []record, r record) []record {
	for i, cell := range r.cells {
		r.cells[i] = input.Trim(cell)
	}
	if strings.Join(r.cells, "") == "" {
		return records
	}
	return append(records, r)
}
