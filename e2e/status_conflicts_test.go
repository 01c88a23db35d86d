package e2e

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

func TestStatus_EveryGatewayShowsAConflict(t *testing.T) {
	t.Parallel()
	host, err := os.Hostname()
	if err != nil {
		t.Fatal(err)
	}
	finder, other := fixture.CauseConflict(t, harness.Start, harness.Start)
	want := fmt.Sprintf("Conflicts were found by %s-%d.", host, finder.Process.PID)

	for _, pair := range [][2]*harness.Gateway{{other, finder}, {finder, other}} {
		asked, fallback := pair[0], pair[1]
		asked.UntilAdmin(t, "/notices", "recovery_conflicts")
		asked.WantAdmin("/", http.StatusOK, want)

		// This is the cron command in docs/monitoring.md.
		r := harness.Call(t, nil, "", "status", "--quiet", "--admin", asked.AdminURL, "--admin", fallback.AdminURL)
		if r.Code != 1 || strings.Count(r.Stdout, "two owners") != 1 || !strings.Contains(r.Stdout, want) {
			t.Errorf("gateway status (on the gateway that found the conflict: %t): got %+v, want exit code 1 and one notice with %q", asked == finder, r, want)
		}
	}
}
