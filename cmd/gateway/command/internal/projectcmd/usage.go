package projectcmd

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/project-locks/gateway/cmd/gateway/internal/adminclient"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/admin/usageapi"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/text/spelling"
)

var usageRoute = adminclient.Route{Path: "usage", Timeout: time.Minute}

// usageFlags holds the parsed command line of "gateway usage".
type usageFlags struct {
	query         url.Values
	requested     usageapi.Query // parsed query, excluding the project
	startedAt     time.Time      // when the command started
	admin         *adminclient.Flags
	asJSON, asCSV bool

	allowIncomplete, strict bool
}

// showUsage implements "gateway usage". With --month or --strict, it exits with status 1 if usage may be missing, so
// that scripts don't bill from incomplete data.
func showUsage(ctx context.Context, env cli.Env, f usageFlags, _ []string) error {
	if err := f.finish(time.Now()); err != nil {
		return err
	}

	rows, header, err := f.fetchSettled(ctx, func(rows *[]usageapi.Row) (http.Header, error) {
		return adminclient.Fetch(ctx, env, f.admin, usageRoute, f.query, rows)
	})
	if err != nil {
		return err
	}

	err = printUsage(env, f, header, rows)
	explainUsage(env, f, header, rows)

	if err == nil && f.strict {
		return f.checkExact(header)
	}

	isIncompleteBill := f.requested.Month != "" && len(f.caveats(header)) > 0
	if err == nil && isIncompleteBill && !f.allowIncomplete {
		return cli.ExitCode(1)
	}
	return err
}

func printUsage(env cli.Env, f usageFlags, header http.Header, rows []usageapi.Row) error {
	switch {
	case f.asJSON:
		return usageapi.WriteJSON(env.Stdout, slices.Values(rows))
	case f.asCSV:
		return usageapi.WriteCSV(env.Stdout, f.requested, slices.Values(rows))
	case len(rows) == 0:
		_, err := fmt.Fprintf(env.Stdout, "No usage %s.\n", usageTime(header))
		return err
	}

	fmt.Fprintf(env.Stdout, "Usage %s\n\n", usageTime(header))
	return printUsageTable(env.Stdout, env.Stderr, f.requested, rows)
}

// explainUsage prints notes to stderr about how the response differs from what was requested.
func explainUsage(env cli.Env, f usageFlags, header http.Header, rows []usageapi.Row) {
	if hasHeading := !f.asJSON && !f.asCSV; !hasHeading && coversMore(header, f.requested.Query) {
		fmt.Fprintf(env.Stderr, "note: This is the usage %s, because usage is recorded in whole hours and days.\n", usageTime(header))
	}
	if _, until := coveredPeriod(header); f.requested.Month != "" && until.Before(f.requested.Until) {
		fmt.Fprintf(env.Stderr, "note: The month %s hasn't ended, so this is its usage so far.\n", f.requested.Month)
	}
	for _, note := range header.Values(usageapi.HeaderNote) {
		fmt.Fprintln(env.Stderr, "note:", spelling.Printable(note))
	}

	env.Warn(f.caveats(header))
	if slices.ContainsFunc(rows, isEstimate) {
		fmt.Fprintln(env.Stderr, "note: Some per-caller counts are estimates because there were many callers. "+
			"Each caller's real usage is at least the amount shown; project totals are exact.")
	}
}

// coveredPeriod returns the period that a response covers.
func coveredPeriod(header http.Header) (since, until time.Time) {
	since, _ = time.Parse(time.RFC3339, header.Get(usageapi.HeaderSince))
	until, _ = time.Parse(time.RFC3339, header.Get(usageapi.HeaderUntil))
	return since, until
}

// coversMore reports whether the response's period starts earlier or ends later than requested.
func coversMore(header http.Header, requested usage.Query) bool {
	since, until := coveredPeriod(header)
	endsLater := !requested.Until.IsZero() && until.After(requested.Until)
	return since.Before(requested.Since) || endsLater
}

// usageTime describes the period that a response covers, as "from ... to ... UTC".
func usageTime(header http.Header) string {
	const layout = "2006-01-02 15:04"
	since, until := coveredPeriod(header)
	return fmt.Sprintf("from %s to %s UTC", since.Format(layout), until.Format(layout))
}

func (f *usageFlags) declare(flags *pflag.FlagSet) {
	f.query = url.Values{}
	cli.QueryFlag(flags, f.query, "project", "only the project with this UUID or `name`")
	cli.QueryFlag(flags, f.query, "by", "`unit` to group by: project, day, hour or caller (default project)")
	cli.QueryFlag(flags, f.query, "month", "show the bill for a `month` (last, this or YYYY-MM); exits with 1 if anything is missing")
	cli.QueryFlag(flags, f.query, "since", "start `time`, for example 2026-12-01, yesterday or 3h (default: this month; 24 hours for --by hour and caller)")
	cli.QueryFlag(flags, f.query, "until", "end `time`, exclusive (default: now)")
	f.admin = adminclient.AddFlags(flags)
	flags.BoolVar(&f.asJSON, "json", false, "print a JSON array")
	flags.BoolVar(&f.asCSV, "csv", false, "print CSV")
	flags.BoolVar(&f.allowIncomplete, "allow-incomplete", false, "exit with 0 even if the bill warns that usage was lost")
	flags.BoolVar(&f.strict, "strict", false, "exit with 1 if the time range may be missing usage, hasn't ended, or was widened to whole hours or days")
}

// finish validates the flags and resolves the time range that they select at now.
func (f *usageFlags) finish(now time.Time) error {
	f.startedAt = now

	q, err := usageapi.ParseWithoutProject(f.query, now)
	if f.asJSON && f.asCSV {
		err = errors.New("use either --json or --csv")
	}
	if f.strict && f.allowIncomplete {
		err = errors.New("use either --strict or --allow-incomplete")
	}
	if err != nil {
		return cli.Misuse(err)
	}

	f.requested = q
	if strings.EqualFold(f.query.Get("month"), "last") {
		f.query.Set("month", q.Month) // send the exact month, in case the gateway's clock is still in the old month
		return checkLastMonth(now)
	}
	return nil
}
