package main

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/records/history"
	"github.com/project-locks/gateway/internal/records/jobs"
	"github.com/project-locks/gateway/internal/records/lists"
	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/lockcore/store"
)

// copyRows copies what lives beside the history of one store to another: the days of usage, and the watched jobs.
func copyRows(ctx context.Context, from, to store.Store, progress io.Writer) (err error) {
	var sides []history.Rows
	for _, s := range []store.Store{from, to} {
		keeper, _ := store.As[audit.Keeper](s) // all stores are
		opened, failed := keeper.OpenHistory(audit.Retention{})
		if failed != nil {
			return failed
		}
		defer func() { err = errors.Join(err, opened.Close()) }()
		sides = append(sides, history.RowsBeside(opened))
	}
	if err := copyUsage(ctx, sides[0], sides[1], progress); err != nil {
		return fmt.Errorf("the leases were copied and verified, but not all usage; it's safe to run the command again: %w", err)
	}
	if err := copyJobs(ctx, sides[0].Lists, sides[1].Lists, progress); err != nil {
		return fmt.Errorf("the leases were copied and verified, but not all watched jobs; it's safe to run the command again: %w", err)
	}
	return nil
}

func copyUsage(ctx context.Context, from, to history.Rows, progress io.Writer) error {
	periods, err := from.Usage.Periods(ctx)
	if err != nil { // for example a read-only database from before there was usage
		fmt.Fprintf(progress, "warning: no usage was copied, because the source has none that can be read: %v\n", err)
		return nil
	}
	if err := usage.CopyGaps(ctx, from.Lists, to.Lists); err != nil || len(periods) == 0 {
		return err
	}
	fmt.Fprintln(progress, "copying the days of usage")
	return usage.Copy(ctx, from.Usage, to.Usage)
}

// copyJobs keeps the jobs watched. Otherwise nobody would hear of one that never runs again after the move.
func copyJobs(ctx context.Context, from, to lists.Storage, progress io.Writer) error {
	rows, err := jobs.Read(ctx, from)
	if err != nil {
		fmt.Fprintf(progress, "warning: no watched jobs were copied, because the source has none that can be read: %v\n", err)
		return nil
	}
	if len(rows) == 0 {
		return nil
	}
	fmt.Fprintln(progress, "copying the watched jobs")
	return jobs.Add(ctx, to, rows)
}
