package main

import (
	"context"
	"errors"
	"log/slog"
	"time"

	locks "github.com/project-locks/gateway/clients/go"
)

// scheduleReport starts the report at each multiple of the interval, which for 24 hours is midnight UTC. Every copy of
// the app tries, but only one runs it.
func scheduleReport(stopping context.Context, client *locks.Client, interval time.Duration) {
	for {
		next := time.Now().Truncate(interval).Add(interval)
		select {
		case <-stopping.Done():
			return
		case <-time.After(time.Until(next)):
			runReport(client, interval, slog.With("due", next.UTC()))
		}
	}
}

func runReport(client *locks.Client, interval time.Duration, log *slog.Logger) {
	// Don't pass the signal's context. A run that finishes during shutdown would count as interrupted and be repeated.
	run, err := client.Every(context.Background(), "report", interval, func(ctx context.Context, _ *locks.Lease) error {
		log.Info("report started")
		return pretendToWork(ctx, 2*time.Second)
	})

	switch {
	case errors.Is(err, locks.ErrClosed):
		log.Info("report left to another copy")
	case err != nil:
		log.Error("report failed", "error", err)
	case !run.Ran:
		log.Info("report skipped", "run_by", run.By)
	}
}

// pretendToWork stands in for a database call, which stops if the lock is lost.
func pretendToWork(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
