// Package e2e tests the gateway binary the way users run it: over HTTP, with real files and real servers. The other
// packages' tests cover the details. This package covers what only the whole program can show, plus one case for every
// other feature.
//
// This is the main suite. docs/development/testing.md lists the others, and package harness shows how to write a test.
//
// A scenario that takes more than a few seconds begins with testkit.Long(t), followed by t.Parallel if it mostly waits.
// `make test-long` runs those; to run one, use TEST_LONG=1 go test -run NAME.
package e2e

import (
	"flag"
	"log"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// closeChromium closes the browser, if a test started it.
var closeChromium = func() {}

func TestMain(m *testing.M) {
	flag.Parse()
	apps := map[string]func() error{hostCommand: runHost, protectedCommand: runProtectedApp}
	if run := apps[flag.Arg(0)]; run != nil {
		if err := run(); err != nil {
			log.Fatal(err)
		}
		return
	}

	harness.Suite{Share: harness.MainShare}.Run(m)
	closeChromium()
}
