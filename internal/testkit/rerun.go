package testkit

import (
	"os"
	"os/exec"
	"testing"
)

const rerunMarker = "RERUN_OF_TEST"

// Rerun returns a command that runs the calling top-level test again in a child process. Use it to test what affects a
// whole process, such as its signals and standard streams.
func Rerun(t *testing.T) *exec.Cmd {
	again := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=5m") //nolint:gosec // this test
	again.Env = append(os.Environ(), rerunMarker+"=1")
	return again
}

// IsRerun reports whether this process was started by [Rerun].
func IsRerun() bool { return os.Getenv(rerunMarker) != "" }
