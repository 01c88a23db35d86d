package command

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/project-locks/gateway/cmd/gateway/internal/table"
	"github.com/project-locks/gateway/internal/text/spelling"
)

// plain replaces characters that could change the terminal's state.
func plain(text string) string { return spelling.Printable(text) }

// otherCommands lists prefixes of the shell commands that appear in messages, so that word wrapping can keep each
// command on one line. The gateway's own subcommands aren't listed here, because wrappedAt adds them.
var otherCommands = []string{
	"gateway -h", "gateway help", serviceCommand, "chmod", "mariadb", "openssl", "source", "sudo", "systemctl", "CONFIG SET",
}

// wrapped returns a writer that word-wraps messages if out is a terminal.
func (p process) wrapped(out io.Writer) io.Writer { return p.wrappedAt(out, table.Width(out)) }

// wrappedAt is like wrapped but takes an explicit width, for writers that reach the terminal indirectly.
func (p process) wrappedAt(out io.Writer, width int) io.Writer {
	if width == 0 {
		return out
	}

	commands := slices.Clone(otherCommands)
	for _, c := range p.commands() {
		group, _, _ := strings.Cut(c.Name, " ")
		commands = append(commands, "gateway "+group)
	}
	return table.Wrapper{Out: out, Width: width, Commands: commands}
}

// writePrintableJSON writes JSON text to out. It escapes unprintable characters, which may be valid in JSON strings but
// could be interpreted by a terminal.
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
