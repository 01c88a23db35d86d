package auditcmd

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/cmd/gateway/internal/adminclient"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/audit/report"
	"github.com/project-locks/gateway/internal/text/humanize"
	"github.com/project-locks/gateway/internal/text/spelling"
)

// showTraffic implements "gateway traffic". It aggregates forwarded requests from the audit history or from log files.
func showTraffic(ctx context.Context, env cli.Env, f trafficFlags, args []string) error {
	if err := f.finish(args); err != nil {
		return err
	}

	events, err := openTraffic(ctx, env, f)
	if err != nil {
		return err
	}

	spec := report.Spec{Filter: events.filter, By: f.by, HasProject: f.search.Filters.Has("project")}
	if f.try.Field != "" {
		return tryLimit(env, f, events, report.NewTrial(spec, f.try))
	}

	builder := report.NewBuilder(spec)
	source, err := events.read(builder.Add)
	if err != nil {
		return err
	}
	r := builder.Report(source)
	env.Warn(r.Caveats)

	if r.IsEmpty() && !source.OmitsAll {
		defer explainNoTraffic(env, f, events.filter)
	}

	table := r.Table(f.order, f.limit)
	if f.asJSON || f.asCSV {
		return exportRows(env.Stdout, f.asJSON, exportedTraffic(r.By, table.Rows, events.names))
	}

	if _, err := fmt.Fprintln(env.Stdout, r.Heading(time.Now())); err != nil {
		return err
	}
	if r.HasRequests() {
		err = printTraffic(env.Stdout, r.By, f.order, table, events.names)
	}
	if table.Streams != nil {
		err = cmp.Or(err, printStreams(env.Stdout, r.By, f.order, table, events.names))
	}

	if endsNow := len(f.files) == 0 && !f.search.Filters.Has("until"); endsNow {
		printOpenStreams(ctx, env, f.admin)
	}
	return err
}

func tryLimit(env cli.Env, f trafficFlags, events trafficEvents, trial *report.Trial) error {
	source, err := events.read(trial.Add)
	if err != nil {
		return err
	}
	outcome, err := trial.Outcome(source)
	if err != nil {
		return fmt.Errorf("--try-limit: %s", spelling.Printable(err.Error()))
	}
	env.Warn(outcome.Caveats)

	if outcome.IsEmpty() {
		defer explainNoTraffic(env, f, events.filter)
	}

	totals := outcome.Totals(time.Now())
	if f.asJSON || f.asCSV {
		fmt.Fprintln(env.Stderr, totals)
		return exportRows(env.Stdout, f.asJSON, exportedTrial(outcome, events.names))
	}

	if err := printTrial(env.Stdout, outcome, f.limit, events.names); err != nil {
		return err
	}
	_, err = fmt.Fprintln(env.Stdout, totals)
	return err
}

// explainNoTraffic prints possible reasons for an empty report. Without them, an empty --try-limit result would suggest
// that the limit affects nobody.
func explainNoTraffic(env cli.Env, f trafficFlags, read audit.Query) {
	filters := f.search.Filters
	for _, by := range report.Dimensions {
		if filters.Has(string(by)) && by != report.ByProject && by != report.ByStatus { // a mistyped project or status was already rejected
			fmt.Fprintf(env.Stderr, "--%[1]s must match exactly. To list the available values, use: gateway traffic --by %[1]s\n", by)
		}
	}
	if len(f.files) == 0 && !filters.Has("since") {
		fmt.Fprintf(env.Stderr, "This report covers %.0f minutes. To go further back, use --since or pass the log files.\n", read.Until.Sub(read.Since).Minutes())
	}
}

// trafficEvents is the event source for a traffic report.
type trafficEvents struct {
	filter audit.Query
	names  func() adminclient.ProjectNames // queries the gateway at most once
	read   func(add func(*audit.Entry)) (report.Source, error)
}

func openTraffic(ctx context.Context, env cli.Env, f trafficFlags) (trafficEvents, error) {
	if len(f.files) == 0 {
		return trafficInHistory(ctx, env, f)
	}
	return trafficInFiles(ctx, env, f)
}

func trafficInHistory(ctx context.Context, env cli.Env, f trafficFlags) (events trafficEvents, err error) {
	search := f.search
	if search.Admin, err = f.admin.URL(env.Environ); err != nil {
		return events, err
	}
	if search.Filters, err = auditlog.WithTrafficSpan(search.Filters, f.try, time.Now()); err != nil {
		return events, err
	}

	events.names = sync.OnceValue(func() adminclient.ProjectNames { return adminclient.FetchNames(ctx, env, f.admin) })
	events.read = func(add func(*audit.Entry)) (report.Source, error) {
		progress := newProgress()
		source, err := auditlog.FetchTraffic(ctx, search.Admin, search.Filters, func(page []*audit.Entry, soFar auditlog.SearchSummary) {
			for _, e := range page {
				add(e)
			}
			printSearchProgress(env, progress, soFar)
		})
		if err != nil {
			return source, adminclient.Error(search.Admin, err)
		}
		return source, nil
	}

	events.filter, err = search.Query() // omits the project filter, which the gateway applies
	return events, err
}

func printSearchProgress(env cli.Env, progress *progress, soFar auditlog.SearchSummary) {
	if soFar.More && progress.isDue() {
		fmt.Fprintf(env.Stderr, "Still reading: %s events so far, back to %s UTC\n", humanize.Count(int64(soFar.Events)), soFar.ReadBackTo.UTC().Format(time.DateTime))
	}
}
