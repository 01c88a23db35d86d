package upgrade

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestAudit_FindsRequestIDsAcrossReleases(t *testing.T) {
	t.Parallel()
	shared := harness.Settings{
		"GATEWAY_STORE":           harness.StartRedis(t).URL(),
		"GATEWAY_UPSTREAM":        fixture.StartFailingAPI(t).URL,
		"GATEWAY_TRUSTED_PROXIES": "127.0.0.1",
	}
	current := harness.Start(t, shared)
	previous := harness.StartPrevious(t, shared)

	id := uuid.NewString()
	previous.Client(t, uuid.New()).Do(harness.Get("/victim").With("X-Request-Id", id))
	current.Client(t, uuid.New()).Do(harness.Get("/copycat").With(harness.RequestIDHeader, id))
	for name, g := range map[string]*harness.Gateway{"this release": current, "the previous one": previous} {
		testkit.Eventually(t, name+" finds the requests of both projects", func() bool {
			found := harness.Call(t, nil, "", "audit", id, "--admin", g.AdminURL).Stdout
			return strings.Contains(found, "/victim") && strings.Contains(found, "/copycat")
		})
	}

	current.WantAdmin("/audit?id="+strings.ReplaceAll(id, "-", ""), http.StatusOK, "/victim")
}
