//go:build unix

package subprocess

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"
)

// holderName replaces the program's name in the list of processes, so that killing all processes of
// the program by name doesn't kill the supervisor and the holder at once.
const holderName = "lock-holder"

// signalDelay is how long the supervisor waits for its own SIGINT after Ctrl-C has ended the command. On a busy
// machine, the supervisor may see the holder's exit before it sees the signal.
const signalDelay = 100 * time.Millisecond

// Supervise runs this program again as the holder, with these arguments, and returns its exit code.
func Supervise(args []string) (exitCode int, err error) {
	adoptOrphans()
	program, err := os.Executable()
	if err != nil {
		return 0, err
	}

	holder := exec.CommandContext(context.Background(), program) //nolint:gosec // this program
	holder.Args = append([]string{holderName}, args...)
	holder.Stdin = os.Stdin
	holder.Stdout = os.Stdout
	holder.Stderr = os.Stderr
	holder.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}

	signals := notify()
	if err := holder.Start(); err != nil {
		return 0, err
	}

	var last atomic.Value // the latest signal that was passed on to the holder
	go func() {
		for s := range signals {
			last.Store(s)
			_ = holder.Process.Signal(s) // fails only if it has ended
		}
	}()

	// Keep track of the command's processes, to be able to kill them if the holder is killed.
	command := newProcessTree()
	ended := make(chan struct{})
	go command.sample(holder.Process.Pid, ended)
	status := wait(holder.Process.Pid)
	close(ended)

	if status.Signaled() {
		if last.Load() == status.Signal() { // a signal that was passed on arrived before the holder had set up its handlers
			return Interrupted(status.Signal()).ExitCode(), nil
		}
		killRest(command)
		return 0, errors.New("the process that holds the lock was killed")
	}

	// If Ctrl-C has ended the command, it must also end a script that called gateway run.
	if status.ExitStatus() == Interrupted(syscall.SIGINT).ExitCode() {
		interrupted := func() bool { return last.Load() == syscall.SIGINT }
		for start := time.Now(); !interrupted() && time.Since(start) < signalDelay; {
			time.Sleep(time.Millisecond)
		}
		if interrupted() {
			interruptScript()
		}
	}
	return status.ExitStatus(), nil
}

// wait waits until the holder has ended. If the holder is stopped, wait continues it: otherwise the command would
// run on while its lock expires. wait also reaps other children, which this process inherits from a script that ends
// with exec, or as the first process of a container.
func wait(holder int) (status syscall.WaitStatus) {
	for {
		pid, err := syscall.Wait4(-1, &status, syscall.WUNTRACED, nil)
		switch {
		case errors.Is(err, syscall.EINTR), err == nil && pid != holder:
		case err == nil && status.Stopped():
			_ = syscall.Kill(holder, syscall.SIGCONT)
		default:
			return status
		}
	}
}

// killRest kills what the command has started. The command itself was killed with the holder.
func killRest(command *processTree) {
	command.keepSampled()
	for range 100 { // repeat, since the processes may start new ones while they're being killed
		left := command.members()
		if len(left) == 0 {
			return
		}
		command.keep(left)
		signalAll(left, syscall.SIGKILL)
		time.Sleep(10 * time.Millisecond)
	}
}

// interruptScript ends this process like Ctrl-C does, if there's a terminal. A script that has
// called it then ends too, instead of going on with its next command.
func interruptScript() {
	if t := openTerminal(os.Getpid()); t.isForeground(t.file) {
		signal.Reset(os.Interrupt)
		_ = syscall.Kill(os.Getpid(), syscall.SIGINT)
		time.Sleep(time.Second) // wait for the signal, but not forever: the first process of a container ignores it
	}
}

// notify returns a channel with the signals to pass on to the command. Signals that were ignored when this process
// started, as under nohup, stay ignored.
func notify() <-chan os.Signal {
	signals := make(chan os.Signal, 16)
	for _, s := range []os.Signal{
		syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGQUIT, syscall.SIGUSR1, syscall.SIGUSR2,
		syscall.SIGTSTP, syscall.SIGCONT, // these pause and continue the command, as with Ctrl-Z and fg
	} {
		if !signal.Ignored(s) {
			signal.Notify(signals, s)
		}
	}
	return signals
}
