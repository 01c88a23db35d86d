package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/url"
	"strings"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/records/auditlog"
)

// audit is gateway audit. It searches the history through an admin listener, and prints the events, the oldest first.
func (p process) audit(ctx context.Context, args []string) (err error) {
	p.unqueueStderr()
	f, err := p.parseAudit(args)
	if err != nil {
		return err
	}
	if len(f.files) > 0 {
		return p.auditFiles(ctx, f)
	}
	if f.question.Admin, err = f.admin.url(p.environ); err != nil {
		return err
	}

	pages := &eventPages{}
	defer pages.close()
	answer, isProxyID, err := p.findEvents(ctx, f, pages)

	// Print the pages that have arrived, even if the search failed later on.
	printer, notes := f.output(p, func() projectNames { return p.fetchNames(ctx, f.admin) })
	if err = errors.Join(err, pages.print(printer)); err != nil {
		return adminError(f.question.Admin, err)
	}

	if answer.Events == 0 {
		if err := f.checkID(); err != nil {
			explainNoEvents(ctx, p.stderr, f, answer)
			fmt.Fprintln(p.stderr, "gateway audit:", err)
			return cli.ErrUsage
		}
		explainNoEvents(ctx, notes, f, answer)
		return nil
	}

	explainEvents(notes, answer, isProxyID)
	p.warnAboutMissingEvents(answer)
	return nil
}

// explainEvents says what a reader wouldn't expect of the events that were printed.
func explainEvents(notes io.Writer, answer auditlog.Answer, isProxyID bool) {
	if isProxyID {
		fmt.Fprintln(notes, "Found by the load balancer's X-Request-Id, not by the gateway's own request id.")
	}
	if answer.More {
		fmt.Fprintf(notes, "These are the latest %d events. For older ones, raise --limit, or use --all.\n", answer.Events)
	}
}

// findEvents adds the matching events to pages. It tries each meaning of the request id, until one finds events.
func (p process) findEvents(ctx context.Context, f auditFlags, pages *eventPages) (answer auditlog.Answer, isProxyID bool, err error) {
	for i, q := range f.questions() {
		progress := newProgress()
		next, err := q.Ask(ctx, func(page []*audit.Entry, soFar auditlog.Answer) error {
			p.printSearchProgress(progress, soFar)
			return pages.add(page)
		})

		if next.Events > 0 || err != nil {
			return next, next.Events > 0 && f.isByProxyID(q), err
		}
		if i == 0 || !f.isByProxyID(q) { // the answer for our own id also covers lock requests
			answer = next
		}
	}
	return answer, false, nil
}

// questions returns a question for each meaning of the request id, the likeliest first. The id may be a load balancer's,
// which can have any form. A program that reads JSON or CSV gets only what it has asked for, and a key that was pasted by
// mistake must not get into a URL.
func (f auditFlags) questions() []auditlog.Question {
	id := f.question.Filters.Get("request_id")
	isForProgram := f.asJSON || f.asCSV
	if id == "" || isForProgram || mask.HasKey(id) || f.question.Filters.Has("proxy_request_id") {
		return []auditlog.Question{f.question}
	}

	with := func(filter, id string) auditlog.Question {
		q := f.question
		q.Filters = maps.Clone(q.Filters)
		q.Filters.Del("request_id")
		q.Filters.Set(filter, id)
		return q
	}

	switch own, err := uuid.Parse(id); {
	case err == nil && strings.EqualFold(own.String(), id):
		return []auditlog.Question{f.question, with("proxy_request_id", id)}
	case err == nil: // the ids of nginx have no dashes either
		return []auditlog.Question{with("proxy_request_id", id), with("request_id", own.String())}
	}
	return []auditlog.Question{with("proxy_request_id", id)}
}

// isByProxyID reports whether a question takes the command's request id for a load balancer's.
func (f auditFlags) isByProxyID(q auditlog.Question) bool {
	return f.question.Filters.Has("request_id") && !q.Filters.Has("request_id")
}

// checkID returns an error if the request id can't be one of ours. Call it when a load balancer's has found nothing.
func (f auditFlags) checkID() error {
	if _, err := uuid.Parse(f.question.Filters.Get("request_id")); err == nil {
		return nil
	}
	return f.question.Check()
}

// output returns the printer of events, and where notes for people go.
func (f auditFlags) output(p process, names func() projectNames) (eventPrinter, io.Writer) {
	switch {
	case f.asJSON:
		return newEventLines(p.stdout), p.stderr
	case f.asCSV:
		return newEventCSV(p.stdout), p.stderr
	}

	table := newEventTable(p.stdout, names)
	table.dividesTimes = f.isForOneRequest()
	return table, p.stdout
}

// explainNoEvents says why a search may have found nothing. A common mistake is a project's id in place of a request id.
func explainNoEvents(ctx context.Context, out io.Writer, f auditFlags, answer auditlog.Answer) {
	id := f.question.Filters.Get("request_id")
	if id != "" && isProject(ctx, f.question.Admin, id) {
		fmt.Fprintf(out, "No request has this id, but a project does. Use: gateway audit --project %s\n", plain(id))
		return
	}

	fmt.Fprintln(out, plain(strings.TrimSpace("No events found. "+answer.Coverage+" "+answer.Omitted)))
	if id != "" && (f.asJSON || f.asCSV) {
		fmt.Fprintln(out, "For a load balancer's X-Request-Id, use --proxy-request-id.")
	}
}

// isProject reports whether the history has an event of a project with this id.
func isProject(ctx context.Context, admin *url.URL, id string) bool {
	q := auditlog.Question{Admin: admin, Filters: url.Values{"project": {id}}, Limit: 1}
	answer, err := q.Ask(ctx, func([]*audit.Entry, auditlog.Answer) error { return nil })
	return err == nil && answer.Events > 0
}

func (p process) warnAboutMissingEvents(answer auditlog.Answer) {
	switch {
	case answer.Incomplete != "":
		fmt.Fprintln(p.stderr, "warning: Events may be missing.", plain(cmp.Or(answer.Coverage, answer.Incomplete)))
	case answer.Short:
		fmt.Fprintln(p.stderr, "warning: If there were earlier events, they're only in the audit log.", plain(answer.Coverage))
	}
	if answer.Omitted != "" {
		fmt.Fprintln(p.stderr, "warning:", plain(answer.Omitted))
	}
}
