package lockcmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/project-locks/gateway/cmd/gateway/internal/adminclient"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/table"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/records/jobs"
	"github.com/project-locks/gateway/internal/text/humanize"
	"github.com/project-locks/gateway/internal/text/spelling"
)

var jobsRoute = adminclient.Route{Path: "jobs", Timeout: 30 * time.Second}

// jobsFlags holds the flags of "gateway jobs".
type jobsFlags struct {
	query       url.Values
	admin       *adminclient.Flags
	onlyOverdue bool
	asJSON      bool
}

func (f *jobsFlags) declare(flags *pflag.FlagSet) {
	f.query = url.Values{}
	f.admin = adminclient.AddFlags(flags)
	cli.QueryFlag(flags, f.query, "project", "only jobs in the project with this UUID or `name`")
	flags.BoolVar(&f.onlyOverdue, "overdue", false, "list only overdue jobs, and exit with 1 if there are any")
	flags.BoolVar(&f.asJSON, "json", false, "print a JSON array, like /jobs on the admin listener")
}

// jobsList implements "gateway jobs". With --overdue, it exits with status 1 if any job is overdue, for use as a
// monitoring check.
func jobsList(ctx context.Context, env cli.Env, f jobsFlags, _ []string) error {
	rows, err := fetchJobs(ctx, env, f.admin, f.query)
	if err != nil {
		return err
	}

	none := "No jobs are watched. To watch one, start it with gateway run --every or --overdue."
	if f.onlyOverdue {
		rows = slices.DeleteFunc(rows, func(r jobs.Row) bool { return !r.Overdue })
		none = "No jobs are overdue."
	}

	switch {
	case f.asJSON:
		err = json.NewEncoder(env.Stdout).Encode(rows)
	case len(rows) == 0:
		_, err = fmt.Fprintln(env.Stdout, none)
	default:
		err = printJobs(env.Stdout, rows, adminclient.FetchNames(ctx, env, f.admin))
	}

	if err == nil && f.onlyOverdue && len(rows) > 0 {
		return cli.ExitCode(1)
	}
	return err
}

// fetchJobs gets the watched jobs from an admin listener. It prints a warning if the list is incomplete.
func fetchJobs(ctx context.Context, env cli.Env, admin *adminclient.Flags, query url.Values) (rows []jobs.Row, err error) {
	header, err := adminclient.Fetch(ctx, env, admin, jobsRoute, query, &rows)
	if err != nil {
		return nil, err
	}
	env.Warn(header.Values(jobs.HeaderIncomplete))
	return rows, nil
}

func printJobs(out io.Writer, rows []jobs.Row, names adminclient.ProjectNames) error {
	hasFailures := slices.ContainsFunc(rows, func(r jobs.Row) bool { return r.LastFailure != nil })
	spansProjects := slices.ContainsFunc(rows, func(r jobs.Row) bool { return r.Project != rows[0].Project })
	t := table.New(out, []table.Column{
		{Heading: "JOB"},
		{Heading: "STATE"},
		{Heading: "LAST SUCCESS"},
		{Heading: "LAST FAILURE", Priority: table.RequiredIf(hasFailures)},
		{Heading: "PROJECT", Priority: table.RequiredIf(spansProjects)},
	})

	for _, r := range rows {
		t.Add(r.Name, describeState(r), describeRun(r.LastSuccess), describeRun(r.LastFailure), names.Label(r.Project.String()))
	}
	return t.Close()
}

// describeState returns the text of a job's STATE column.
func describeState(r jobs.Row) string {
	running := ""
	if r.Running != nil {
		running = fmt.Sprintf("running on %s since %s", spelling.Printable(r.Running.Worker), humanize.Clock(r.Running.StartedAt))
	}

	switch {
	case r.State == jobs.Overdue && running != "":
		return "OVERDUE for " + humanize.ShortDuration(time.Since(r.OverdueAt)) + ", " + running
	case r.State == jobs.Overdue:
		return "OVERDUE for " + humanize.ShortDuration(time.Since(r.OverdueAt))
	case running != "":
		return running
	case r.State == jobs.Failed:
		return "FAILED"
	case r.Suspended:
		return "project suspended"
	}
	return "ok until " + humanize.Clock(r.OverdueAt)
}

func describeRun(r *jobs.Run) string {
	if r == nil {
		return "none"
	}
	text := fmt.Sprintf("%s by %s, took %s", humanize.Clock(r.EndedAt), spelling.Printable(r.Worker), humanize.ShortDuration(r.Duration()))
	if r.Reason != "" {
		text += ": " + spelling.Printable(r.Reason)
	}
	return text
}

func jobsForget(ctx context.Context, env cli.Env, args []string) error {
	name := args[0]
	if mask.IsMasked(name) {
		return maskedNameError(name, "gateway jobs")
	}

	client, err := newClient(env)
	if err != nil {
		return err
	}

	if err := client.Forget(ctx, name); err != nil {
		return err
	}
	fmt.Fprintf(env.Stdout, "Forgot %s. If a new run starts with --every or --overdue, it's watched again.\n", mask.Name(name))
	return nil
}
