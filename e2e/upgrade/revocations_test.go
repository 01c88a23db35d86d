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

func TestRevokedKeys_StayRevokedThroughAnUpgradeAndARollback(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	eachStore(t, func(t *testing.T, store string) {
		project := uuid.New()
		revoking := func(keyIDs string) string {
			return fmt.Sprintf("projects: {%s: {revoked_keys: [%s]}}", project, keyIDs)
		}
		withFile := sharedSettings(t, revoking("leaked, omitted"), harness.Settings{
			"GATEWAY_STORE": store, "GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "a page"),
		})

		previous := harness.StartPrevious(t, withFile)
		previous.UntilAdmin(t, "/readyz", "")
		keys := map[string]string{}
		for _, id := range []string{"leaked", "omitted", "worker"} {
			keys[id] = fixture.KeyOf(t, previous, project, id)
		}
		read := func(g *harness.Gateway, keyID string) harness.Response {
			return g.ClientWith(t, keys[keyID]).Read("other")
		}
		holder := uuid.New()
		previous.ClientWith(t, keys["worker"]).Acquire("job", holder, 600).Granted(http.StatusCreated)

		// Upgrade, and take one key off the list. The previous release removes it from the store, and this one restores it.
		current := harness.Start(t, withFile)
		current.UntilAdmin(t, "/readyz", "")
		harness.Rewrite(t, withFile["GATEWAY_POLICY_FILE"], revoking("leaked"))
		testkit.Eventually(t, "the previous release accepts the omitted key", func() bool { return read(previous, "omitted").Status == http.StatusOK })
		previous.Stop()
		current.Stop()

		current = harness.Start(t, withFile)
		current.UntilAdmin(t, "/readyz", "")
		read(current, "omitted").Want(http.StatusUnauthorized, "unauthorized").Mentions("revoked")
		current.Stop()

		// Roll back, and leave out the file. The previous release mustn't take the new names for missing settings.
		withoutFile := maps.Clone(withFile)
		delete(withoutFile, "GATEWAY_POLICY_FILE")
		previous = harness.StartPrevious(t, withoutFile)
		previous.UntilAdmin(t, "/readyz", "")
		read(previous, "leaked").Want(http.StatusUnauthorized, "unauthorized")
		read(previous, "omitted").Want(http.StatusUnauthorized, "unauthorized")
		previous.ClientWith(t, keys["worker"]).Renew("job", holder, 600).Granted(http.StatusOK)
	})
}
