package harness

import (
	"io"
	"os/exec"
	"strings"
	"testing"
)

// RunInTerminal runs cmd with stdout and stderr attached to a pseudo-terminal of the given width. The result's Stdout
// contains both streams, with \n line endings.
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
		text, _ := io.ReadAll(screen) // a terminal returns an error instead of EOF
		shown <- text
	}()

	code := process.Wait()
	return Result{Code: code, Stdout: strings.ReplaceAll(string(<-shown), "\r\n", "\n")}
}
