package upgrade

import (
	"net/http"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/testkit"
)

// A gateway and the app behind it can be upgraded and rolled back in any order.
func TestApp_BehindAGatewayOfTheOtherReleaseCountsEachRequestOnce(t *testing.T) {
	t.Parallel()
	const policy = "default: {requests_per_hour: 3}\nroutes: {/: {auth: required, cost: 5}}"
	pairs := []struct {
		name         string
		startGateway harness.Starter
		app          string
	}{
		{name: "gateway first", startGateway: harness.Start, app: fixture.BuildApp(t, harness.PreviousSource(t))},
		{name: "app first", startGateway: harness.StartPrevious, app: fixture.BuildApp(t, harness.RepoPath("."))},
	}

	eachStore(t, func(t *testing.T, store string) {
		for _, pair := range pairs {
			t.Run(pair.name, func(t *testing.T) {
				testkit.AvoidEndOf(time.Hour, time.Minute)
				settings := sharedSettings(t, policy, harness.Settings{"GATEWAY_STORE": store, "GATEWAY_STORE_TIMEOUT": "20s"})
				app := fixture.StartApp(t, pair.app, settings)
				settings["GATEWAY_UPSTREAM"] = app.URL
				g, project := pair.startGateway(t, settings), uuid.New()

				for i := range 3 {
					got := g.Client(t, project).Do(harness.Get("/users/ada%40example.com?page=2"))
					if got.Status != http.StatusOK || got.Header.Get(protocol.HeaderCounted) != "" {
						t.Errorf("request %d of the 3 allowed: got %v, want 200 without %s", i+1, got, protocol.HeaderCounted)
					}
				}
				app.Stop()

				fixture.WantCredits(t, g, project, 15)
				if got := fixture.UsageTotal(t, g, "--since", "1d", "--project", project.String()); got.Requests != 3 {
					t.Errorf("after 3 requests: got the usage %+v, want 3 requests", got)
				}
			})
		}
	})
}
