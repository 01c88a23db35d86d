package keyimport

import (
	"regexp"
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/setup/input"
)

// This file finds the header below the titles that people give their spreadsheets.

// firstSeparator matches up to the end of a header's first name.
var firstSeparator = regexp.MustCompile(`\w[^,;\t|\n]*([,;\t|])`)

// findSeparator returns the separator of the first line that names several columns, because a title may contain another one.
// Without such a line, it returns the first separator of the file.
func findSeparator(text string) string {
	const searchedBytes = 64 << 10 // a large file without a header should fail quickly

	for line := range strings.Lines(text[:min(len(text), searchedBytes)]) {
		separator := firstSeparatorIn(line)
		if countColumns(strings.Split(strings.ReplaceAll(line, `"`, ""), separator)) > 1 {
			return separator
		}
	}
	return firstSeparatorIn(text)
}

func firstSeparatorIn(text string) string {
	if match := firstSeparator.FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return ","
}

// countColumns returns how many cells are the name of a known column.
func countColumns(cells []string) (count int) {
	for _, cell := range cells {
		if columnNamed(input.Trim(cell)) != "" {
			count++
		}
	}
	return count
}

// cutTitles splits off the leading rows that have a single filled cell, if the next one looks like a header. Such a row can't
// adopt or revoke a key, since that takes a project too.
func cutTitles(records []record) (titles, table []record) {
	header := slices.IndexFunc(records, record.hasSeveralValues)
	if header < 0 || countColumns(records[header].cells) == 0 {
		return nil, records
	}
	return records[:header], records[header:]
}

func (r record) hasSeveralValues() bool {
	filled := slices.DeleteFunc(slices.Clone(r.cells), func(cell string) bool { return cell == "" })
	return len(filled) > 1
}
