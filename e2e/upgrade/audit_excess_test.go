package upgrade

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// A project's errors and refusals beyond 300 a minute are stored apart from the others.
func TestAudit_BothReleasesFindExcessErrors(t *testing.T) {
	t.Parallel()
	eachStore(t, func(t *testing.T, store string) {
		previous, current := startBoth(t, "", harness.Settings{
			"GATEWAY_STORE": store, "GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusInternalServerError, "broken"),
		})
		client := current.Client(t, uuid.New())

		testkit.AvoidEndOf(time.Minute, 15*time.Second)
		for range 300 {
			client.Do(harness.Get("/orders"))
		}
		excess := map[string]harness.Response{
			"500": client.Do(harness.Get("/orders")),
			"400": client.Do(harness.Get("/locks/not%20a%20name")),
		}

		for status, response := range excess {
			id := response.Header.Get("X-Volcano-Request-Id")
			for _, g := range []*harness.Gateway{previous, current} {
				for _, search := range [][]string{{id}, {"--status", status, "--limit", "1"}} {
					testkit.Eventually(t, g.Program+" audit "+strings.Join(search, " ")+" finds "+response.String(), func() bool {
						args := append([]string{"audit", "--json", "--admin", g.AdminURL}, search...)
						printed, _ := harness.CommandOf(t, g.Program, nil, args...).Output() // fails until the event is written
						return strings.Contains(string(printed), `"request_id":"`+id)
					})
				}
			}
		}
	})
}
