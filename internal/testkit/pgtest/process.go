//go:build unix

package pgtest

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"github.com/prometheus/procfs"

	"github.com/project-locks/gateway/internal/testkit"
)

// nobody is the id of the user and the group that run the programs if the tests run as root. PostgreSQL refuses root.
const nobody = 65534

// command looks for a program in PATH, and then where Debian installs it.
func command(t testing.TB, name string, args ...string) *exec.Cmd {
	t.Helper()
	versions, _ := filepath.Glob("/usr/lib/postgresql/*/bin")
	slices.Reverse(versions)
	path := testkit.Program(t, name, append([]string{"/usr/sbin"}, versions...)...)

	cmd := exec.CommandContext(context.Background(), path, args...) //nolint:gosec // our own arguments
	cmd.Dir = "/"
	cmd.Env = []string{"LC_ALL=C", "PATH=" + os.Getenv("PATH")}
	if os.Geteuid() == 0 {
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	}
	return cmd
}

func run(t testing.TB, name string, args ...string) {
	t.Helper()
	if out, err := command(t, name, args...).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", name, err, out)
	}
}

type process struct {
	*os.Process
	exited chan struct{}
}

// launch starts a server, and waits until its log says that it's ready.
func launch(t testing.TB, cmd *exec.Cmd, ready string) *process {
	t.Helper()
	log := &testkit.Log{}
	cmd.Stderr = log
	must(t, cmd.Start())

	p := &process{cmd.Process, make(chan struct{})}
	go func() {
		_ = cmd.Wait()
		close(p.exited)
	}()

	testkit.Eventually(t, cmd.Path+" is ready", func() bool {
		select {
		case <-p.exited:
			t.Fatalf("%s has exited: %s", cmd.Path, log)
		default:
		}
		return log.Count(ready) > 0
	})
	return p
}

// signalChildren signals the process's children, and returns their ids. It finds them in /proc, because each has its own
// process group.
func (p *process) signalChildren(signal syscall.Signal) (children []int) {
	all, _ := procfs.AllProcs()
	for _, other := range all {
		if stat, err := other.Stat(); err == nil && stat.PPID == p.Pid {
			_ = syscall.Kill(other.PID, signal) // it may have exited
			children = append(children, other.PID)
		}
	}
	return children
}
