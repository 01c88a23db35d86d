package upgrade

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestAudit_SharesUnmatchedPathsWithThePreviousRelease(t *testing.T) {
	t.Parallel()
	for kind, store := range map[string]func(*testing.T) string{
		"redis":    func(t *testing.T) string { return harness.StartRedis(t).URL() },
		"postgres": func(t *testing.T) string { return pgtest.Start(t).URL() },
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			previous := harness.StartPrevious(t, harness.Settings{"GATEWAY_STORE": store(t)})
			current := harness.Start(t, previous.Settings)

			t.Run("previous writes", func(t *testing.T) { checkUnmatchedPathEvent(t, previous, current) })
			t.Run("current writes", func(t *testing.T) { checkUnmatchedPathEvent(t, current, previous) })
		})
	}
}

// checkUnmatchedPathEvent sends the writer gateway a request whose path contains a lock token and matches no endpoint.
// The reader gateway must find the event and explain the refusal without revealing the token.
func checkUnmatchedPathEvent(t *testing.T, writer, reader *harness.Gateway) {
	const masked = "/locks/report/lease/[uuid]"
	project, token := uuid.New(), uuid.NewString()

	refused := writer.Client(t, project).Do(harness.Get("/locks/report/lease/"+token)).Want(http.StatusNotFound, "not_found")
	id := refused.Header.Get(harness.RequestIDHeader)

	reader.UntilAdmin(t, "/audit?request_id="+id, `"operation":"none"`)
	reader.UntilAdmin(t, "/audit?project="+project.String(), `"method":"GET","path":"`+masked+`"`)

	out, err := harness.CommandOf(t, reader.Program, harness.Settings{}, "audit", id, "--admin", reader.AdminURL).CombinedOutput()
	got, want := string(out), []string{masked, "no such lock endpoint"}
	if err != nil || !fixture.ContainsAll(got, want) || strings.Contains(got, token) {
		t.Errorf("gateway audit %s: got %q, %v; want %q and no lock token", id, got, err, want)
	}
}
