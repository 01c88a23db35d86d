package upgrade

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/records/fleet"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestStatus_PreviousReleaseReadsAReportWithAConflict(t *testing.T) {
	t.Parallel()
	finder, previous := fixture.CauseConflict(t, harness.StartPrevious)
	find := func(g *harness.Gateway, matches func(fleet.Gateway) bool) (row fleet.Gateway) {
		t.Helper()
		testkit.Eventually(t, g.Program+" lists a report from after the conflict", func() bool {
			var rows []fleet.Gateway
			_, body := g.AdminGet("/gateways")
			_ = json.Unmarshal([]byte(body), &rows) // an error response has no rows
			i := slices.IndexFunc(rows, matches)
			if i >= 0 {
				row = rows[i]
			}
			return i >= 0
		})
		return row
	}

	own := find(finder, func(g fleet.Gateway) bool { return !g.LastConflict.IsZero() })
	read := find(previous, func(g fleet.Gateway) bool { return g.Name == own.Name && g.Reported.After(own.LastConflict) })
	if read.Silent || read.Version != own.Version || read.KeysDigest != own.KeysDigest {
		t.Errorf("the previous release read the report as %+v, want %+v", read, own)
	}
}
