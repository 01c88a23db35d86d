package e2e

import (
	"html"
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestProblems_AppearOnceOnEachAdminPage(t *testing.T) {
	t.Parallel()
	const problem = "store is unavailable, so lock requests get 503"
	history, lost := harness.StartRedis(t), harness.StartRedis(t)
	cut := harness.Start(t, harness.Settings{"GATEWAY_STORE": lost.URL(), "GATEWAY_AUDIT_HISTORY": history.URL()})
	other := harness.Start(t, harness.Settings{
		"GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_AUDIT_HISTORY": history.URL(), "GATEWAY_JWT_SECRET": cut.Settings["GATEWAY_JWT_SECRET"],
	})
	mentions := func(g *harness.Gateway, path string) int {
		_, body := g.AdminGet(path)
		if path == "/gateways" { // its warnings repeat the title
			return strings.Count(body, `"code":"store_unavailable"`)
		}
		if _, rest, isPage := strings.Cut(body, "</title>"); isPage { // the tab's title repeats a critical notice
			body = rest
		}
		return strings.Count(html.UnescapeString(body), problem)
	}

	lost.Kill()
	cut.Client(t, uuid.New()).Read("key").Want(http.StatusServiceUnavailable, "lock_service_unavailable")
	testkit.Eventually(t, "the other gateway reports the outage", func() bool { return mentions(other, "/gateways") > 0 })
	for _, place := range []struct {
		g    *harness.Gateway
		path string
	}{{cut, "/readyz"}, {cut, "/gateways"}, {cut, "/"}, {other, "/gateways"}, {other, "/"}, {other, "/status"}} {
		if count := mentions(place.g, place.path); count != 1 {
			t.Errorf("%s%s mentions the problem %d times, want once", place.g.AdminURL, place.path, count)
		}
	}

	lost.Restart(t)
	testkit.Eventually(t, "the problem has cleared", func() bool {
		_, page := other.AdminGet("/")
		return strings.Contains(page, "All is well") && mentions(cut, "/readyz") == 0
	})
}
