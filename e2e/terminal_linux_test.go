package e2e

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// terminal is an interactive shell in a terminal of its own.
type terminal struct {
	t      *testing.T
	shell  *exec.Cmd
	master *os.File
	screen harness.Output
}

func openTerminal(t *testing.T, s harness.Settings) *terminal {
	t.Helper()
	master, slave := harness.OpenTerminal(t, 80)
	defer slave.Close() //nolint:errcheck // the shell has its own copy
	shell := exec.CommandContext(t.Context(), "sh", "-i")
	shell.Dir = t.TempDir()
	shell.Env = []string{harness.ExitAtOnce}
	for name, value := range s {
		shell.Env = append(shell.Env, name+"="+value)
	}
	shell.Stdin, shell.Stdout, shell.Stderr = slave, slave, slave
	shell.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	if err := shell.Start(); err != nil {
		t.Fatal(err)
	}
	term := &terminal{t: t, shell: shell, master: master}
	go func() { _, _ = io.Copy(&term.screen, master) }()
	t.Cleanup(func() {
		_ = master.Close() // hangs up
		testkit.AwaitExit(t, shell)
	})
	return term
}

// enter types text and waits for the expected output, until, to appear on the screen.
func (term *terminal) enter(text, until string) {
	term.t.Helper()
	if _, err := term.master.WriteString(text); err != nil {
		term.t.Fatal(err)
	}
	testkit.Eventually(term.t, fmt.Sprintf("%q is on the screen after %q", until, text), func() bool {
		return strings.Contains(term.screen.String(), until)
	})
}

func TestRun_CommandUsesTheTerminal(t *testing.T) {
	t.Parallel()
	c := harness.Start(t, nil).Client(t, uuid.New())
	script := harness.WriteFile(t, "script.sh", `"$1" run key -- sh -c 'echo started $0; read x; echo got $x' $2; echo "exit code $?"`)
	run := fmt.Sprintf("bash %s %s ", script, harness.Binary())
	term := openTerminal(t, c.Environ())
	term.enter(run+"A\n", "started A")
	term.enter("text\n", "got text")
	term.enter("", "exit code 0")

	const ctrlC, ctrlZ = "\x03", "\x1a"
	term.enter(run+"B\n", "started B")
	term.enter(ctrlZ, "topped") // shells print "Stopped" or "stopped"
	term.enter("echo $((6 * 7))\n", "42")
	term.enter("fg\n", "fg\r\n")
	term.enter("more\n", "got more")

	term.enter(run+"C\n", "started C")
	term.enter(ctrlC, "^C")
	testkit.Eventually(t, "the shell prompts again", func() bool { // input typed before the prompt is discarded
		_, after, _ := strings.Cut(term.screen.String(), "^C")
		return strings.HasSuffix(after, "$ ") || strings.HasSuffix(after, "# ")
	})
	term.enter("echo code $?\n", "code 130")
	if strings.Contains(term.screen.String(), "exit code 130") {
		t.Errorf("the script kept running after Ctrl-C: %s", &term.screen)
	}
}

// Many programs exit with 130 when they are canceled with a key other than Ctrl-C. That must not interrupt the script that
// called gateway run.
func TestRun_ExitCode130WithoutCtrlC(t *testing.T) {
	t.Parallel()
	term := openTerminal(t, harness.Start(t, nil).Client(t, uuid.New()).Environ())
	term.enter("exec "+harness.Binary()+" run key -- sh -c 'echo started; exit 130'\n", "started\r\n")
	if _ = term.shell.Wait(); term.shell.ProcessState.ExitCode() != 130 {
		t.Errorf("gateway run ended with %v, want exit code 130:\n%s", term.shell.ProcessState, &term.screen)
	}
}
