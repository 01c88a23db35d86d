package harness

import (
	"io"
	"os/exec"
	"strings"
	"testing"
)

// RunInTerminal runs a command with its stdout and stderr on a pseudo-terminal of this width. The result's Stdout has
// both, with \n between lines.
func RunInTerminal(t testing.TB, cmd *exec.Cmd, columns uint16) Result {
	t.Helper()
	screen, device := OpenTerminal(t, columns)
	defer screen.Close() //nolint:errcheck // only read
	cmd.Stdout = device
	cmd.Stderr = device

	process := spawn(t, cmd)
	_ = device.Close() // the process has its own copy

	shown := make(chan []byte, 1)
	go func() {
		text, _ := io.ReadAll(screen) // a terminal reports the end as an error
		shown <- text
	}()

	code := process.Wait()
	return Result{Code: code, Stdout: strings.ReplaceAll(string(<-shown), "\r\n", "\n")}
}
