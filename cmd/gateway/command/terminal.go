package command

import (
	"bufio"
	"fmt"
	"unicode"
	"unicode/utf16"

	"github.com/project-locks/gateway/internal/text/spelling"
)

// plain replaces characters that could change the terminal's state.
func plain(text string) string { return spelling.Printable(text) }

// writePrintableJSON escapes the unprintable characters that JSON allows in strings, since a terminal may act on them.
func writePrintableJSON(out *bufio.Writer, text string) {
	for _, r := range text {
		if r <= '~' || unicode.IsPrint(r) {
			_, _ = out.WriteRune(r) // Flush returns the error
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(out, `\u%04x`, unit)
		}
	}
}
