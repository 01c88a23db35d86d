// Package upgrade tests that the gateway can share its stores with the previous release, and that it keeps the settings,
// commands and routes of all releases.
//
// make test-all runs it without the race detector, because other suites take the same paths through the gateway.
package upgrade

import (
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

func TestMain(m *testing.M) { harness.Suite{Share: harness.UpgradeShare}.Run(m) }
