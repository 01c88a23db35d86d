package clitest

import (
	"fmt"
	"os"
)

// "gateway run" starts its own executable again. Stop a test binary that was restarted that way, or it would run the tests
// without end.
func init() {
	if len(os.Args) > 1 && os.Args[1] == "hold" {
		fmt.Fprintln(os.Stderr, `a valid "gateway run" restarts the test binary; test it with the built binary in e2e/`)
		os.Exit(1)
	}
}
