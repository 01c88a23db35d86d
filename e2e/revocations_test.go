package e2e

import (
	"net/http"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

func TestRevokedKeys_StayRevokedWithoutThePolicyFile(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	policy := harness.WriteFile(t, "policy.yaml", "projects: {"+project.String()+": {revoked_keys: [leaked], suspended: fully}}")
	settings := harness.Settings{"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_STORE": harness.BoltURL(t), "GATEWAY_POLICY_FILE": policy}
	harness.Start(t, settings).Stop()

	delete(settings, "GATEWAY_POLICY_FILE")
	g := harness.Start(t, settings)
	g.ClientWith(t, fixture.KeyOf(t, g, project, "leaked")).Read("job").Want(http.StatusUnauthorized, "unauthorized").Mentions("revoked")
	g.ClientWith(t, fixture.KeyOf(t, g, project, "worker")).Read("job").Free() // suspensions aren't remembered
}
