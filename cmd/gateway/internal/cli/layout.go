package cli

import (
	"strings"
	"unicode/utf8"
)

const (
	lineWidth    = 79 // most characters in a line of a help text
	maxTermWidth = 27 // a longer term gets a line of its own, so that the descriptions keep most of the width
	indent       = "  "
)

// row is an entry of a list in a help text: a command, a flag or a variable, and its description.
type row struct{ term, text string }

// table formats rows in two columns.
func table(rows []row) string {
	width := 0
	for _, r := range rows {
		width = max(width, len(r.term))
	}
	width = min(width, maxTermWidth)
	margin := indent + strings.Repeat(" ", width) + indent

	var b strings.Builder
	for _, r := range rows {
		start := indent + r.term
		if len(r.term) > width {
			b.WriteString(start + "\n")
			start = ""
		}
		b.WriteString(start + margin[len(start):])
		b.WriteString(strings.Join(wrap(r.text, lineWidth-len(margin)), "\n"+margin) + "\n")
	}
	return b.String()
}

// paragraph formats a text as indented lines.
func paragraph(text string) string {
	return indent + strings.Join(wrap(text, lineWidth-len(indent)), "\n"+indent) + "\n"
}

// shellCommand formats a command as indented lines that can still be pasted into a shell. The command must have no
// space within quotes.
func shellCommand(command string) string {
	const continued, margin = ` \`, indent + indent
	return indent + strings.Join(wrap(command, lineWidth-len(margin)-len(continued)), continued+"\n"+margin) + "\n"
}

// wrap splits a text at spaces into lines of at most width characters. A longer word gets a line of its own.
func wrap(text string, width int) (lines []string) {
	for word := range strings.FieldsSeq(text) {
		last := len(lines) - 1
		if last >= 0 && utf8.RuneCountInString(lines[last]+" "+word) <= width {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return lines
}
