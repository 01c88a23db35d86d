package upgrade

import (
	"fmt"
	"maps"
	"net/http"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestBill_KeepsItsTotalsPlanAndLimitsThroughAnUpgrade(t *testing.T) {
	t.Parallel()
	testkit.AvoidMidnight(time.Minute)
	eachStore(t, func(t *testing.T, store string) {
		project := uuid.New()
		policyWith := func(pro string) string {
			return fmt.Sprintf("unlisted_projects: allow\nroutes: {/: {auth: required, cost: 5}}\nplans: {pro: {%s}}\nprojects: {%s: {plan: pro}}", pro, project)
		}
		settings := sharedSettings(t, policyWith("credits_per_month: 900, billing_day: 17"),
			harness.Settings{"GATEWAY_STORE": store, "GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "a page")})

		previous := harness.StartPrevious(t, settings)
		previous.Client(t, project).Do(harness.Get("/page"))
		const path = "/usage?month=this"
		previous.UntilAdmin(t, path, `"credits":5`)
		previous.WantAdmin(path, http.StatusOK, `"plan":"pro","credits_per_month":900,"billing_day":17`)
		_, want := previous.AdminGet(path)

		// The second file omits the limits, so its row has the versions that the previous release doesn't know.
		terse := maps.Clone(settings)
		terse["GATEWAY_POLICY_FILE"] = harness.WriteFile(t, "terse.yaml", policyWith(""))
		for _, upgraded := range []harness.Settings{settings, terse} {
			current := harness.Start(t, upgraded)
			_, byCurrent := current.AdminGet(path)
			current.Stop() // stopping writes its terms
			if _, byPrevious := previous.AdminGet(path); byCurrent != want || byPrevious != want {
				t.Errorf("with %s, this release's bill is %s and the previous release's is %s, want %s",
					upgraded["GATEWAY_POLICY_FILE"], byCurrent, byPrevious, want)
			}
		}
	})
}
