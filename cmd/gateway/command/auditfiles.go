package command

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/cmd/gateway/internal/logfile"
	"github.com/project-locks/gateway/internal/records/auditlog"
)

// auditFiles is gateway audit with --file. It reads the files once, because stdin can't be read again.
func (p process) auditFiles(ctx context.Context, f auditFlags) error {
	names := p.namesForFiles(ctx, f.admin)
	printer, notes := f.output(p, func() projectNames { return names })

	questions := f.questions()
	searches := make([]fileSearch, len(questions))
	for i, q := range questions {
		var err error
		if searches[i].query, err = fileQuery(q, names); err != nil {
			return err
		}
		searches[i].query.Limit = q.Limit
	}

	if f.all && !f.isForOneRequest() {
		return p.printAllFromFiles(f, searches[0].query, printer)
	}

	covered, err := p.readEventFiles(f.files, func(e *audit.Entry) error {
		for i := range searches {
			searches[i].add(e)
		}
		return nil
	})
	if err != nil {
		return err
	}

	best := max(0, slices.IndexFunc(searches, func(s fileSearch) bool { return len(s.found) > 0 }))
	search := &searches[best]
	search.trim()
	for _, e := range search.found {
		printer.print(e)
	}
	if err := printer.flush(); err != nil {
		return err
	}

	if len(search.found) == 0 {
		fmt.Fprintln(notes, noEventsInFiles(covered, search.query))
		return f.checkID()
	}
	explainEvents(notes, auditlog.Answer{Events: len(search.found), More: search.hasMore}, f.isByProxyID(questions[best]))
	return nil
}

// noEventsInFiles says why a search may have found nothing.
func noEventsInFiles(covered fileSpan, q audit.Query) string {
	if covered.misses(q) {
		return "No events found. " + covered.missText()
	}
	return fmt.Sprintf("No events found in these files, which cover %s. They have successful forwarded requests only with GATEWAY_AUDIT_FORWARDED=all.", covered.text())
}

// fileSearch keeps the latest events that match a query.
type fileSearch struct {
	query   audit.Query
	found   []*audit.Entry
	hasMore bool // true if it has dropped older ones
}

func (s *fileSearch) add(e *audit.Entry) {
	if !isWanted(s.query, e) {
		return
	}

	s.found = append(s.found, withOwnLine(e))
	if len(s.found)/2 > s.query.Limit {
		s.trim()
	}
}

// isWanted reports whether a search prints an event. Only a search for one request prints first lines, because they would
// double the rows of any other.
func isWanted(q audit.Query, e *audit.Entry) bool {
	isForOneRequest := q.RequestID != "" || q.ProxyRequestID != ""
	return q.Matches(e) && (e.Begins == "" || isForOneRequest)
}

// trim sorts the events, and drops those beyond the limit.
func (s *fileSearch) trim() {
	page := s.query.Select(s.found)
	s.found = slices.Clone(page.Entries)
	s.hasMore = s.hasMore || !page.Next.IsZero()
}

// withOwnLine returns an event of a file with a copy of its line, and a line feed.
func withOwnLine(e *audit.Entry) *audit.Entry {
	return &audit.Entry{Event: e.Event, Line: slices.Concat(e.Line, []byte("\n"))}
}

// printAllFromFiles prints events in the order of the files. Sorting them could take more memory than there is.
func (p process) printAllFromFiles(f auditFlags, query audit.Query, printer eventPrinter) error {
	printed := 0
	var copies logfile.Copies
	covered, err := p.readEventFiles(f.files, func(e *audit.Entry) error {
		if !isWanted(query, e) {
			return nil
		}

		copies.Add(&e.Event)
		printer.print(withOwnLine(e))
		if printed++; printed%eventsInMemory == 0 { // the table would otherwise keep all rows in memory
			return printer.flush()
		}
		return nil
	})

	if err = cmp.Or(err, printer.flush()); err == nil && printed == 0 {
		fmt.Fprintln(p.stderr, noEventsInFiles(covered, query))
	}
	p.warnIncomplete(overlapWarnings(&copies))
	return err
}
