//go:build !unix

package job

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"sync/atomic"
	"syscall"
)

// Holder runs a command. On this system it's also the supervisor: if it's killed, the command goes on
// without the lock.
type Holder struct {
	command     *exec.Cmd
	running     atomic.Bool
	interrupted atomic.Bool
}

// Supervise isn't supported on this system.
func Supervise([]string) (exitCode int, err error) { return 0, errors.ErrUnsupported }

// Attach returns a holder. The context ends with an [Interrupted] after Ctrl-C while no command is running.
func Attach(ctx context.Context, _ int) (*Holder, context.Context) {
	ctx, interrupt := context.WithCancelCause(context.WithoutCancel(ctx))
	h := &Holder{}

	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt)
	go func() {
		for range signals { // the command gets Ctrl-C from the system, so it isn't passed on
			h.interrupted.Store(true)
			if !h.running.Load() {
				interrupt(Interrupted(syscall.SIGINT))
			}
		}
	}()
	return h, ctx
}

// Start starts the command, once. The channel gets its exit code.
func (h *Holder) Start(ctx context.Context, args, environ []string) (<-chan int, error) {
	h.command = exec.CommandContext(context.WithoutCancel(ctx), args[0], args[1:]...) //nolint:gosec // what the user wants to run
	h.command.Stdin = os.Stdin
	h.command.Stdout = os.Stdout
	h.command.Stderr = os.Stderr
	h.command.Env = environ
	if err := h.command.Start(); err != nil {
		return nil, err
	}

	h.running.Store(true)
	exited := make(chan int, 1)
	go func() {
		_ = h.command.Wait() // the exit code below reports a failure
		h.running.Store(false)
		exited <- h.command.ProcessState.ExitCode()
	}()
	return exited, nil
}

// Terminate does nothing: this system can't ask a command to end.
func (h *Holder) Terminate() {}

// Kill kills the command, but not what it has started.
func (h *Holder) Kill() { _ = h.command.Process.Kill() }

// Leftover returns "": this system doesn't report which processes the command has started.
func (h *Holder) Leftover() string { return "" }

// Death returns "": this system has no signals that end a command.
func (h *Holder) Death() string { return "" }

// WasInterrupted reports whether Ctrl-C was pressed.
func (h *Holder) WasInterrupted() bool { return h.interrupted.Load() }

// IsRunning reports whether the command is running.
func (h *Holder) IsRunning() bool { return h.running.Load() }
