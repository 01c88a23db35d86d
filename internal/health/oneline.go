package health

import (
	"slices"
	"strings"
)

// OneLine collapses multiline text, such as an error with several causes, into a single line. It drops duplicate lines.
func OneLine(text string) string {
	var joined strings.Builder
	var seen []string
	for line := range strings.Lines(text) {
		line = strings.Join(strings.Fields(line), " ")
		if line == "" || slices.Contains(seen, line) {
			continue
		}
		seen = append(seen, line)

		switch sofar := joined.String(); {
		case strings.HasSuffix(sofar, ":"), strings.HasSuffix(sofar, "."):
			joined.WriteString(" ")
		case sofar != "":
			joined.WriteString("; ")
		}
		joined.WriteString(line)
	}
	return joined.String()
}
