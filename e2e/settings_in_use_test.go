package e2e

import (
	"maps"
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestServe_RecordsItsRegistryOnlyOnceItListens(t *testing.T) {
	t.Parallel()
	without := harness.Settings{"GATEWAY_STORE": pgtest.Start(t).URL()}
	with := harness.Settings{"GATEWAY_STORE": without["GATEWAY_STORE"], "GATEWAY_REGISTRY": without["GATEWAY_STORE"]}
	running := harness.Start(t, without)

	failing := maps.Clone(harness.New(t, with).Settings)
	failing["GATEWAY_ADDR"] = strings.TrimPrefix(running.URL, "http://")
	harness.Call(t, failing, "", "serve").WantError(t, "GATEWAY_ADDR")
	harness.Start(t, without).Client(t, uuid.New()).Acquire("job", uuid.New(), 60).Granted(http.StatusCreated)

	harness.Start(t, with).UntilAdmin(t, "/readyz", "")
	harness.Start(t, without).UntilAdmin(t, "/notices", "setting_missing")
}
