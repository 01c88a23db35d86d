package auditcmd

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"runtime"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/table"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/text/humanize"
	"github.com/project-locks/gateway/internal/text/spelling"
	"github.com/project-locks/gateway/lockcore"
)

// requestLog is a writer that converts JSON audit lines to short, human-readable text.
type requestLog struct {
	out    io.Writer
	color  bool
	widths [4]int            // widest value of each column so far
	names  map[string]string // holder names by lease owner, since release events omit the name
}

// NewRequestLog returns the writer for the audit log of "gateway dev". If out is a terminal, the writer prints each
// event as one short line. Otherwise NewRequestLog returns out.
func NewRequestLog(env cli.Env, out io.Writer) io.Writer {
	if !table.IsInteractive(out) {
		return out
	}

	useColor := env.Environ["NO_COLOR"] == "" && env.Environ["TERM"] != "dumb" && runtime.GOOS != "windows"
	return &requestLog{out: out, names: map[string]string{}, color: useColor}
}

// Write prints audit lines in the short form. It must be given complete lines.
func (l *requestLog) Write(lines []byte) (int, error) {
	var page bytes.Buffer
	for text := range bytes.Lines(lines) {
		if line, err := audit.ParseEntry(text); err == nil {
			page.WriteString(l.format(line))
		}
	}

	if _, err := l.out.Write(page.Bytes()); err != nil {
		return 0, err
	}
	return len(lines), nil
}

// format returns the line for an event: time, operation, lock or path, status, sender and result.
func (l *requestLog) format(line *audit.Entry) string {
	text := l.paint("2", line.End().Local().Format(time.TimeOnly)) // the ANSI code for faint text
	if line.Summary != "" {
		return text + "  " + line.Summary + "\n"
	}

	status := map[int]string{1: "32", 2: "32", 3: "32", 4: "33", 5: "31"}[line.Status/100] // ANSI codes for green, yellow and red

	code := strings.TrimPrefix(fmt.Sprint(line.Status), "0") // strict mode's request-start lines have no status
	for i, column := range []string{cmp.Or(line.Operation, line.Begins), eventTarget(line), code, l.sender(line)} {
		column = spelling.Printable(column)
		l.widths[i] = min(40, max(l.widths[i], utf8.RuneCountInString(column)))
		column = fmt.Sprintf("%-*s", l.widths[i], column)
		if i == 2 { // the status column
			column = l.paint(status, column)
		}
		text += "  " + column
	}

	return strings.TrimRight(text+"  "+spelling.Printable(result(line)), " ") + "\n"
}

func (l *requestLog) paint(color, text string) string {
	if !l.color {
		return text
	}
	return "\x1b[" + color + "m" + text + "\x1b[0m"
}

// sender returns the name of the worker that sent the request, falling back to its user or key ID and address.
func (l *requestLog) sender(line *audit.Entry) string {
	name := cmp.Or(line.Requester, l.names[line.Owner])
	switch {
	case line.Extends():
		name = line.Holder
		l.names[line.Owner] = name
	case line.Operation == lockcore.Release.String():
		delete(l.names, line.Owner)
	}
	return cmp.Or(name, eventCaller(line))
}

// result describes the outcome of a request. It returns "" if the HTTP status says enough.
func result(e *audit.Entry) string {
	left := humanize.ShortDuration(e.ExpiresAt.Time().Sub(e.End()).Round(time.Second))
	read := e.Operation == lockcore.Read.String()
	switch {
	case e.Holder != "" && (read || e.Code == protocol.CodeLockHeld):
		return "held by " + e.Holder + " for " + left + " more"
	case !e.OK(), e.Begins != "", e.Operation == audit.Stream:
		return auditlog.Result(e)
	case read:
		return "free"
	case e.Extends():
		return "for " + left
	}
	return ""
}
