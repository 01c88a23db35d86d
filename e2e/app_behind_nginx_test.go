package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

func TestApp_CountsEachRequestOnceIfNginxChangesItsURL(t *testing.T) {
	t.Parallel()
	settings := harness.Settings{
		"GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_STORE_TIMEOUT": "20s", "GATEWAY_JWT_SECRET": harness.NewSecret(),
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", "routes: {/: {auth: required, cost: 5}}"),
	}
	app := fixture.StartApp(t, fixture.BuildApp(t, harness.RepoPath(".")), settings)
	nginx := fixture.StartNginx(t, fmt.Sprintf("location / { proxy_pass %[1]s/; } location /v1/ { proxy_pass %[1]s/; }", app.URL), "")
	settings["GATEWAY_UPSTREAM"] = "http://" + nginx.Address
	g, project := harness.Start(t, settings), uuid.New()

	for sent, want := range map[string]string{"/users/ada%40example.com": "/users/ada@example.com", "/v1/users?page=2": "/users?page=2"} {
		if got := g.Client(t, project).Do(harness.Get(sent)); got.Status != http.StatusOK || got.Body != want {
			t.Errorf("GET %s: got %v, want 200 and the URL %s", sent, got, want)
		}
	}
	app.Stop()

	fixture.WantCredits(t, g, project, 10)
	fixture.WantBilled(t, g, "2 requests, 0 failed")

	traffic := harness.Call(t, nil, "", "traffic", "--admin", g.AdminURL, "--by", "route", "--json")
	var row struct{ Requests int }
	if err := json.Unmarshal([]byte(traffic.Stdout), &row); err != nil || row.Requests != 2 {
		t.Errorf("gateway traffic: got %+v, want one route with 2 requests", traffic)
	}
}
