package e2e

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestStoreCopy_HoldersKeepTheirLeases(t *testing.T) {
	t.Parallel()
	project, owner, from := uuid.New(), uuid.New(), harness.BoltURL(t)
	g := harness.Start(t, harness.Settings{"GATEWAY_STORE": from})
	held := g.Client(t, project).Acquire("job", owner, 600).Granted(http.StatusCreated)
	token := held.Token
	harness.Call(t, nil, "", "store", "copy", from, harness.BoltURL(t)).WantError(t, "FROM", "in use by another process")
	for _, to := range []string{harness.StartRedis(t).URL(), pgtest.Start(t).NewDatabase(t).URL(), harness.BoltURL(t)} {
		g.Stop()
		r := harness.Call(t, harness.Settings{"NEW_STORE": to}, "", "store", "copy", from, "env:NEW_STORE")
		if r.Code != 0 || !strings.Contains(r.Stdout, "(leases: 1, projects: 1)") {
			t.Fatalf("store copy to %s: got %+v, want exit code 0 with one lease and one project copied", to, r)
		}
		g, from = harness.Start(t, harness.Settings{"GATEWAY_STORE": to}), to
		c := g.Client(t, project)
		c.Read("job").Shows(held)
		c.Acquire("job", uuid.New(), 600).Want(http.StatusConflict, "lock_held")
		if held = c.Renew("job", owner, 600).Granted(http.StatusOK); held.Token != token {
			t.Fatalf("renewal after the copy to %s: got fencing token %d, want %d", to, held.Token, token)
		}
	}
}
