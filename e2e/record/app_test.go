package record

import (
	"maps"
	"net/http"
	"path/filepath"
	"strings"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// callApp covers an app's event that duplicates the gateway's. The API passes the request on to an app on the same
// store. It returns the app's audit log.
func (r *recording) callApp(program string) string {
	log := filepath.Join(r.t.TempDir(), "audit.jsonl")
	settings := maps.Clone(r.g.Settings)
	settings["GATEWAY_POLICY_FILE"] = filepath.Join(r.dir, "policy.yaml")
	settings["GATEWAY_AUDIT_LOG"] = log
	settings["GATEWAY_REGISTRY"] = "off" // the gateway may have it open as a local file
	delete(settings, "GATEWAY_REGISTRY_MANAGERS")
	delete(settings, "GATEWAY_UPSTREAM")

	app, c := fixture.StartApp(r.t, program, settings), r.worker(assistant)
	r.send(c, harness.Get("/app").With(callbackHeader, app.URL).With(callbackKeyHeader, c.Credential), http.StatusOK)
	app.Stop()

	events := harness.ReadFile(r.t, log)
	if !strings.Contains(events, `"duplicate":true`) {
		r.t.Fatalf("the app's audit log: got %q, want an event that is marked as a duplicate", events)
	}
	return events
}
