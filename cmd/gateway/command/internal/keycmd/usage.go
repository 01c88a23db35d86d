package keycmd

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/spf13/pflag"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/manager"
	"github.com/project-locks/gateway/cmd/gateway/internal/table"
	"github.com/project-locks/gateway/customers"
	"github.com/project-locks/gateway/internal/setup/input"
)

// usageFlags holds the flags of "gateway key usage".
type usageFlags struct {
	query  customers.UsageQuery
	asJSON bool
}

func (f *usageFlags) declare(flags *pflag.FlagSet) {
	flags.Func("since", "start `time`, for example 2026-12-01, yesterday or 7d (default: the project's billing month)", timeSetter(&f.query.Since))
	flags.Func("until", "end `time`, exclusive (default: now)", timeSetter(&f.query.Until))
	flags.BoolVar(&f.asJSON, "json", false, "print a JSON array")
}

func timeSetter(target *time.Time) func(string) error {
	return func(text string) (err error) {
		if *target, err = input.ParseTime(text, time.Now()); err != nil {
			return fmt.Errorf("use %w", err)
		}
		return nil
	}
}

// keyUsage implements "gateway key usage". It prints a row for each day to stdout, and what may be missing to stderr.
func keyUsage(ctx context.Context, env cli.Env, f usageFlags, args []string) error {
	client, project, err := manager.FindProject(ctx, env, args[0])
	if err != nil {
		return manager.AlternativeError{Err: err, Alternative: onlySignedKeys}
	}

	f.query.Key = args[1]
	usage, err := client.Usage(ctx, project, f.query)
	if err != nil {
		return err
	}

	defer env.Warn(usage.Warnings)
	if f.asJSON {
		return json.NewEncoder(env.Stdout).Encode(usage.Rows)
	}

	t := table.New(env.Stdout, []table.Column{{Heading: "DAY (UTC)"}, {Heading: "REQUESTS"}, {Heading: "FAILED"}, {Heading: "LIMITED"}, {Heading: "CREDITS"}})
	for _, row := range usage.Rows {
		t.Add(row.Time.UTC().Format(time.DateOnly), fmt.Sprint(row.Requests), fmt.Sprint(row.Failed), fmt.Sprint(row.Limited), fmt.Sprint(row.Credits))
	}
	return t.Close()
}
