package bench

import (
	"fmt"
	"os/exec"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// TestComparePolicies prints the CPU time needed to load a policy with 50,000 projects. One version puts them on three
// plans. The other spells out each project's limits. The -against binary loads the first.
func TestComparePolicies(t *testing.T) {
	if !*compare {
		t.Skip("a benchmark; run it with make compare")
	}
	limits := func(i int) string {
		return fmt.Sprintf("{locks_per_minute: %d00, requests_per_minute: %[1]d000}", 1+i%3)
	}
	plans := fmt.Appendf(nil, "plans: {p0: %s, p1: %s, p2: %s}\nunlisted_projects: allow\nprojects:\n", limits(0), limits(1), limits(2))
	writtenOut := []byte("unlisted_projects: allow\nprojects:\n")
	for i := range 50_000 {
		id := uuid.New()
		plans = fmt.Appendf(plans, "  %s: {plan: p%d}\n", id, i%3)
		writtenOut = fmt.Appendf(writtenOut, "  %s: %s\n", id, limits(i))
	}
	type load struct{ program, file string }
	names := []any{"three plans", "written out"}
	loads := []load{
		{harness.Binary(), harness.WriteFile(t, "plans.yaml", string(plans))},
		{harness.Binary(), harness.WriteFile(t, "limits.yaml", string(writtenOut))},
	}
	if *against != "" {
		names, loads = append(names, "other gateway"), append(loads, load{*against, loads[0].file})
	}
	printRow("", names...)
	printRow("CPU time to load 50,000 projects", inRounds("%.0f ms", func() (times []float64) {
		for _, l := range loads {
			check := exec.CommandContext(t.Context(), l.program, "policy", "check", l.file) //nolint:gosec // the gateways under test
			if out, err := check.CombinedOutput(); err != nil {
				t.Fatalf("gateway policy check failed: %v: %s", err, out)
			}
			times = append(times, float64((check.ProcessState.UserTime() + check.ProcessState.SystemTime()).Milliseconds()))
		}
		return times
	})...)
}
