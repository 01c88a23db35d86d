package e2e

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestAudit_FindsIDsBesideThePreviousRelease(t *testing.T) {
	t.Parallel()
	shared := settings{"GATEWAY_STORE": startRedis(t).URL(), "GATEWAY_UPSTREAM": startFailingAPI(t).URL, "GATEWAY_TRUSTED_PROXIES": "127.0.0.1"}
	current := start(t, shared)
	previous := startPrevious(t, shared)

	id := uuid.NewString()
	previous.client(t, uuid.New()).do(get("/victim").with("X-Request-Id", id))
	current.client(t, uuid.New()).do(get("/copycat").with(requestIDHeader, id))
	for name, g := range map[string]*gateway{"this release": current, "the previous one": previous} {
		testkit.Eventually(t, name+" finds the requests of both projects", func() bool {
			found := call(t, nil, "", "audit", id, "--admin", g.admin).stdout
			return strings.Contains(found, "/victim") && strings.Contains(found, "/copycat")
		})
	}

	current.wantAdmin("/audit?id="+strings.ReplaceAll(id, "-", ""), http.StatusOK, "/victim")
}
