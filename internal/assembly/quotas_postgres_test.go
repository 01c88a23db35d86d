package assembly_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestSmallRequestQuota_IsExactOnPostgres(t *testing.T) {
	t.Parallel()
	testkit.AvoidEndOf(24*time.Hour, time.Minute)
	project := uuid.New()
	environ := map[string]string{
		"GATEWAY_STORE":       pgtest.Start(t).URL(),
		"GATEWAY_POLICY_FILE": writePolicy(t, "default: {requests_per_day: 20, requests_per_month: 1000}"),
	}
	apps := []regionalApp{startApp(t, project, environ), startApp(t, project, environ)}

	// A stale fence is refused after the request was counted. It isn't billed, so it must not spend the quota.
	for i := range 4 {
		apps[i%2].send(http.StatusPreconditionFailed, "GET /", "", "x-volcano-fence", "a=1")
	}

	for i := range 20 {
		response, _ := apps[i%2].send(http.StatusTeapot, "GET /", "")
		if got, want := response.Header.Get("X-RateLimit-Remaining"), fmt.Sprint(19-i); got != want {
			t.Errorf("request %d: X-RateLimit-Remaining is %s, want %s", i+1, got, want)
		}
	}
	for _, app := range apps {
		app.send(http.StatusTooManyRequests, "GET /", "")
	}
}
