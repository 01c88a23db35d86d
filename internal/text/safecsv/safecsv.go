// Package safecsv writes CSV that is safe to open in a spreadsheet and to print in a terminal, even if its text comes
// from clients.
package safecsv

import (
	"encoding/csv"
	"io"
	"strings"

	"github.com/project-locks/gateway/internal/text/spelling"
)

// formulaStarts lists the characters that start a spreadsheet formula, including their full-width forms.
const formulaStarts = "=+-@＝＋－＠"

// Writer writes rows.
type Writer struct{ csv *csv.Writer }

// NewWriter returns a Writer. Call Flush after the last row.
func NewWriter(out io.Writer) Writer { return Writer{csv.NewWriter(out)} }

// Write writes a row. Any error is reported by Flush.
func (w Writer) Write(cells ...string) {
	safe := make([]string, len(cells))
	for i, cell := range cells {
		safe[i] = escape(cell)
	}
	_ = w.csv.Write(safe) // Flush returns the error
}

// Flush writes any buffered data and returns the first error encountered.
func (w Writer) Flush() error {
	w.csv.Flush()
	return w.csv.Error()
}

// escape replaces unprintable characters with "?" and inserts an apostrophe before any character that could start a
// formula. A formula can begin at the start of a cell or after a semicolon, which is the field separator in many
// locales.
func escape(cell string) string {
	var safe strings.Builder
	atStart := true
	for _, r := range cell {
		if !spelling.IsPrint(r) {
			r = '?'
		}
		if atStart && strings.ContainsRune(formulaStarts, r) {
			safe.WriteByte('\'')
		}
		safe.WriteRune(r)
		if !spelling.IsBlank(r) && r != '"' {
			atStart = r == ';'
		}
	}
	return safe.String()
}
