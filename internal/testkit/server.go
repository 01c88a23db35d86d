package testkit

import (
	"os/exec"
	"runtime"
	"syscall"
	"testing"
)

// StartServer starts a process that the test may freeze, and returns a channel that is closed when it has exited. On
// Linux, it gets lastSignal if the tests end without their cleanups, as they do after a timeout or Ctrl-C.
func StartServer(t testing.TB, cmd *exec.Cmd, lastSignal syscall.Signal) <-chan struct{} {
	t.Helper()
	isolate(cmd, lastSignal)

	started := make(chan error)
	exited := make(chan struct{})
	go func() {
		defer close(exited)
		runtime.LockOSThread() // Linux sends lastSignal when this thread ends, so no other goroutine may get it
		defer runtime.UnlockOSThread()

		started <- cmd.Start()
		_ = cmd.Wait() // tests kill their servers
	}()

	if err := <-started; err != nil {
		t.Fatalf("cannot start %s: %v", cmd.Path, err)
	}
	return exited
}

// AwaitExit waits for a process that has been told to end, and ignores its exit status.
func AwaitExit(t testing.TB, cmd *exec.Cmd) {
	t.Helper()
	Wait(t, func() { _ = cmd.Wait() }, cmd.Path+" to exit")
}
