package auditcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/cmd/gateway/internal/adminclient"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/table"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/text/spelling"
)

// searchAudit implements "gateway audit". It searches the audit history through an admin listener and prints the events, oldest first.
func searchAudit(ctx context.Context, env cli.Env, f auditFlags, args []string) (err error) {
	if err := f.finish(args); err != nil {
		return err
	}
	if len(f.files) > 0 {
		return auditFiles(ctx, env, f)
	}
	if f.search.Admin, err = f.admin.URL(env.Environ); err != nil {
		return err
	}

	pages := &eventPages{}
	defer pages.close()
	summary, err := fetchEvents(ctx, env, f.search, pages.add)

	// Print the pages received so far, even if the search failed partway through.
	printer, notes := f.output(ctx, env, func() adminclient.ProjectNames { return adminclient.FetchNames(ctx, env, f.admin) })
	lost := &lostLeases{eventPrinter: printer}
	matches := &idMatches{eventPrinter: lost, id: f.search.Filters.Get("id")}
	if err = errors.Join(err, pages.print(matches)); err != nil {
		return adminclient.Error(f.search.Admin, err)
	}

	if summary.Events == 0 {
		explainNoEvents(ctx, notes, f, summary)
		return nil
	}

	if matches.matchedRequestID || f.search.Filters.Has("request_id") { // gaps elsewhere in the history don't affect this request
		summary.Coverage = ""
		summary.Short = false
	}

	elsewhere := auditlog.MoreInLog
	if summary.Incomplete == "" && !summary.Short { // otherwise warnAboutMissingEvents prints summary.Coverage
		elsewhere = spelling.Printable(strings.TrimSpace(summary.Coverage + " " + elsewhere))
	}
	matches.explain(notes, elsewhere)
	if summary.More {
		explainEventLimit(notes, summary.Events)
	}
	warnAboutMissingEvents(env, summary)
	explainLostLeases(ctx, env, notes, f, lost)
	return nil
}

func explainEventLimit(notes io.Writer, printed int) {
	shown := fmt.Sprintf("These are the latest %d events.", printed)
	if printed == 1 {
		shown = "This is the latest event."
	}
	fmt.Fprintln(notes, shown, "For older ones, raise --limit or use --all.")
}

// fetchEvents calls add with each page of matching events. It prints progress during a long search.
func fetchEvents(ctx context.Context, env cli.Env, search auditlog.RemoteSearch, add func([]*audit.Entry) error) (auditlog.SearchSummary, error) {
	progress := newProgress()
	return search.Run(ctx, func(page []*audit.Entry, soFar auditlog.SearchSummary) error {
		printSearchProgress(env, progress, soFar)
		return add(page)
	})
}

// output returns the event printer for the selected format and the writer for human-readable notes.
func (f auditFlags) output(ctx context.Context, env cli.Env, names func() adminclient.ProjectNames) (eventPrinter, io.Writer) {
	switch {
	case f.asJSON:
		return newEventLines(env.Stdout), env.Stderr
	case f.asCSV:
		return newEventCSV(env.Stdout), env.Stderr
	}

	list := newEventTable(env.Stdout, f.search.Filters, names)
	list.hasDetails = f.isForOneRequest()

	if f.isForOneRequest() && table.IsTerminal(env.Stdout) {
		explainLoss := func(refusal *audit.Entry) (string, bool) { return explainLoss(ctx, env, f, refusal) }
		return &eventRecords{out: env.Stdout, explainLoss: explainLoss, list: list}, env.Wrapped(env.Stdout)
	}
	return list, env.Wrapped(env.Stdout)
}

const noEvents = "No events found."

// explainNoEvents prints possible reasons for an empty result. A common mistake is to pass a project ID instead of a request ID.
func explainNoEvents(ctx context.Context, out io.Writer, f auditFlags, summary auditlog.SearchSummary) {
	id := cmp.Or(f.search.Filters.Get("id"), f.search.Filters.Get("request_id"))
	if id != "" && isProject(ctx, f.search.Admin, id) {
		fmt.Fprintf(out, "No request has this id, but a project does. Use: gateway audit --project %s\n", spelling.Printable(id))
		return
	}

	if !f.isForOneRequest() {
		fmt.Fprintln(out, noEvents, spelling.Printable(strings.TrimSpace(summary.Omitted+" "+summary.Coverage)))
		return
	}

	miss := auditlog.Miss{ID: id, Omitted: spelling.Printable(summary.Omitted), Coverage: spelling.Printable(summary.Coverage), Searched: f.searchedIDs()}
	explainMiss(out, noEvents, miss.Summary(), miss.Causes())
}

// isProject reports whether id appears in the history as a project ID.
func isProject(ctx context.Context, admin *url.URL, id string) bool {
	search := auditlog.RemoteSearch{Admin: admin, Filters: url.Values{"project": {id}}, Limit: 1}
	summary, err := search.Run(ctx, func([]*audit.Entry, auditlog.SearchSummary) error { return nil })
	return err == nil && summary.Events > 0
}

func warnAboutMissingEvents(env cli.Env, summary auditlog.SearchSummary) {
	switch {
	case summary.Incomplete != "":
		fmt.Fprintln(env.Stderr, "warning: Events may be missing.", spelling.Printable(cmp.Or(summary.Coverage, summary.Incomplete)))
	case summary.Short && summary.Expired.IsZero() && env.StderrIsTerminal: // nothing was lost; the history is just new
		fmt.Fprintln(env.Stderr, "note:", spelling.Printable(summary.Coverage))
	case summary.Short:
		fmt.Fprintln(env.Stderr, "warning:", spelling.Printable(summary.Coverage))
	}
	if summary.Omitted != "" {
		fmt.Fprintln(env.Stderr, "warning:", spelling.Printable(summary.Omitted))
	}
}
