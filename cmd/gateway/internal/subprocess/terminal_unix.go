//go:build unix

package subprocess

import (
	"os"
	"os/signal"
	"syscall"

	"golang.org/x/sys/unix"
)

// terminal is the controlling terminal, if there is one. One process group is in its foreground:
// it can read, and gets Ctrl-C and Ctrl-Z. The shell puts the supervisor's group there, along with
// the other commands of a pipeline.
type terminal struct {
	file            int  // file descriptor; -1 without a terminal
	supervisor      int  // process group of the supervisor
	command         int  // process group of the command
	wantsForeground bool // the command should be in the foreground whenever the supervisor would be
	hasForeground   bool // the command is in the foreground now
}

func openTerminal(supervisor int) *terminal {
	t := &terminal{file: -1}
	if file, err := syscall.Open("/dev/tty", syscall.O_RDWR|syscall.O_CLOEXEC, 0); err == nil {
		t.file = file
	}

	t.supervisor, _ = syscall.Getpgid(supervisor)

	// The command gets the terminal from the start only if that is its stdin (0) and its stdout (1). In a pipeline,
	// another command such as less may need the terminal.
	t.wantsForeground = t.isForeground(0) && t.isForeground(1)
	return t
}

// isForeground reports whether a file is the terminal, with the supervisor in the foreground.
func (t *terminal) isForeground(file int) bool {
	group, err := unix.IoctlGetInt(file, unix.TIOCGPGRP)
	return err == nil && group == t.supervisor
}

// attributes returns how to start the command.
func (t *terminal) attributes() *syscall.SysProcAttr {
	t.hasForeground = t.wantsForeground && t.isForeground(t.file)
	if t.hasForeground {
		return &syscall.SysProcAttr{Foreground: true, Ctty: t.file} // implies Setpgid
	}
	return &syscall.SysProcAttr{Setpgid: true}
}

// give puts the command into the foreground, if the supervisor is there.
func (t *terminal) give() {
	if t.wantsForeground && t.isForeground(t.file) {
		t.hasForeground = t.set(t.command)
	}
}

// take puts the supervisor back into the foreground. It returns false if the command wasn't in the foreground.
func (t *terminal) take() bool {
	taken := t.hasForeground && t.set(t.supervisor)
	t.hasForeground = false
	return taken
}

func (t *terminal) set(group int) bool {
	return unix.IoctlSetPointerInt(t.file, unix.TIOCSPGRP, group) == nil
}

// handleStop handles a signal that has stopped the command: Ctrl-Z, or the use of the terminal while
// in the background. It reports whether the command can continue.
func (t *terminal) handleStop(by syscall.Signal) bool {
	switch {
	case t.file < 0 || by == syscall.SIGSTOP:
		return false // another program has stopped the command, and has to continue it
	case by != syscall.SIGTSTP && t.isForeground(t.file): // the command needs the terminal, and the supervisor has it
		t.wantsForeground = true
		t.give()
		return true
	}

	// Stop the supervisor too, so that the shell takes over. Without a shell, Ctrl-Z is ignored.
	return !t.pause() && by == syscall.SIGTSTP
}

// pause stops the supervisor's process group, so that the shell gets the terminal. It returns false if there's no shell
// that could continue that group.
func (t *terminal) pause() bool {
	if session, err := unix.Getsid(0); err != nil || t.file < 0 || t.supervisor == session {
		return false
	}

	t.take()
	return syscall.Kill(-t.supervisor, syscall.SIGSTOP) == nil
}

// ignoreOutputStop turns the ignoring of SIGTTOU on or off. While it's on, this process can write to the terminal, and
// change its foreground, from the background. Turn it off to start the command, which would inherit the setting.
func ignoreOutputStop(on bool) {
	if on {
		signal.Ignore(syscall.SIGTTOU)
	} else {
		signal.Notify(make(chan os.Signal, 1), syscall.SIGTTOU) // Reset would leave it ignored
	}
}
