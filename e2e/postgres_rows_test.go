package e2e

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestPostgres_StatusReportsProjectWithLockedRow(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	db, project := pgtest.Start(t), uuid.New()
	g := harness.Start(t, harness.Settings{"GATEWAY_STORE": db.URL(), "GATEWAY_STORE_TIMEOUT": "5s"})
	blocked, other := g.Client(t, project), g.Client(t, uuid.New())
	blocked.Read("report").Free()
	lockRow := fmt.Sprintf("BEGIN; SELECT FROM gateway_locks.projects WHERE id = '%s' FOR UPDATE", project)
	if _, err := db.Connect(t).Exec(t.Context(), lockRow); err != nil {
		t.Fatal(err)
	}

	var notices string
	testkit.Eventually(t, "status reports the locked row", func() bool {
		blocked.Read("report").Want(http.StatusServiceUnavailable, "lock_service_unavailable")
		other.Read("report").Free()
		_, notices = g.AdminGet("/notices")
		return strings.Contains(notices, "project_row_locked")
	})

	if !strings.Contains(notices, project.String()) || strings.Contains(notices, "store_unavailable") {
		t.Errorf("got notices %s, want them to name project %s and report no outage", notices, project)
	}
	if log := g.Stderr.String(); !strings.Contains(log, "another session has locked one of this project's rows") {
		t.Errorf("the service log doesn't name the cause:\n%s", log)
	}
}
