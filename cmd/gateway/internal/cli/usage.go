package cli

import (
	"errors"
	"flag"
	"fmt"

	"github.com/project-locks/gateway/internal/text/spelling"
)

// UsageError is a mistake in a command line. A command returns it, and [Program.Run] prints it.
type UsageError struct {
	Code ExitCode // ErrUsage, unless the command has exit codes of its own

	command string // the full name, like "gateway audit"
	problem error
}

// Misuse returns the [UsageError] for a problem with the command that set belongs to. It returns flag.ErrHelp unchanged.
func Misuse(set *flag.FlagSet, problem error) error {
	if errors.Is(problem, flag.ErrHelp) {
		return problem
	}
	return &UsageError{Code: ErrUsage, command: set.Name(), problem: problem}
}

// Misusef is like [Misuse], with the problem as a format and its arguments.
func Misusef(set *flag.FlagSet, format string, args ...any) error {
	return Misuse(set, fmt.Errorf(format, args...))
}

func (e *UsageError) Error() string { return e.command + ": " + e.problem.Error() }
func (e *UsageError) Unwrap() error { return e.Code }

// printMisuse only points to the help, which is long enough to push the error off the screen.
func (p Program) printMisuse(e *UsageError) {
	fmt.Fprintf(p.Stderr, "%s\nFor help, run: %s -h\n", spelling.Printable(e.Error()), e.command)
}
