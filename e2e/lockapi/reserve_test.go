package lockapi

import (
	"net/http"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// Redis has its own version of the quota rule, in Lua. The tests under middleware cover the Go version.
func TestQuota_InRedisAdmitsOnlyAJobsSuccess(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, harness.Settings{
		"GATEWAY_STORE":       harness.StartRedis(t).URL(),
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", "default: {locks_per_minute: 1}"),
	})
	holder, token := g.Client(t, uuid.New()), uuid.New()

	previous := holder.Acquire("key", token, 600).Want(http.StatusCreated, "")
	got := holder.Renew("key", token, 600)
	for got.Quota().Reset != previous.Quota().Reset { // a new minute began between the two requests
		previous, got = got, holder.Renew("key", token, 600)
	}
	got.Want(http.StatusTooManyRequests, "lock_rate_limited")

	success := harness.Release("key", token).With(fixture.JobHeader, "succeeded; period=60; started=2026-12-17T02:00:04Z")
	if got := holder.Do(success).Want(http.StatusNoContent, ""); got.Header.Get("X-Volcano-Job-Recorded") == "" {
		t.Errorf("reporting a success over the quota: got %v, want it to be recorded", got)
	}
}
