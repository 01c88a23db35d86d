// Command nightly-job is a Go version of the job in this directory's crontab. Start it every night on several machines,
// and only one of them will do the work.
package main

import (
	"context"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	locks "github.com/project-locks/gateway/clients/go"
)

func main() {
	// A job that is interrupted doesn't count as done.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	client := locks.New(os.Getenv("LOCKS_URL"), os.Getenv("LOCKS_KEY"))
	run, err := client.Every(ctx, "nightly-report", 24*time.Hour, report, locks.WorkTimeout(2*time.Hour))
	stop()
	if err != nil {
		log.Fatal(err)
	}
	if !run.Ran {
		log.Printf("nothing to do: %s started it at %v", run.By, run.StartedAt)
	}
}

func report(_ context.Context, lease *locks.Lease) error {
	log.Println("writing the report, with the fencing token", lease.FencingToken)
	return nil
}
