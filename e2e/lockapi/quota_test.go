package lockapi

import (
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestQuota_WhichRequestsCount(t *testing.T) {
	t.Parallel()
	CheckQuota(t, harness.Start)
}

// TestSIGHUP_RaisesQuota also checks that a cached refusal doesn't hide the new quota.
func TestSIGHUP_RaisesQuota(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	path := harness.WriteFile(t, "policy.yaml", fixture.LockQuota(project, 1))
	g := harness.Start(t, harness.Settings{"GATEWAY_POLICY_FILE": path})
	c := g.Client(t, project)
	testkit.Eventually(t, "a request is over the quota", func() bool { return c.Read("key").Status == 429 })
	harness.Rewrite(t, path, fixture.LockQuota(project, 1_000_000))
	g.Signal(syscall.SIGHUP)
	testkit.Eventually(t, "the new quota is used", func() bool {
		r := c.Read("key")
		return r.Status == 200 && r.Quota().Limit == 1_000_000
	})
}
