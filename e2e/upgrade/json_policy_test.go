package upgrade

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// TestPreviousRelease_SharesGeneratedJSONPolicy covers what 0.24.0 added: a JSON policy can have a line over 64 KiB
// and an escaped emoji. A release that rejected such a file would miss its revocations.
func TestPreviousRelease_SharesGeneratedJSONPolicy(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	padding := strings.Repeat("1,", 40_000) + "1"
	policy := fmt.Sprintf(`{"x-padding":[%s],"projects":{"%s":{"name":"Pizza \ud83c\udf55","revoked_keys":["leaked"]}}}`, padding, project)

	shared := harness.Settings{
		"GATEWAY_JWT_SECRET":  harness.NewSecret(),
		"GATEWAY_STORE":       harness.StartRedis(t).URL(),
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.json", policy),
	}
	wantKeyStatusesInBothReleases(t, shared, project, map[string]int{"worker": http.StatusOK, "leaked": http.StatusUnauthorized})
}

// TestPreviousRelease_SharesRevocationsNextToComments covers what 0.25.0 added: a comment in revoked_keys doesn't hide
// the ids next to it.
func TestPreviousRelease_SharesRevocationsNextToComments(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	policy := fmt.Sprintf(`{"projects": {"%s": {"revoked_keys": [
		// found in a public repository
		"leaked",
		"retired" /* replaced by worker */
	]}}}`, project)

	shared := harness.Settings{
		"GATEWAY_JWT_SECRET":  harness.NewSecret(),
		"GATEWAY_STORE":       harness.StartRedis(t).URL(),
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.json", policy),
	}
	statuses := map[string]int{"worker": http.StatusOK, "leaked": http.StatusUnauthorized, "retired": http.StatusUnauthorized}
	wantKeyStatusesInBothReleases(t, shared, project, statuses)
}

// wantKeyStatusesInBothReleases starts each release and checks the status that each of the project's key ids gets.
func wantKeyStatusesInBothReleases(t *testing.T, shared harness.Settings, project uuid.UUID, statuses map[string]int) {
	t.Helper()
	for _, g := range []*harness.Gateway{harness.StartPrevious(t, shared), harness.Start(t, shared)} {
		for keyID, want := range statuses {
			if got := g.ClientWith(t, fixture.KeyOf(t, g, project, keyID)).Read("report"); got.Status != want {
				t.Errorf("using the key %q with %s: got %v, want status %d", keyID, g.Program, got, want)
			}
		}
	}
}
