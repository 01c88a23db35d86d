// Package manual runs what users copy: the recipes of the README and the docs, the examples, and the deployment files.
//
// make test-all runs it without the race detector, because other suites cover the same code paths in the gateway.
package manual

import (
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

func TestMain(m *testing.M) { harness.Suite{Share: harness.ManualShare}.Run(m) }
