package e2e

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestConsole_VerdictFollowsRequestsThatAreNotAudited(t *testing.T) {
	t.Parallel()
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/broken" {
			w.WriteHeader(http.StatusBadGateway)
		}
	}))
	t.Cleanup(api.Close)

	for _, audited := range []string{"errors", "off"} {
		t.Run(audited, func(t *testing.T) {
			t.Parallel()
			g := harness.Start(t, harness.Settings{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_AUDIT_FORWARDED": audited})
			c := g.Client(t, uuid.New())
			untilVerdict := func(want, unwanted string) {
				t.Helper()
				testkit.Eventually(t, "the overview says "+want, func() bool {
					_, page := g.AdminGet("/")
					return strings.Contains(page, want) && !strings.Contains(page, unwanted)
				})
			}

			for range 3 {
				c.Do(harness.Get("/broken"))
			}
			untilVerdict("Requests may be failing.</b> A request to GATEWAY_UPSTREAM failed at", "All is well")

			c.Do(harness.Get("/working"))
			untilVerdict("All is well", "Requests may be failing")
		})
	}
}
