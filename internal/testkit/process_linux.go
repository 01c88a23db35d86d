package testkit

import (
	"fmt"
	"os/exec"
	"slices"
	"syscall"
	"testing"

	"github.com/prometheus/procfs"
)

// isolate puts a server in its own process group. Otherwise the kernel would resume a frozen server when the shell that
// started the tests exits, as can happen under nohup.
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

// AwaitFreeze waits until all of a process's threads have stopped. It does nothing unless the given signal is SIGSTOP.
// Waiting is necessary because SIGSTOP is asynchronous: other threads keep running until the thread that receives it is
// scheduled.
func AwaitFreeze(t testing.TB, pid int, sent syscall.Signal) {
	t.Helper()
	if sent != syscall.SIGSTOP {
		return
	}

	Eventually(t, fmt.Sprintf("process %d is frozen", pid), func() bool {
		threads, _ := procfs.AllThreads(pid) // an exited process has no threads
		return !slices.ContainsFunc(threads, canRun)
	})
}

func canRun(thread procfs.Proc) bool {
	const stopped, zombie = "T", "Z"
	stat, err := thread.Stat()
	return err == nil && stat.State != stopped && stat.State != zombie
}
