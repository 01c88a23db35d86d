package testkit

import (
	"fmt"
	"os/exec"
	"slices"
	"syscall"
	"testing"

	"github.com/prometheus/procfs"
)

// isolate gives a server its own process group. When the shell that started the tests exits, as it may under nohup, the
// kernel resumes all frozen processes in the tests' group.
func isolate(cmd *exec.Cmd, lastSignal syscall.Signal) {
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.Setpgid = true
	cmd.SysProcAttr.Pdeathsig = lastSignal
}

// Children returns the ids of a process's children.
func Children(pid int) (children []int) {
	all, _ := procfs.AllProcs()
	for _, other := range all {
		if stat, err := other.Stat(); err == nil && stat.PPID == pid {
			children = append(children, other.PID)
		}
	}
	return children
}

// AwaitFreeze waits until all threads of a process have stopped, if the signal that it has just got is SIGSTOP.
// Sending that signal doesn't wait: the other threads go on until the one that handles it gets a processor.
func AwaitFreeze(t testing.TB, pid int, sent syscall.Signal) {
	t.Helper()
	if sent != syscall.SIGSTOP {
		return
	}

	Eventually(t, fmt.Sprintf("process %d is frozen", pid), func() bool {
		threads, _ := procfs.AllThreads(pid) // a process that has ended has no threads
		return !slices.ContainsFunc(threads, canRun)
	})
}

func canRun(thread procfs.Proc) bool {
	const stopped, zombie = "T", "Z"
	stat, err := thread.Stat()
	return err == nil && stat.State != stopped && stat.State != zombie
}
