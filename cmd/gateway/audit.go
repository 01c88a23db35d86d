package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"math"
	"net/url"
	"strings"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/mask"
	"github.com/project-locks/gateway/internal/records/auditlog"
)

// progressInterval is the time between two lines about the progress of a long search.
const progressInterval = 2 * time.Second

// auditFlags is the command line of gateway audit.
type auditFlags struct {
	question           auditlog.Question
	admin              *adminFlags
	all, asJSON, asCSV bool
}

// audit is gateway audit. It searches the history through an admin listener, and prints the events, the oldest first.
func (p process) audit(ctx context.Context, args []string) (err error) {
	p.unqueueStderr()
	f, err := p.parseAudit(args)
	if err != nil {
		return err
	}
	if f.question.Admin, err = f.admin.url(p.environ); err != nil {
		return err
	}

	pages := &eventPages{}
	defer pages.close()
	answer, isProxyID, err := p.findEvents(ctx, f, pages)

	// Print the pages that have arrived, even if the search failed later on.
	printer, notes := f.output(ctx, p)
	if err = errors.Join(err, pages.print(printer)); err != nil {
		return adminError(f.question.Admin, err)
	}

	if answer.Events == 0 {
		if err := f.question.Check(); err != nil { // the id is neither a UUID nor a load balancer's
			explainNoEvents(ctx, p.stderr, f, answer)
			fmt.Fprintln(p.stderr, "gateway audit:", err)
			return cli.ErrUsage
		}
		explainNoEvents(ctx, notes, f, answer)
		return nil
	}

	if isProxyID {
		fmt.Fprintln(notes, "Found by the load balancer's X-Request-Id, not by the gateway's own request id.")
	}
	if answer.More {
		fmt.Fprintf(notes, "These are the latest %d events. For older ones, raise --limit, or use --all.\n", answer.Events)
	}
	p.warnAboutMissingEvents(answer)
	return nil
}

// findEvents adds the matching events to pages. If the gateway's own request id finds none, it tries the id as a load
// balancer's, and sets isProxyID if that finds some.
func (p process) findEvents(ctx context.Context, f auditFlags, pages *eventPages) (answer auditlog.Answer, isProxyID bool, err error) {
	byProxyID, mayTry := f.byProxyID()
	if isOwnForm := f.question.Check() == nil; !isOwnForm { // like the ids of nginx, which have no dashes
		answer, err = p.searchHistory(ctx, byProxyID, pages)
		return answer, answer.Events > 0, err
	}

	answer, err = p.searchHistory(ctx, f.question, pages)
	if err != nil || answer.Events > 0 || !mayTry {
		return answer, false, err
	}

	second, err := p.searchHistory(ctx, byProxyID, pages)
	if second.Events == 0 {
		return answer, false, err // the first answer also covers lock requests
	}
	return second, true, err
}

// byProxyID returns the question with its request id taken as a load balancer's, and whether to try that. A program that
// reads JSON or CSV gets only what it has asked for. A key that was pasted by mistake must not get into a URL.
func (f auditFlags) byProxyID() (q auditlog.Question, mayTry bool) {
	q = f.question
	id := q.Filters.Get("request_id")
	isForProgram := f.asJSON || f.asCSV
	if id == "" || isForProgram || mask.HasKey(id) || q.Filters.Has("proxy_request_id") {
		return q, false
	}

	q.Filters = maps.Clone(q.Filters)
	q.Filters.Del("request_id")
	q.Filters.Set("proxy_request_id", id)
	return q, true
}

// searchHistory runs one search, and prints its progress if it takes long.
func (p process) searchHistory(ctx context.Context, q auditlog.Question, pages *eventPages) (auditlog.Answer, error) {
	lastProgress := time.Now()
	return q.Ask(ctx, func(page []*audit.Entry, soFar auditlog.Answer) error {
		if soFar.More && time.Since(lastProgress) >= progressInterval {
			fmt.Fprintf(p.stderr, "%d events so far, back to %s UTC\n", soFar.Events, soFar.ReadBackTo.UTC().Format(time.DateTime))
			lastProgress = time.Now()
		}
		return pages.add(page)
	})
}

// output returns the printer of events, and where notes for people go.
func (f auditFlags) output(ctx context.Context, p process) (eventPrinter, io.Writer) {
	switch {
	case f.asJSON:
		return newEventLines(p.stdout), p.stderr
	case f.asCSV:
		return newEventCSV(p.stdout), p.stderr
	}
	return newEventTable(p.stdout, func() projectNames { return p.fetchNames(ctx, f.admin) }), p.stdout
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

// parseAudit parses and checks the command line of gateway audit.
func (p process) parseAudit(args []string) (auditFlags, error) {
	f := auditFlags{question: auditlog.Question{Filters: url.Values{}}}
	flags := p.flags("audit")

	for name, usage := range map[string]string{
		"project":          "only events of the project with this UUID or `name`",
		"lock":             "only events of the lock with this `name`, or of several, as in 'report:*'; needs --project",
		"user":             "only events of the user with this `id`",
		"key":              "only events of the key with this `id`",
		"status":           "only events with this `status`, for example 429 or 5xx",
		"path":             "only forwarded requests and calls of the registry whose path has this `start`",
		"proxy-request-id": "only the request with this `id` in the load balancer's X-Request-Id",
		"since":            "only events since this `time`, for example 2h, yesterday or '2026-12-17 02:00' (UTC)",
		"until":            "only events before this `time`",
	} {
		queryFlag(flags, f.question.Filters, name, usage)
	}

	f.admin = addAdminFlags(flags)
	flags.IntVar(&f.question.Limit, "limit", 10_000, "print at most this `number` of events, the latest ones")
	flags.BoolVar(&f.all, "all", false, "print all events that match")
	flags.BoolVar(&f.asJSON, "json", false, "print JSON, one event per line")
	flags.BoolVar(&f.asCSV, "csv", false, "print CSV")

	if err := flags.Parse(args); err != nil {
		return f, cli.FlagError(err)
	}

	// Parsing stops at the first argument, which is the request id. More flags may follow it.
	if flags.NArg() > 0 {
		f.question.Filters.Set("request_id", strings.TrimSpace(flags.Arg(0)))
		if err := cli.Parse(flags, flags.Args()[1:]); err != nil {
			return f, err
		}
	}

	if err := f.check(flags); err != nil {
		fmt.Fprintf(flags.Output(), "%s: %v\n", flags.Name(), err)
		flags.Usage()
		return f, cli.ErrUsage
	}

	if f.all {
		f.question.Limit = math.MaxInt
	}
	return f, nil
}

func (f auditFlags) check(flags *flag.FlagSet) error {
	hasLimit := isSet(flags, "limit")

	switch {
	case len(f.question.Filters) == 0:
		return errors.New("give a request id, or a filter such as --project or --since")
	case f.question.Limit < 1:
		return errors.New("--limit must be at least 1")
	case f.all && hasLimit:
		return errors.New("use either --all or --limit")
	case f.asJSON && f.asCSV:
		return errors.New("use either --json or --csv")
	}

	if q, mayTry := f.byProxyID(); mayTry { // a load balancer's id can have any form
		return q.Check()
	}
	return f.question.Check()
}
