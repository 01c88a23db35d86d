package testkit

import (
	"os/exec"
	"runtime"
	"syscall"
	"testing"
)

// StartServer starts a process that the test may freeze, and returns a channel that is closed when the process exits.
// On Linux, the process receives lastSignal if the tests exit without running cleanups, such as after a timeout or
// Ctrl-C.
func StartServer(t testing.TB, cmd *exec.Cmd, lastSignal syscall.Signal) <-chan struct{} {
	t.Helper()
	isolate(cmd, lastSignal)

	started := make(chan error)
	exited := make(chan struct{})
	go func() {
		defer close(exited)
		runtime.LockOSThread() // Linux sends lastSignal if this thread exits, so don't let another goroutine end it
		defer runtime.UnlockOSThread()

		started <- cmd.Start()
		_ = cmd.Wait() // an error is expected, since tests kill their servers
	}()

	if err := <-started; err != nil {
		t.Fatalf("cannot start %s: %v", cmd.Path, err)
	}
	return exited
}

// AwaitExit waits for a process that was told to exit, ignoring its exit status.
func AwaitExit(t testing.TB, cmd *exec.Cmd) {
	t.Helper()
	Wait(t, func() { _ = cmd.Wait() }, cmd.Path+" to exit")
}
