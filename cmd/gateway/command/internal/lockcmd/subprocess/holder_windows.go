package subprocess

import (
	"cmp"
	"context"
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"sync/atomic"
	"syscall"

	"golang.org/x/sys/windows"
)

// DaemonAdvice tells users how to start a process that may outlive the command.
const DaemonAdvice = "CREATE_BREAKAWAY_FROM_JOB"

// Holder runs a command in two nested Windows job objects.
//
// A process may break away from the inner job, which is how the command starts a daemon. But Node and Cygwin let
// ordinary processes break away too, and those must not keep working without the lock. The outer job therefore keeps
// every process, so that all of them can still be killed.
type Holder struct {
	all     object // outer job: the command and its descendants; Windows kills them when this process exits
	awaited object // inner job: the processes that haven't broken away

	running     atomic.Bool // true while the command itself runs
	killed      atomic.Bool
	interrupted atomic.Bool
}

// Supervise isn't supported on this system.
func Supervise([]string) (exitCode int, err error) { return 0, errors.ErrUnsupported }

// Attach returns a holder. The returned context is canceled, with an [Interrupted] as the cause, if Ctrl-C is pressed
// while no command is running.
func Attach(ctx context.Context, _ int) (*Holder, context.Context) {
	ctx, interrupt := context.WithCancelCause(context.WithoutCancel(ctx))
	h := &Holder{}

	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt)
	go func() {
		for range signals { // no need to forward: Windows sends Ctrl-C to the command too
			h.interrupted.Store(true)
			if !h.running.Load() {
				interrupt(Interrupted(syscall.SIGINT))
			}
		}
	}()
	return h, ctx
}

// LookPath returns the path of a command's executable file. It refuses a file found relative to the working
// directory, because Windows searches that directory even if PATH doesn't list it.
func LookPath(name string) (string, error) { return exec.LookPath(name) }

// Start starts the command unless the context returned by [Attach] is done. It must be called only once. The channel
// receives the exit code.
func (h *Holder) Start(ctx context.Context, args, environ []string) (<-chan int, error) {
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}

	cmd := exec.CommandContext(context.WithoutCancel(ctx), args[0], args[1:]...) //nolint:gosec // what the user wants to run
	cmd.Stdin = os.Stdin
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	cmd.Env = environ
	cmd.SysProcAttr = &syscall.SysProcAttr{CreationFlags: windows.CREATE_SUSPENDED} // so it can't spawn children outside the jobs
	if err := cmd.Start(); err != nil {
		return nil, err
	}

	if err := h.confineAndResume(cmd.Process); err != nil {
		_ = cmd.Process.Kill() // if that fails, it stays suspended
		return nil, errors.New("the command didn't run because it couldn't be assigned to a job object: " + err.Error())
	}

	h.running.Store(true)
	exited := make(chan int, 1)
	go func() {
		_ = cmd.Wait() // the exit code below reports a failure
		h.running.Store(false)
		exited <- cmd.ProcessState.ExitCode()
	}()
	return exited, nil
}

func (h *Holder) confineAndResume(command *os.Process) error {
	var allErr, awaitedErr error
	err := command.WithHandle(func(handle uintptr) {
		h.all, allErr = newObject(windows.Handle(handle), windows.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE)
		h.awaited, awaitedErr = newObject(windows.Handle(handle), windows.JOB_OBJECT_LIMIT_BREAKAWAY_OK)
	})
	if err = cmp.Or(err, allErr, awaitedErr); err != nil {
		return err
	}
	return resume(command.Pid)
}

// Terminate is the same as Kill. Windows can't ask a command to exit, so a grace period would only let it keep working.
func (h *Holder) Terminate() { h.Kill() }

// Kill kills the command and its descendants. Keep calling it until IsRunning returns false.
func (h *Holder) Kill() {
	h.killed.Store(true)
	_ = windows.TerminateJobObject(windows.Handle(h.all), 1)
}

// Leftover always returns "" because on Windows the holder only tracks the number of processes.
func (h *Holder) Leftover() string { return "" }

// FatalSignal always returns "" because Windows doesn't kill processes with signals.
func (h *Holder) FatalSignal() string { return "" }

// WasInterrupted reports whether Ctrl-C was pressed.
func (h *Holder) WasInterrupted() bool { return h.interrupted.Load() }

// IsRunning reports whether the command or any of its descendants, excluding daemons, is still running. Once it has
// returned false, the daemons may outlive this process.
func (h *Holder) IsRunning() bool {
	if !h.awaited.isEmpty() {
		return true
	}
	if h.killed.Load() {
		return !h.all.isEmpty()
	}

	_ = h.all.setLimits(windows.JOB_OBJECT_LIMIT_BREAKAWAY_OK) // if this fails, the daemons die with this process
	return false
}
