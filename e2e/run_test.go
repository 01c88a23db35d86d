package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

// locking returns the environment of commands that use the locks of a project.
func (c *client) locking() settings {
	return settings{"LOCKS_URL": c.gateway.public, "LOCKS_KEY": c.credential, "PATH": os.Getenv("PATH")}
}

// lockedRun is a `gateway run` that is running.
type lockedRun struct {
	*exec.Cmd
	t              *testing.T
	stdout, stderr output
	exited         chan struct{}
}

// startRun starts `gateway run` in a process group of its own, as a shell does.
func startRun(t *testing.T, c *client, args ...string) *lockedRun {
	t.Helper()
	r := &lockedRun{Cmd: process(t, c.locking(), append([]string{"run"}, args...)...), t: t, exited: make(chan struct{})}
	r.Stdout, r.Stderr = &r.stdout, &r.stderr
	r.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := r.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		defer close(r.exited)
		_ = r.Wait() // the exit code says it all
	}()
	t.Cleanup(func() {
		_ = r.Process.Kill()
		<-r.exited
	})
	return r
}

// wantExit waits until it exits, and checks the exit code and what it says.
func (r *lockedRun) wantExit(code int, words ...string) {
	r.t.Helper()
	select {
	case <-r.exited:
	case <-time.After(maxWait):
		r.t.Fatalf("%s doesn't exit: %s", r, &r.stderr)
	}
	if got := r.ProcessState.ExitCode(); got != code {
		r.t.Errorf("%s: exit code %d, want %d: %s", r, got, code, &r.stderr)
	}
	for _, word := range words {
		if !strings.Contains(r.stderr.String(), word) {
			r.t.Errorf("%s says %q, want %q", r, &r.stderr, word)
		}
	}
}

func (r *lockedRun) untilPrinted(text string) {
	r.t.Helper()
	testkit.Eventually(r.t, "the command prints "+text, func() bool { return strings.Contains(r.stdout.String(), text) })
}

func (r *lockedRun) untilWaiting() {
	r.t.Helper()
	testkit.Eventually(r.t, "the command waits for the lock", func() bool { return strings.Contains(r.stderr.String(), ", waiting\n") })
}

func (r *lockedRun) send(s syscall.Signal) {
	r.t.Helper()
	if err := r.Process.Signal(s); err != nil {
		r.t.Error(err)
	}
	testkit.AwaitFreeze(r.t, r.Process.Pid, s)
}

// descendants returns the ids of the processes that a process has started, and so on: first the one
// that holds the lock, then the command.
func (r *lockedRun) descendants() (ids []int) {
	r.t.Helper()
	for parents := []int{r.Process.Pid}; len(parents) > 0; parents = parents[1:] {
		lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", parents[0]))
		for _, list := range lists {
			text, _ := os.ReadFile(list) // it may have ended
			for child := range strings.FieldsSeq(string(text)) {
				id, _ := strconv.Atoi(child)
				ids, parents = append(ids, id), append(parents, id)
			}
		}
	}
	if len(ids) < 2 {
		r.t.Skip("this system doesn't list the children of a process in /proc")
	}
	return ids
}

func signalAll(ids []int, s syscall.Signal) {
	for _, id := range ids {
		_ = syscall.Kill(id, s) // it may have ended
	}
}

// freezeAll stops one process after the other. A parent has to come first, or it may continue its child.
func freezeAll(t *testing.T, ids []int) {
	t.Helper()
	for _, id := range ids {
		_ = syscall.Kill(id, syscall.SIGSTOP) // it may have ended
		testkit.AwaitFreeze(t, id, syscall.SIGSTOP)
	}
}

// untilAsleep waits until all threads of a process sleep.
func untilAsleep(t *testing.T, id int) {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("this system has no /proc")
	}

	testkit.Eventually(t, fmt.Sprintf("process %d is asleep", id), func() bool {
		threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", id))
		return len(threads) > 0 && !slices.ContainsFunc(threads, func(path string) bool {
			text, _ := os.ReadFile(path) // it may have ended
			return !strings.Contains(string(text), ") S ")
		})
	})
}

func TestRun_ExitCodes(t *testing.T) {
	t.Parallel()
	c := start(t, nil).client(t, uuid.New())
	c.acquire("taken", uuid.New(), 3600).granted(201)
	notExecutable, fromWindows := writeFile(t, "script.sh", "#!/bin/sh\n"), writeFile(t, "script.sh", "#!/bin/sh\r\n")
	if err := os.Chmod(fromWindows, 0o700); err != nil { //nolint:gosec // a program
		t.Fatal(err)
	}
	for _, row := range []struct {
		args []string
		code int
		says string
	}{
		{[]string{"key", "--", "true"}, 0, ""},
		{[]string{"key", "--", "sh", "-c", "exit 7"}, 7, ""},
		{[]string{"key", "--", "sh", "-c", "kill -TERM $$"}, 128 + 15, "key: the command was killed by signal 15 (terminated)\n"},
		{[]string{"key", "--quiet", "--", "sh", "-c", "kill -KILL $$"}, 128 + 9, "killed by signal 9 (killed)"},
		{[]string{"key", "--quiet", "--", "sh", "-c", "ulimit -c 0; kill -SEGV $$"}, 128 + 11, "killed by signal 11 (segmentation fault"},
		{[]string{"key", "--", "sh", "-c", "kill -PIPE $$"}, 128 + 13, ""},
		{[]string{"key", "--", "sh", "-c", "exit 137"}, 137, ""},
		{[]string{"key", "--", "cd / && echo ran"}, 127, "gateway run key -- sh -c 'cd / && echo ran'\n"},
		{[]string{"key", "--", "missing-command"}, 127, "missing-command: command not found"},
		{[]string{"key", "--", notExecutable}, 126, "chmod +x"},
		{[]string{"key", "--", fromWindows}, 126, "CR LF"},
		{[]string{"key", "--timeout", "100ms", "--grace", "100ms", "--", "sh", "-c", "trap '' TERM; sleep 600"}, 124, "timed out"},
		{[]string{"key"}, 125, "-- ./report.sh"},
		{[]string{"no/key", "--", "true"}, 125, "400 invalid_request"},
		{[]string{"--wait", "0", "taken", "--", "true"}, 75, "taken: held by "},
		{[]string{"taken", "--wait", "0", "--busy-exit", "0", "--", "true"}, 0, ", skipped\n"},
	} {
		r := call(t, c.locking(), "", append([]string{"run"}, row.args...)...)
		if r.code != row.code || !strings.Contains(r.stderr, row.says) || row.says == "" && r.stderr != "" {
			t.Errorf("gateway run %q: exit code %d, want %d; stderr %q, want %q", row.args, r.code, row.code, r.stderr, row.says)
		}
	}
	c.read("key").free()
}

// On macOS and Red Hat, cd is also a program. If it succeeded, every machine would run what follows it.
func TestRun_RefusesCd(t *testing.T) {
	t.Parallel()
	c := start(t, nil).client(t, uuid.New())
	cd := writeFile(t, "cd", "#!/bin/sh\n")
	if err := os.Chmod(cd, 0o700); err != nil { //nolint:gosec // a program
		t.Fatal(err)
	}

	environment := c.locking()
	environment["PATH"] = filepath.Dir(cd)
	r := call(t, environment, "", "run", "key", "--every", "24h", "--", "cd", "/app")
	if want := "gateway run key --every 24h -- sh -c 'cd /app && COMMAND'"; r.code != 127 || !strings.Contains(r.stderr, want) {
		t.Errorf("exit code %d and %q, want 127 and %q", r.code, r.stderr, want)
	}
	c.read("key.done").free()
}

func TestRun_CommandGetsStreamsAndFencingToken(t *testing.T) {
	t.Parallel()
	c := start(t, nil).client(t, uuid.New())
	r := call(t, c.locking(), "input", "run", "key", "--", "sh", "-c", "cat; env; echo error >&2")
	if !strings.HasPrefix(r.stdout, "input") || r.stderr != "error\n" {
		t.Errorf("stdout %q, stderr %q", r.stdout, r.stderr)
	}
	if !strings.Contains(r.stdout, "LOCK_KEY=key\n") || !strings.Contains(r.stdout, "LOCK_FENCING_TOKEN=1") {
		t.Errorf("the command's environment has no lock: %s", r.stdout)
	}
	if strings.Contains(r.stdout, c.credential) {
		t.Error("the command gets the key of the project")
	}
}

func TestRun_ForwardsSignals(t *testing.T) {
	t.Parallel()
	c := start(t, nil).client(t, uuid.New())
	r := startRun(t, c, "key", "--", "sh", "-c", `
		for s in INT HUP QUIT USR1 USR2; do trap "echo got $s" $s; done
		trap 'exit 9' TERM
		echo ready
		while :; do sleep 0.1; done`)
	r.untilPrinted("ready")
	for name, s := range map[string]syscall.Signal{
		"INT": syscall.SIGINT, "HUP": syscall.SIGHUP, "QUIT": syscall.SIGQUIT, "USR1": syscall.SIGUSR1, "USR2": syscall.SIGUSR2,
	} {
		r.send(s)
		r.untilPrinted("got " + name)
	}
	r.send(syscall.SIGTERM)
	r.wantExit(9)
}

func TestRun_SignalEndsTheWait(t *testing.T) {
	t.Parallel()
	c := start(t, nil).client(t, uuid.New())
	c.acquire("key", uuid.New(), 3600).granted(201)
	r := startRun(t, c, "key", "--", "true")
	r.untilWaiting()
	r.send(syscall.SIGTERM)
	r.wantExit(128 + 15)
}

func TestRun_DoesNotWaitForItself(t *testing.T) {
	t.Parallel()
	c := start(t, nil).client(t, uuid.New())
	environ := c.locking()
	environ["LOCKS_KEY"], environ["LOCKS_KEY_FILE"] = "", writeFile(t, "key", c.credential)
	r := call(t, environ, "", "run", "a", "--", binary, "run", "b", "--", binary, "run", "a", "--", "true")
	if r.code != 125 || !strings.Contains(r.stderr, "wait for itself") {
		t.Errorf("got %+v", r)
	}
}

// An entry point that ends with exec leaves its children to gateway run.
func TestRun_ReapsInheritedChildren(t *testing.T) {
	t.Parallel()
	c := start(t, nil).client(t, uuid.New())
	startExample(t, c, "", `sleep 60 & exec gateway run key --timeout 30s -- sh -c "kill $!; while kill -0 $!; do sleep 0.1; done"`).wantSuccess()
}

func TestRun_InterruptedJobIsNotDone(t *testing.T) {
	t.Parallel()
	c := start(t, nil).client(t, uuid.New())
	r := startRun(t, c, "key", "--once", "1h", "--", "sh", "-c", `trap 'exit 0' TERM; echo ready; while :; do sleep 0.1; done`)
	r.untilPrinted("ready")
	r.send(syscall.SIGTERM)
	r.wantExit(0, "doesn't count as done")
	c.read("key.done").free()
}

// Three machines start the same job at the same time.
func TestRun_Once(t *testing.T) {
	t.Parallel()
	c := start(t, nil).client(t, uuid.New())
	runs := filepath.Join(t.TempDir(), "runs")
	var machines []*lockedRun
	for i := range 3 {
		// The first run fails, so another machine tries again.
		machines = append(machines, startRun(t, c, "nightly", "--once", "1h", "--holder", fmt.Sprintf("cron-%d", i),
			"--", "sh", "-c", `echo run >>"$1"; test $(wc -l <"$1") -gt 1`, "sh", runs))
	}
	codes, said := map[int]int{}, ""
	for _, m := range machines {
		<-m.exited
		codes[m.ProcessState.ExitCode()]++
		said += m.stderr.String()
	}
	if got := contents(t, runs); got != "run\nrun\n" || codes[0] != 2 || codes[1] != 1 {
		t.Errorf("the job ran %q, with the exit codes %v; want one failure and one success: %s", got, codes, said)
	}
	if !strings.Contains(said, "nightly: done by cron-") || !strings.Contains(said, ", nothing to do\n") {
		t.Errorf("the machines say %q", said)
	}
}

// TestRun_OneJobAtATime does harm to a machine that runs a job, until another machine can run it. The
// first job writes its fencing token all the time, from a process in another process group or session.
func TestRun_OneJobAtATime(t *testing.T) {
	t.Parallel()
	const (
		ownGroup, ownSession = "timeout 600", "setsid timeout 600" // what starts the job

		ttl  = 10 * time.Second
		job  = `$0 sh -c 'while :; do echo $LOCK_FENCING_TOKEN >>"$1"; sleep 0.02; done' sh "$1" & wait`
		next = `echo $LOCK_FENCING_TOKEN >>"$1"`
	)
	cases := together(t)
	defer cases.wait()
	for name, c := range map[string]struct {
		starter string
		harm    func(*lockedRun)
	}{
		"gateway run is ended":    {ownGroup, func(r *lockedRun) { r.send(syscall.SIGTERM) }},
		"job has its own session": {ownSession, func(r *lockedRun) { r.send(syscall.SIGTERM) }},
		"gateway run is killed":   {ownGroup, func(r *lockedRun) { r.send(syscall.SIGKILL) }},
		"holder is killed":        {ownGroup, func(r *lockedRun) { signalAll(r.descendants()[:1], syscall.SIGKILL) }},
		"command is killed":       {ownGroup, func(r *lockedRun) { signalAll(r.descendants()[1:2], syscall.SIGKILL) }},
		"gateway run is stopped": {ownGroup, func(r *lockedRun) {
			_ = syscall.Kill(-r.Process.Pid, syscall.SIGSTOP)
			time.Sleep(ttl + 2*time.Second) // the job goes on, so the lock must too
			_ = syscall.Kill(-r.Process.Pid, syscall.SIGCONT)
			r.send(syscall.SIGTERM)
		}},
		"machine is asleep": {ownGroup, func(r *lockedRun) {
			all := r.descendants()
			r.send(syscall.SIGSTOP) // first, or it would continue the holder
			freezeAll(r.t, all)
			time.Sleep(ttl + 2*time.Second)
			signalAll([]int{r.Process.Pid, all[0]}, syscall.SIGCONT) // it has to kill the others
		}},
	} {
		cases.run(name, func(t *testing.T) {
			client := start(t, nil).client(t, uuid.New())
			log := writeFile(t, "log", "")
			first := startRun(t, client, "key", "--ttl", ttl.String(), "--", "sh", "-c", job, c.starter, log)
			testkit.Eventually(t, "the job works", func() bool { return contents(t, log) != "" })
			second := startRun(t, client, "key", "--", "sh", "-c", next, "sh", log)
			second.untilWaiting()
			c.harm(first)
			second.wantExit(0)
			<-first.exited
			tokens := strings.Fields(contents(t, log))
			if last := len(tokens) - 1; !slices.IsSorted(tokens) || tokens[0] == tokens[last] {
				t.Errorf("the jobs wrote %v; want the token of the first one, then that of the second", slices.Compact(tokens))
			}
		})
	}
}

func TestRun_EndsCommandWhenOperatorFreesTheLock(t *testing.T) {
	t.Parallel()
	c := start(t, nil).client(t, uuid.New())
	r := startRun(t, c, "key", "--ttl", "12s", "--", "sh", "-c", `trap 'echo got TERM; exit 0' TERM; echo ready; while :; do sleep 0.1; done`)
	r.untilPrinted("ready")
	if freed := call(t, c.locking(), "y\n", "locks", "free", "key"); freed.code != 0 || !strings.Contains(freed.stdout, "Freed.") {
		t.Errorf("locks free: %+v", freed)
	}
	r.wantExit(123, "key: lock lost, stopping the command: an operator has freed it")
	r.untilPrinted("got TERM")
}

func TestRun_SurvivesRestartOfTheGateway(t *testing.T) {
	t.Parallel()
	g := start(t, settings{"GATEWAY_ADDR": redistest.FreeAddr(t)})
	c := g.client(t, uuid.New())
	finish := filepath.Join(t.TempDir(), "finish")
	r := startRun(t, c, "key", "--", "sh", "-c", `echo ready; until test -e "$1"; do sleep 0.1; done; exit 3`, "sh", finish)
	r.untilPrinted("ready")
	g.kill()
	g.run()
	testkit.Eventually(t, "the lock is renewed", func() bool { return strings.Contains(g.stdout.String(), `"operation":"renew"`) })
	rewrite(t, finish, "")
	r.wantExit(3)
	c.read("key").free()
}
