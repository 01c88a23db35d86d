package run

import (
	"errors"
	"io/fs"
	"os/exec"
	"strconv"
	"syscall"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/lockcmd/subprocess"
)

// Exit codes of "gateway run". Any other code comes from the command.
const (
	exitLost        = 123
	exitTimeout     = 124
	ExitFailed      = 125
	exitCannotRun   = 126
	exitNotFound    = 127
	exitInterrupted = 143
)

// exitError is the exit code of a failed command. The client reports its ExitCode to the gateway.
type exitError int

func (e exitError) Error() string { return "exit code " + strconv.Itoa(int(e)) }
func (e exitError) ExitCode() int { return int(e) }

// startError means that the command couldn't be started. The client reports its ExitCode to the gateway.
type startError struct {
	text string
	code int
}

func (e startError) Error() string { return e.text }
func (e startError) ExitCode() int { return e.code }

// explain returns the message and exit code for a command that can't be started.
func explain(err error, command string) (text string, code int) {
	_, notStarted := errors.AsType[*fs.PathError](err)
	_, notFound := errors.AsType[*exec.Error](err)

	// The system reports a missing interpreter as a missing command, so check whether the command's file exists.
	_, lookupErr := subprocess.LookPath(command)
	lacksInterpreter := errors.Is(err, fs.ErrNotExist) && lookupErr == nil

	switch {
	case lacksInterpreter:
		return command + " can't be run: its interpreter doesn't exist. If it's a script, check its first line and look for CRLF line endings. " +
			"If it's a binary, it may have been built for another C library (glibc or musl) or processor", exitCannotRun
	case errors.Is(err, exec.ErrNotFound), errors.Is(err, fs.ErrNotExist):
		return command + ": command not found", exitNotFound
	case errors.Is(err, fs.ErrPermission):
		return command + " isn't executable: fix it with chmod +x", exitCannotRun
	case errors.Is(err, syscall.ENOEXEC):
		return command + " can't be run: it's either a script without a first line like #!/bin/sh, or a binary for another processor or system", exitCannotRun
	case notStarted, notFound:
		return err.Error(), exitCannotRun
	}
	return err.Error(), ExitFailed
}
