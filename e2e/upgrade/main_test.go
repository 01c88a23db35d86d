// Package upgrade tests that the gateway can share its stores with the previous release, and that it still supports
// the settings, commands and routes of every release.
//
// make test-all runs it without the race detector, because other suites cover the same code paths.
package upgrade

import (
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

func TestMain(m *testing.M) { harness.Suite{Share: harness.UpgradeShare}.Run(m) }
