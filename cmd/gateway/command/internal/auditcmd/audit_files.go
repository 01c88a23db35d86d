package auditcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/auditcmd/logfile"
	"github.com/project-locks/gateway/cmd/gateway/internal/adminclient"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/audit/requestid"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// auditFiles implements "gateway audit --file". It searches in a single pass, because stdin can't be reread.
func auditFiles(ctx context.Context, env cli.Env, f auditFlags) error {
	names := namesForFiles(ctx, env, f.admin)
	printer, notes := f.output(ctx, env, func() adminclient.ProjectNames { return names })

	query, err := fileQuery(f.search, names)
	if err != nil {
		return err
	}
	if note := auditlog.OmittedByMasking(query); note != "" {
		defer env.Warn([]string{note}) // print it last so that it doesn't scroll out of view
	}
	if f.all && !f.isForOneRequest() {
		return printAllFromFiles(env, f, query, printer)
	}

	search := fileSearch{limit: f.search.Limit}
	read, err := searchFiles(env, f, query, search.add)
	if err != nil {
		return err
	}

	if len(search.found) == 0 && looksLikePath(f.idArgument) {
		return fmt.Errorf("%s is neither a readable file nor the id of a matching request in the other files; "+
			"check the path or, if it's an id, pass it with --id", f.idArgument)
	}

	search.trim()
	lost := &lostLeases{eventPrinter: printer}
	matches := &idMatches{eventPrinter: lost, id: query.ID}
	for _, e := range search.found {
		matches.print(e)
	}
	if err := matches.close(); err != nil {
		return err
	}

	matches.explain(notes, fmt.Sprintf("These files cover %s. %s", read.covered.text(), successesInFiles))
	if search.hasMore {
		explainEventLimit(notes, len(search.found))
	}
	read.explain(notes, f, query)
	explainLostLeases(ctx, env, notes, f, lost)
	return nil
}

const successesInFiles = "Successful forwarded requests may be missing if GATEWAY_AUDIT_FORWARDED was errors or off."

// filesRead summarizes a search of log files.
type filesRead struct {
	covered    fileSpan
	events     int64 // number of matching events
	unfinished int64 // number of matching requests that started but have no logged result
	isInexact  bool  // whether the unfinished count may be wrong
}

// searchFiles calls found for each event to print. It ends with the requests that started but have no logged result. It
// doesn't add those requests to JSON or CSV output, because scripts expect every row to have a status.
func searchFiles(env cli.Env, f auditFlags, q audit.Query, found func(*audit.Entry) error) (read filesRead, err error) {
	unfinished := logfile.NewUnfinishedRequests()
	read.covered, err = readEventFiles(env, f.files, func(e *audit.Entry) error {
		unfinished.Add(&e.Event)
		if !shouldPrint(q, e) {
			return nil
		}
		read.events++
		return found(withCopiedLine(e))
	})

	read.isInexact = unfinished.IsInexact
	for _, first := range unfinished.Matching(q) {
		read.unfinished++
		wasFound := shouldPrint(q, first)
		if err == nil && !wasFound && !f.isMachineReadable() {
			err = found(first)
		}
	}
	return read, err
}

// explain prints a note if the search found unfinished requests or nothing at all.
func (r filesRead) explain(notes io.Writer, f auditFlags, q audit.Query) {
	switch {
	case r.unfinished > 0:
		r.explainUnfinished(notes, f)
	case r.events == 0:
		r.explainNoEvents(notes, f, q)
	}
}

func (r filesRead) explainNoEvents(notes io.Writer, f auditFlags, q audit.Query) {
	miss := fmt.Sprintf("No events found in these files, which cover %s.", r.covered.text())
	cause := successesInFiles
	if r.covered.misses(q) {
		miss = noEvents
		cause = r.covered.missText()
	}

	if !f.isForOneRequest() {
		fmt.Fprintln(notes, miss, cause)
		return
	}

	causes := []string{cause, "The request may be in an older file, or in another gateway's log.", f.searchedIDs()}
	if requestid.IsTextWithoutID(q.ID) {
		miss = noEvents
		causes = slices.Insert(causes, 0, auditlog.NoID)
	}
	explainMiss(notes, miss, causes[0], causes)
}

func (r filesRead) explainUnfinished(notes io.Writer, f auditFlags) {
	fmt.Fprintf(notes, "Requests that started but have no result in these files: %s. They may have had an effect. "+
		"Each one is still running, has its result in another file, or was interrupted by a crash.\n", humanize.Count(r.unfinished))

	if f.isMachineReadable() && !f.isForOneRequest() {
		fmt.Fprintln(notes, "To see them, omit --json and --csv.")
	}
	if r.isInexact {
		fmt.Fprintln(notes, "This count may be wrong, because there were too many requests to match each one with its result. Pass fewer files, oldest first.")
	}
}

// fileSearch collects the most recent events, up to limit.
type fileSearch struct {
	limit   int
	found   []*audit.Entry
	hasMore bool // whether older events were dropped
}

func (s *fileSearch) add(e *audit.Entry) error {
	s.found = append(s.found, e)
	if len(s.found)/2 > s.limit {
		s.trim()
	}
	return nil
}

// shouldPrint reports whether e belongs in the results for q. With GATEWAY_AUDIT_STRICT, the log has an extra line for
// the start of each request. Printing those lines would double the output, so they're included only when q searches for
// a single request.
func shouldPrint(q audit.Query, e *audit.Entry) bool {
	return q.Matches(e) && (e.Begins == "" || auditlog.IsForOneRequest(q))
}

// trim sorts the events and drops the oldest ones in excess of the limit.
func (s *fileSearch) trim() {
	page := audit.Query{Limit: s.limit}.Select(s.found)
	s.found = slices.Clone(page.Entries)
	s.hasMore = s.hasMore || !page.Next.IsZero()
}

// withCopiedLine returns a copy of e that is safe to retain, with a newline appended to its Line.
func withCopiedLine(e *audit.Entry) *audit.Entry {
	return &audit.Entry{Event: e.Event, Line: slices.Concat(e.Line, []byte("\n"))}
}

// printAllFromFiles prints the matching events in file order, since sorting them could exhaust memory.
func printAllFromFiles(env cli.Env, f auditFlags, query audit.Query, printer eventPrinter) error {
	printed := 0
	var duplicates logfile.DuplicateCounter
	read, err := searchFiles(env, f, query, func(e *audit.Entry) error {
		duplicates.Add(&e.Event)
		printer.print(e)
		if printed++; printed%eventsInMemory == 0 { // the table would otherwise keep all rows in memory
			return printer.flush()
		}
		return nil
	})

	if err = cmp.Or(err, printer.close()); err == nil {
		read.explain(env.Stderr, f, query)
	}
	env.Warn(overlapWarnings(&duplicates))
	return err
}
