package harness

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// ExitAtOnce is an environment setting that disables the race detector's one-second delay at exit.
const ExitAtOnce = "GORACE=atexit_sleep_ms=0"

// Command returns a command that runs the gateway under test in an empty directory. Its environment comes from s, and
// nothing is inherited.
func Command(t testing.TB, s Settings, args ...string) *exec.Cmd {
	return CommandOf(t, Binary(), s, args...)
}

// CommandOf is like Command, but runs the given gateway binary.
func CommandOf(t testing.TB, program string, s Settings, args ...string) *exec.Cmd {
	if s["GATEWAY_DOMAINS"] != "" && s["GATEWAY_ACME_URL"] == "" {
		t.Fatal("a test with GATEWAY_DOMAINS has to set GATEWAY_ACME_URL, because the default is a public authority: use startPebble")
	}

	cmd := exec.CommandContext(context.Background(), program, args...) //nolint:gosec // the program under test
	cmd.Dir = t.TempDir()
	cmd.Env = []string{ExitAtOnce}
	for name, value := range s {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	return cmd
}

// WithOpenFiles returns an option for [Gateway.Run] that limits the number of file descriptors.
func WithOpenFiles(limit int) func(*exec.Cmd) {
	return func(cmd *exec.Cmd) {
		script := fmt.Sprintf(`ulimit -n %d && exec "$0" "$@"`, limit)
		cmd.Args = append([]string{"sh", "-c", script, cmd.Path}, cmd.Args[1:]...)
		cmd.Path = "/bin/sh"
	}
}

// Result holds the exit code and output of a finished command.
type Result struct {
	Code           int
	Stdout, Stderr string
}

// Call runs a gateway subcommand to completion.
func Call(t testing.TB, s Settings, stdin string, args ...string) Result {
	t.Helper()
	var stdout, stderr Output
	cmd := Command(t, s, args...)
	cmd.Stdin = strings.NewReader(stdin)
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr

	code := spawn(t, cmd).Wait()
	return Result{code, stdout.String(), stderr.String()}
}

// WantError fails the test unless the command failed with an error message containing all the given words.
func (r Result) WantError(t *testing.T, words ...string) {
	t.Helper()
	if r.Code != 1 || strings.Contains(r.Stderr, "goroutine ") {
		t.Errorf("exit code %d, want 1 and an error message: %s", r.Code, r.Stderr)
	}
	for _, word := range words {
		if !strings.Contains(r.Stderr, word) {
			t.Errorf("the error doesn't contain %q: %s", word, r.Stderr)
		}
	}
}

// RunShell runs a script in an empty directory, stopping at the first error. It then kills any processes the script
// started and returns the output.
func RunShell(t *testing.T, script string, environ ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*MaxWait)
	defer cancel()

	// Capture the output in a file. Background processes would hold a pipe open, and Wait would block.
	log, err := os.Create(filepath.Join(t.TempDir(), "output"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close() //nolint:errcheck // only the shell writes

	const showFailure = "trap 'echo \"failed: $BASH_COMMAND\"; tail *.log' ERR\n"
	shell := exec.CommandContext(ctx, "bash", "-e", WriteFile(t, "script", showFailure+script)) //nolint:gosec // our own page
	shell.Dir = t.TempDir()
	shell.Env = slices.Concat(environ, []string{ExitAtOnce, "PATH=" + filepath.Dir(Binary()) + ":" + os.Getenv("PATH") + ":/usr/sbin"})
	shell.Stdout = log
	shell.Stderr = log
	shell.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // a new session, so that an interactive shell can't take over our terminal
	if err := shell.Start(); err != nil {
		t.Fatal(err)
	}

	began := time.Now()
	err = shell.Wait()
	_ = syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) // the group may be empty
	if err != nil {
		t.Fatalf("after %v: %v\n%s", time.Since(began), err, ReadFile(t, log.Name()))
	}
	return ReadFile(t, log.Name())
}
