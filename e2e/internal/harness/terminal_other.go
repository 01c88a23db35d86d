//go:build !linux

package harness

import (
	"os"
	"testing"
)

// OpenTerminal skips the test. Opening a pseudo-terminal is platform-specific and only implemented for Linux.
func OpenTerminal(t testing.TB, _ uint16) (screen, device *os.File) {
	t.Helper()
	t.Skip("the tests can open a pseudo-terminal only on Linux")
	return nil, nil
}
