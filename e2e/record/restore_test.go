package record

import (
	"net/http"
	"strings"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// interruptedStore returns the URL of a store that went into service after an interrupted copy. Any copy of it gets
// the used_anyway mark. The store holds no usage, because the checks expect only the scenario's usage.
func interruptedStore(t *testing.T, program string) string {
	api := startAPI(t)
	serve := func(url string) *harness.Gateway {
		g := harness.New(t, harness.Settings{"GATEWAY_STORE": url, "GATEWAY_UPSTREAM": api, "GATEWAY_PROXY_AUTH": "required"})
		g.Program = program
		g.Run()
		g.UntilAdmin(t, "/readyz", "")
		g.UntilAdmin(t, "/usage", "")
		return g
	}

	original := harness.BoltURL(t)
	g := serve(original)
	if got := g.Client(t, billing).Do(harness.Get("/page")); got.Status != http.StatusOK {
		t.Fatalf("%v, want status 200", got)
	}
	g.Stop()

	server := pgtest.Start(t)
	serve(server.URL()).Stop() // creates the tables
	server.Exec(t, "ALTER TABLE gateway_audit.usage ADD CONSTRAINT refuses_writes CHECK (false)")
	if out, err := copyStore(t, program, nil, original, server.URL()); err == nil || !strings.Contains(out, "refuses_writes") {
		t.Fatalf("copying to a store that refuses usage: got error %v and output %q, want a failure", err, out)
	}
	server.Exec(t, "ALTER TABLE gateway_audit.usage DROP CONSTRAINT refuses_writes")

	serve(server.URL()).Stop()
	return server.URL()
}

// fill copies the source into s. The copy fails unless the release detects that the source went into service.
func (s store) fill(t *testing.T, program, source string) {
	target := s.url
	var settings harness.Settings
	if s.hasFutureClock { // leases can't be copied between stores whose clocks differ, so copy only the usage here
		target = harness.BoltURL(t)
		settings = harness.Settings{"GATEWAY_STORE": target, "GATEWAY_AUDIT_HISTORY": s.url}
	}

	if out, err := copyStore(t, program, settings, source, target); err != nil {
		t.Fatalf("filling the store: %v\n%s", err, out)
	}
}

func copyStore(t *testing.T, program string, settings harness.Settings, from, to string) (output string, err error) {
	out, err := harness.CommandOf(t, program, settings, "store", "copy", from, to).CombinedOutput()
	return string(out), err
}
