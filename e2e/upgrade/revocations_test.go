package upgrade

import (
	"fmt"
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
		withFile := sharedSettings(t, revoking("earlier"), harness.Settings{
			"GATEWAY_STORE": store, "GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "a page"),
		})

		previous := harness.StartPrevious(t, withFile)
		previous.UntilAdmin(t, "/readyz", "")
		keys := map[string]string{}
		for _, id := range []string{"earlier", "later", "worker"} {
			keys[id] = fixture.KeyOf(t, previous, project, id)
		}
		wantBothRevoked := func(g *harness.Gateway) {
			for _, id := range []string{"earlier", "later"} {
				g.ClientWith(t, keys[id]).Read("other").Want(http.StatusUnauthorized, "unauthorized").Mentions("revoked")
			}
		}
		holder := uuid.New()
		previous.ClientWith(t, keys["worker"]).Acquire("job", holder, 600).Granted(http.StatusCreated)

		// Upgrade. The new file omits a key that only the previous release has seen, and revokes another one.
		previous.Stop()
		harness.Rewrite(t, withFile["GATEWAY_POLICY_FILE"], revoking("later"))
		current := harness.Start(t, withFile)
		current.UntilAdmin(t, "/readyz", "")
		wantBothRevoked(current)
		current.Stop()

		// Roll back with an empty file. The previous release mustn't take any new name in the store for a missing setting.
		harness.Rewrite(t, withFile["GATEWAY_POLICY_FILE"], "{}")
		previous = harness.StartPrevious(t, withFile)
		previous.UntilAdmin(t, "/readyz", "")
		wantBothRevoked(previous)
		previous.ClientWith(t, keys["worker"]).Renew("job", holder, 600).Granted(http.StatusOK)
		previous.ClientWith(t, keys["worker"]).Read("other").Free()
	})
}
