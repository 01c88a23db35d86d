//go:build !linux

package testkit

import (
	"context"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// isolate does nothing outside Linux. Without a parent-death signal, a server in its own process group would keep
// running after Ctrl-C.
func isolate(*exec.Cmd, syscall.Signal) {}

// Children returns the ids of a process's children.
func Children(pid int) (children []int) {
	out, _ := exec.CommandContext(context.Background(), "pgrep", "-P", strconv.Itoa(pid)).Output() // fails if there are none
	for line := range strings.FieldsSeq(string(out)) {
		if child, err := strconv.Atoi(line); err == nil {
			children = append(children, child)
		}
	}
	return children
}

// AwaitFreeze does nothing on this system, where it can't inspect a process's threads.
func AwaitFreeze(testing.TB, int, syscall.Signal) {}
