package lockapi

import (
	"net/http"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// Redis has its own version of the quota rule, in Lua. The middleware package tests the Go version.
func TestQuota_IsHardLimitInRedisWithoutReserve(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, harness.Settings{
		"GATEWAY_STORE":       harness.StartRedis(t).URL(),
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", "default: {locks_per_minute: 1, holder_reserve: 0}"),
	})
	holder, token := g.Client(t, uuid.New()), uuid.New()

	previous := holder.Acquire("key", token, 600).Want(http.StatusCreated, "")
	got := holder.Renew("key", token, 600)
	for got.Quota().Reset != previous.Quota().Reset { // a new minute began between the two requests
		previous, got = got, holder.Renew("key", token, 600)
	}
	got.Want(http.StatusTooManyRequests, "lock_rate_limited")
}
