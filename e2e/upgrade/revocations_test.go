package upgrade

import (
	"fmt"
	"maps"
	"net/http"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestRevokedKeys_AreRememberedThroughAnUpgradeAndARollback(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	eachStore(t, func(t *testing.T, store string) {
		project := uuid.New()
		revoking := func(keyIDs string) string {
			return fmt.Sprintf("projects: {%s: {revoked_keys: [%s]}}", project, keyIDs)
		}
		withFile := sharedSettings(t, revoking("leaked, mistake"), harness.Settings{"GATEWAY_STORE": store})
		withoutFile := maps.Clone(withFile)
		delete(withoutFile, "GATEWAY_POLICY_FILE")

		previous := harness.StartPrevious(t, withFile)
		previous.UntilAdmin(t, "/readyz", "")
		keys := map[string]string{}
		for _, id := range []string{"leaked", "mistake", "worker"} {
			keys[id] = fixture.KeyOf(t, previous, project, id)
		}
		read := func(g *harness.Gateway, keyID string) harness.Response {
			return g.ClientWith(t, keys[keyID]).Read("other")
		}
		holder := uuid.New()
		previous.ClientWith(t, keys["worker"]).Acquire("job", holder, 600).Granted(http.StatusCreated)

		// Upgrade, and take one key off the list while both releases are running.
		current := harness.Start(t, withFile)
		current.UntilAdmin(t, "/readyz", "")
		harness.Rewrite(t, withFile["GATEWAY_POLICY_FILE"], revoking("leaked"))
		for _, g := range []*harness.Gateway{previous, current} {
			testkit.Eventually(t, "the key that was taken off the list works", func() bool { return read(g, "mistake").Status == http.StatusOK })
			read(g, "leaked").Want(http.StatusUnauthorized, "unauthorized")
		}
		previous.Stop()
		current.Stop()

		// Roll back. The previous release mustn't take the new names for missing settings.
		previous = harness.StartPrevious(t, withFile)
		previous.UntilAdmin(t, "/readyz", "")
		read(previous, "leaked").Want(http.StatusUnauthorized, "unauthorized")
		previous.ClientWith(t, keys["worker"]).Renew("job", holder, 600).Granted(http.StatusOK)

		// Upgrade again, but leave out the file.
		current = harness.Start(t, withoutFile)
		current.UntilAdmin(t, "/readyz", "")
		read(current, "leaked").Want(http.StatusUnauthorized, "unauthorized").Mentions("revoked")
		read(current, "mistake").Free()
		current.ClientWith(t, keys["worker"]).Renew("job", holder, 600).Granted(http.StatusOK)
	})
}
