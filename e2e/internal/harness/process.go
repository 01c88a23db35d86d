package harness

import (
	"context"
	"errors"
	"net"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit"
)

// Process is a program running in the background during a test.
type Process struct {
	PID int

	t      testing.TB
	cmd    *exec.Cmd
	exited chan struct{} // closed once the process has exited and its output is drained
}

// StartProcess starts cmd, which must have been created by [Command] or [exec.CommandContext]. When the test ends,
// cmd.Cancel is called, which kills the process by default.
func StartProcess(t testing.TB, cmd *exec.Cmd) *Process {
	t.Helper()
	p := spawn(t, cmd)

	context.AfterFunc(t.Context(), func() { _ = cmd.Cancel() }) // the context is canceled before the cleanup below waits for the exit
	t.Cleanup(func() { testkit.Receive(t, p.exited, cmd.Path+" to exit") })
	return p
}

// spawn starts cmd. The caller is responsible for stopping it.
func spawn(t testing.TB, cmd *exec.Cmd) *Process {
	t.Helper()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}

	p := &Process{PID: cmd.Process.Pid, t: t, cmd: cmd, exited: make(chan struct{})}
	go func() {
		defer close(p.exited)
		_ = cmd.Wait() // Process.Wait reports the exit code
	}()
	return p
}

// String returns the command line.
func (p *Process) String() string { return p.cmd.String() }

// UntilListening waits until the process accepts TCP connections on address.
func (p *Process) UntilListening(address string) {
	p.t.Helper()
	testkit.Eventually(p.t, p.cmd.Path+" listens at "+address, func() bool {
		if p.HasExited() {
			p.t.Fatalf("%s exited with code %d, want it to listen at %s", p, p.Wait(), address)
		}
		conn, err := new(net.Dialer).DialContext(p.t.Context(), "tcp", address)
		return err == nil && conn.Close() == nil
	})
}

// Signal sends a signal, unless the process has exited. After SIGSTOP, it waits until the process is frozen.
func (p *Process) Signal(signal syscall.Signal) {
	p.t.Helper()
	if err := p.cmd.Process.Signal(signal); err != nil && !errors.Is(err, os.ErrProcessDone) {
		p.t.Error(err)
	}
	testkit.AwaitFreeze(p.t, p.PID, signal)
}

func (p *Process) kill() { _ = p.cmd.Process.Kill() } // it may have exited

// Wait waits for the process to exit and returns its exit code, or -1 if it was terminated by a signal. After MaxWait,
// it fails the test and kills the process.
func (p *Process) Wait() (code int) {
	p.t.Helper()
	select {
	case <-p.exited:
	case <-time.After(MaxWait):
		p.t.Errorf("%s didn't exit within %v", p, MaxWait)
		p.kill()
		<-p.exited
	}
	return p.cmd.ProcessState.ExitCode()
}

// Exited returns a channel that is closed when the process has exited.
func (p *Process) Exited() <-chan struct{} { return p.exited }

// HasExited reports whether Wait would return immediately.
func (p *Process) HasExited() bool {
	select {
	case <-p.exited:
		return true
	default:
		return false
	}
}

// Server is a process that accepts TCP connections.
type Server struct {
	*Process
	Address string
}

// StartServer is like StartProcess, but also waits until the process is listening on address.
func StartServer(t testing.TB, cmd *exec.Cmd, address string) Server {
	t.Helper()
	p := StartProcess(t, cmd)
	p.UntilListening(address)
	return Server{p, address}
}
