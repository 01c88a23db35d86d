package cli

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/caarlos0/env/v10"
	"github.com/coreos/go-systemd/v22/journal"
	"github.com/spf13/cobra"

	"github.com/project-locks/gateway/cmd/gateway/internal/table"
	"github.com/project-locks/gateway/internal/records/logqueue"
)

// RunProcess runs the process's command line and returns the exit code. It doesn't exit, because os.Exit skips deferred
// calls.
func (p Program) RunProcess(hooks Hooks) int {
	cobra.MousetrapHelpText = "" // otherwise cobra refuses to run from a Windows shortcut

	signals := []os.Signal{syscall.SIGTERM}
	if !signal.Ignored(os.Interrupt) { // shell scripts start background jobs with SIGINT ignored; respect that
		signals = append(signals, os.Interrupt)
	}
	ctx, stop := signal.NotifyContext(context.Background(), signals...)
	defer stop()

	// Queue writes to stderr so that a stalled reader can't block the gateway.
	stderr := logqueue.New("service log", os.Stderr, nil)
	defer closeLog(stderr)

	e := Env{Program: p, Hooks: hooks, Environ: env.ToMap(os.Environ()), Stdin: os.Stdin, Stdout: os.Stdout}
	e.Stderr = e.wrappedAt(stderr, table.Width(os.Stderr))
	e.StderrIsJournal, _ = journal.StderrIsJournalStream() // false if JOURNAL_STREAM is malformed
	e.StderrIsTerminal = table.IsTerminal(os.Stderr)
	return p.Execute(ctx, e, os.Args[1:])
}

// Execute runs a command line, prints any error, and returns the exit code.
func (p Program) Execute(ctx context.Context, e Env, args []string) int {
	e.Stderr = e.masked(e.Stderr)

	err := p.Run(ctx, e, args)
	if code, ok := errors.AsType[ExitCode](err); ok {
		return int(code)
	}
	if err == nil {
		return 0
	}
	fmt.Fprintf(e.stderrAt(slog.LevelError), "gateway: %v\n", err)
	return 1
}

// CheckInterrupted returns an error if a signal has canceled ctx. Commands that turn failed steps into warnings must
// call it, or Ctrl-C would skip those steps and count as a success.
func CheckInterrupted(ctx context.Context) error {
	if ctx.Err() != nil {
		return fmt.Errorf("interrupted before the command finished: %w", context.Cause(ctx))
	}
	return nil
}

// EndOnSignals makes SIGINT and SIGTERM terminate the process immediately. Otherwise Ctrl-C would have no effect during
// a read from the terminal.
func EndOnSignals() { signal.Reset(os.Interrupt, syscall.SIGTERM) }

// UnqueueStderr flushes the stderr queue and makes later writes synchronous, so that they interleave correctly with
// stdout. It's for commands that can afford to block.
func (e Env) UnqueueStderr() {
	if queue, ok := e.RawStderr().(*logqueue.Queue); ok {
		closeLog(queue) // a closed queue writes synchronously
	}
}

// closeLog writes the queued lines to stderr. It gives up after a second if stderr is stuck.
func closeLog(stderr *logqueue.Queue) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = stderr.Close(ctx) // there is nowhere to report this error
}
