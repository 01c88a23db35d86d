//go:build unix

package subprocess

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"syscall"
	"time"
)

// DaemonAdvice tells users how to start a process that may outlive the command.
const DaemonAdvice = "setsid -f"

// endSignals are the signals that ask a program to exit.
var endSignals = []syscall.Signal{syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGQUIT}

// Holder runs a command for a supervisor.
type Holder struct {
	interrupt context.CancelCauseFunc
	tree      *processTree

	mu          sync.Mutex
	terminal    *terminal
	command     int  // the command's process id, which is also its process group; 0 if nothing is running
	exited      bool // the command has exited, though processes that it started may still run
	interrupted bool // one of the endSignals was forwarded to the command
	terminating bool // SIGTERM was forwarded to the command
	signaled    bool // the command was sent a signal that may kill a parent before its children

	status syscall.WaitStatus // the command's exit status
}

// Attach makes this process the holder for the given supervisor. The returned context is canceled if the supervisor is
// killed. It's also canceled, with an [Interrupted] as the cause, if a signal arrives while no command is running.
func Attach(ctx context.Context, supervisor int) (*Holder, context.Context) {
	attached, interrupt := context.WithCancelCause(context.WithoutCancel(ctx))
	h := &Holder{interrupt: interrupt, tree: newProcessTree(), terminal: openTerminal(supervisor)}

	debug.SetTraceback("crash") // make a panic end this process with a signal, so that the supervisor notices
	rename(holderName)
	adoptOrphans()
	ignoreOutputStop(true)
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // otherwise, writing to a closed stderr would kill this process

	signals := notify()
	if ctx.Err() != nil {
		interrupt(Interrupted(syscall.SIGTERM)) // a signal arrived before notify was called
	}

	go func() {
		for s := range signals {
			h.handle(s.(syscall.Signal)) //nolint:errcheck,forcetypeassert // on Unix, every signal has this type
		}
	}()

	go func() {
		for os.Getppid() == supervisor { // this process is reparented when the supervisor dies
			time.Sleep(100 * time.Millisecond)
		}
		interrupt(errors.New("the supervisor was killed"))
	}()
	return h, attached
}

// handle forwards a signal to the command. If no command is running, the signal pauses or interrupts the holder.
func (h *Holder) handle(s syscall.Signal) {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case h.isRunning():
		h.forward(s)
	case s == syscall.SIGTSTP:
		if h.terminal.pause() {
			_ = syscall.Kill(os.Getpid(), syscall.SIGSTOP) // the shell resumes the supervisor, which then resumes this process
		}
	case s != syscall.SIGCONT:
		h.interrupt(Interrupted(s))
	}
}

// forward sends a signal to the running command. A termination signal is followed by SIGCONT in case the command is
// suspended. A suspended command would never exit, and the lock would stay held.
func (h *Holder) forward(s syscall.Signal) {
	switch {
	case s == syscall.SIGTSTP && h.terminating: // ignore a late SIGTSTP: it was probably sent before the SIGTERM
		return
	case s == syscall.SIGTERM:
		h.terminating = true
	case s == syscall.SIGCONT:
		h.terminal.give()
	}

	h.signal(s)
	if slices.Contains(endSignals, s) {
		h.interrupted = true
		h.signal(syscall.SIGCONT)
	}
}

// Start starts the command unless the context returned by [Attach] is done. It must be called only once. The channel
// receives the command's exit code, or 128 plus the signal number if it was killed by a signal.
func (h *Holder) Start(ctx context.Context, args, environ []string) (<-chan int, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}

	program, err := LookPath(args[0])
	if err != nil {
		return nil, err
	}

	cmd := exec.CommandContext(context.WithoutCancel(ctx), program) //nolint:gosec // what the user wants to run
	cmd.Args = args
	cmd.Stdin = os.Stdin
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	cmd.Env = environ
	cmd.SysProcAttr = h.terminal.attributes()
	killWithThread(cmd.SysProcAttr)
	ignoreOutputStop(false)

	started := make(chan error)
	exited := make(chan int, 1)
	go func() {
		runtime.LockOSThread() // killWithThread ties the command to this thread, so the thread must not end early
		err := cmd.Start()
		started <- err
		if err == nil {
			exited <- h.wait(cmd.Process.Pid)
			reapOrphans()
		}
	}()

	err = <-started
	ignoreOutputStop(true)
	if err != nil {
		h.terminal.take() // the new process took the terminal before it failed to run the command
		return nil, err
	}

	h.command = cmd.Process.Pid
	h.terminal.command = cmd.Process.Pid
	return exited, nil
}

// wait waits for the command to exit and returns its exit code. In the meantime, it reaps adopted orphans and calls
// handleStop whenever the command is stopped.
func (h *Holder) wait(command int) (exitCode int) {
	ended := make(chan struct{})
	defer close(ended)
	go h.tree.sample(os.Getpid(), ended)

	for {
		var status syscall.WaitStatus
		switch pid, err := syscall.Wait4(-1, &status, syscall.WUNTRACED, nil); {
		case err != nil, pid != command: // Wait4 was interrupted, or reported an adopted orphan
		case status.Stopped():
			h.handleStop(status.StopSignal())
		default:
			h.handleExit(status)
			if status.Signaled() {
				return Interrupted(status.Signal()).ExitCode()
			}
			return status.ExitStatus()
		}
	}
}

// reapOrphans waits for the processes that the command left behind so that they don't linger as zombies.
func reapOrphans() {
	for {
		if _, err := syscall.Wait4(-1, nil, 0, nil); errors.Is(err, syscall.ECHILD) {
			return
		}
	}
}

// handleStop is called when a signal stops the command. It resumes the command if the terminal state allows it.
func (h *Holder) handleStop(by syscall.Signal) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.terminal.handleStop(by) {
		_ = syscall.Kill(-h.command, syscall.SIGCONT)
	}
}

// handleExit records that the command exited and returns the terminal to the supervisor. If a signal killed the
// command, the same signal is sent to any descendants outside its process group.
func (h *Holder) handleExit(status syscall.WaitStatus) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.exited = true
	h.status = status
	if h.terminal.take() && status.Signal() == syscall.SIGINT {
		_ = syscall.Kill(-h.terminal.supervisor, syscall.SIGINT) // Ctrl-C must also reach a script that called gateway run
	}

	if status.Signaled() {
		if !h.signaled { // the holder didn't send this signal, so use the earlier samples to identify the command's orphans
			h.tree.keepSampled()
		}
		h.signaled = true
		strays := h.strays()
		signalAll(strays, status.Signal())
		signalAll(strays, syscall.SIGCONT) // a stopped process can't handle the signal
	}
}

// signal sends a signal to the command's process group. Descendants that have left the group are signaled directly only
// after the command has exited. Until then, the command may forward the signal to them itself, and some programs treat
// a second signal as "exit now".
func (h *Holder) signal(s syscall.Signal) {
	if s != syscall.SIGTSTP && s != syscall.SIGCONT {
		h.signaled = true
	}

	strays := h.strays() // list strays before signaling: they're found through parents that the signal may kill
	if h.exited {
		signalAll(strays, s)
	}
	_ = syscall.Kill(-h.command, s)
}

// strays returns the command's descendants that have left its process group. If the command has been signaled, it also
// marks all descendants with processTree.keep, so that they can still be found if the signal orphans them.
func (h *Holder) strays() []process {
	members := h.tree.members()
	if h.signaled {
		h.tree.keep(members)
	}
	return slices.DeleteFunc(members, func(p process) bool { return p.group == h.command })
}

func signalAll(processes []process, s syscall.Signal) {
	for _, p := range processes {
		_ = syscall.Kill(p.id, s)
	}
}

// Terminate asks the command to exit.
func (h *Holder) Terminate() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.isRunning() {
		h.signal(syscall.SIGTERM)
		h.signal(syscall.SIGCONT) // a stopped command can't handle SIGTERM until it's resumed
	}
}

// Kill kills the command and its descendants. Keep calling it until IsRunning returns false, since new processes may
// have started in the meantime.
func (h *Holder) Kill() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.isRunning() {
		h.signaled = true
		others := h.strays() // list strays before killing the command, since they're found through it
		_ = syscall.Kill(-h.command, syscall.SIGKILL)
		signalAll(others, syscall.SIGKILL)
	}
}

// Leftover describes a remaining descendant of the command, like `"sleep", pid 4711`. It returns "" if none is known.
func (h *Holder) Leftover() string {
	if members := h.tree.members(); len(members) > 0 {
		return fmt.Sprintf("%q, pid %d", members[0].name, members[0].id)
	}
	return ""
}

// FatalSignal describes the signal that killed the command, like "signal 9 (killed)", or returns "" if there was none.
// Like a shell, it ignores SIGINT and SIGPIPE, which normally result from Ctrl-C or from piping to a program like head.
func (h *Holder) FatalSignal() string {
	h.mu.Lock()
	defer h.mu.Unlock()

	s := h.status.Signal()
	if !h.status.Signaled() || s == syscall.SIGINT || s == syscall.SIGPIPE {
		return ""
	}
	if h.status.CoreDump() {
		return fmt.Sprintf("signal %d (%v, core dumped)", int(s), s)
	}
	return fmt.Sprintf("signal %d (%v)", int(s), s)
}

// WasInterrupted reports whether a termination signal was forwarded to the command.
func (h *Holder) WasInterrupted() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.interrupted
}

// IsRunning reports whether the command or any of its descendants, excluding daemons, is still running.
func (h *Holder) IsRunning() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.isRunning()
}

// isRunning is like IsRunning, but the caller must hold h.mu. It resets h.command to 0 once the command has exited and
// none of its processes remain, inside or outside its process group.
func (h *Holder) isRunning() bool {
	if h.command != 0 && h.exited && errors.Is(syscall.Kill(-h.command, 0), syscall.ESRCH) && len(h.strays()) == 0 {
		h.command = 0
	}
	return h.command != 0
}
