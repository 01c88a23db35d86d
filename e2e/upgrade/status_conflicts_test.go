package upgrade

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// TestPreviousRelease_SharesConflicts covers what 0.20.0 added: every gateway shows a conflict that one of them found.
func TestPreviousRelease_SharesConflicts(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]struct{ finder, other harness.Starter }{
		"previous finds": {finder: harness.StartPrevious, other: harness.Start},
		"current finds":  {finder: harness.Start, other: harness.StartPrevious},
	} {
		t.Run(name, func(t *testing.T) {
			finder, other := fixture.CauseConflict(t, start.finder, start.other)
			other.UntilAdmin(t, "/notices", "recovery_conflicts")
			other.WantAdmin("/notices", http.StatusOK, fmt.Sprintf("-%d.", finder.Process.PID)) // the end of the finder's name
		})
	}
}
