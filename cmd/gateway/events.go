package main

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"unicode"
	"unicode/utf16"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/auditlog"
)

func printEvents(out io.Writer, events []*audit.Entry) error {
	if len(events) == 0 {
		return nil
	}
	buffered := bufio.NewWriter(out)
	table := tabwriter.NewWriter(buffered, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "TIME (UTC)\tREQUEST ID\tGATEWAY\tPROJECT\tOPERATION\tLOCK OR PATH\tCALLER\tSTATUS\tRESULT")
	for _, e := range events {
		cells := []string{
			e.End().UTC().Format("2006-01-02 15:04:05.000"), e.RequestID, e.Gateway, e.ProjectID, e.Operation, eventTarget(e), eventCaller(e),
			strings.TrimPrefix(strconv.Itoa(e.Status), "0"), auditlog.Result(e) + eventLease(e),
		}
		for i, cell := range cells {
			cells[i] = cmp.Or(plain(cell), "-")
		}
		fmt.Fprintln(table, strings.Join(cells, "\t"))
	}
	return errors.Join(table.Flush(), buffered.Flush())
}

func eventTarget(e *audit.Entry) string {
	if e.Method != "" {
		return e.Method + " " + e.Path
	}
	return e.LockKey
}

// eventCaller returns the user or key of a request, and its address.
func eventCaller(e *audit.Entry) string {
	return strings.TrimPrefix(cmp.Or(e.UserID, e.KeyID)+" at "+e.Client, " at ")
}

func eventLease(e *audit.Entry) string {
	if e.FencingToken == 0 {
		return ""
	}
	return fmt.Sprintf(" (lease %d of %s)", e.FencingToken, cmp.Or(e.Holder, "an unnamed holder"))
}

// plain replaces characters that could change the terminal's state.
func plain(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return '?'
	}, text)
}

// printEventLines prints the audit lines. JSON allows some control characters in strings, so it escapes those.
func printEventLines(out io.Writer, events []*audit.Entry) error {
	buffered := bufio.NewWriter(out)
	for _, e := range events {
		for _, r := range string(e.Line) {
			if r <= '~' || unicode.IsPrint(r) {
				_, _ = buffered.WriteRune(r) // Flush returns the error
				continue
			}
			for _, unit := range utf16.AppendRune(nil, r) {
				fmt.Fprintf(buffered, `\u%04x`, unit)
			}
		}
	}
	return buffered.Flush()
}
