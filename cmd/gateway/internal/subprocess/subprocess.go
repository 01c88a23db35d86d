package subprocess

import (
	"fmt"
	"syscall"
)

// Interrupted means that a signal has ended this process while no command was running.
type Interrupted syscall.Signal

func (i Interrupted) Error() string { return fmt.Sprintf("interrupted by signal %d", int(i)) }

// ExitCode returns 128 plus the signal's number, as shells do for a program that a signal has ended.
func (i Interrupted) ExitCode() int { return 128 + int(i) }
