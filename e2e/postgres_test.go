package e2e

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestPostgres_ServesTwoGateways(t *testing.T) {
	t.Parallel()
	db, project, owner := pgtest.Start(t), uuid.New(), uuid.New()
	shared := harness.Settings{
		"GATEWAY_JWT_SECRET": harness.NewSecret(),
		"GATEWAY_STORE":      db.URL(),
		"GATEWAY_UPSTREAM":   fixture.StartStaticAPI(t, http.StatusOK, "a page"),
	}
	first, second := harness.Start(t, shared), harness.Start(t, shared)
	first.AddSecret(pgtest.Password)
	holder, other := first.Client(t, project), second.Client(t, project)

	held := holder.Acquire("report", owner, 600).Granted(http.StatusCreated)
	fenced := harness.Get("/page").With("X-Volcano-Fence", fmt.Sprint("report=", held.Token))
	if r := other.Do(fenced); r.Status != http.StatusOK {
		t.Errorf("fenced request while the lock is held: got %v, want 200", r)
	}
	second.WantAdmin("/projects/"+project.String(), http.StatusOK, "report")

	waited := make(chan harness.Response, 1)
	go func() {
		r, _ := other.Send(harness.Acquire("report", uuid.New(), 600).With("Prefer", "wait=55")) // on error, the status is 0
		waited <- r
	}()
	db.Until(t, "SELECT FROM gateway_locks.leases WHERE awaited")
	holder.Release("report", owner).Want(http.StatusNoContent, "")
	(<-waited).Granted(http.StatusCreated)
	if r := holder.Do(fenced); r.Status != http.StatusPreconditionFailed {
		t.Errorf("fenced request after the release: got %v, want 412", r)
	}

	harness.Call(t, first.Settings, "", "locks", "free-all", "--project", project.String())
	holder.Read("report").Free()

	names := func(text string) []string {
		return slices.Compact(slices.Sorted(slices.Values(regexp.MustCompile(`gateway_postgres_\w+`).FindAllString(text, -1))))
	}
	if _, metrics := first.AdminGet("/metrics"); !slices.Equal(names(metrics), names(harness.ReadFile(t, "../docs/reference/metrics.md"))) {
		t.Errorf("docs/reference/metrics.md doesn't list exactly %v", names(metrics))
	}
}

func TestPostgres_CheckReportsAMissingStandby(t *testing.T) {
	t.Parallel()
	given := harness.New(t, harness.Settings{"GATEWAY_STORE": pgtest.Start(t).URL()}).Settings
	r := harness.Call(t, given, "", "check")
	if r.Code != 0 || !strings.Contains(r.Stdout, "may not survive a failover") || strings.Contains(r.Stdout, pgtest.Password) || r.Stderr != "" {
		t.Errorf("gateway check: got %+v, want exit code 0, a failover warning, no password and nothing on stderr", r)
	}
	given["GATEWAY_POSTGRES_REQUIRE_STANDBY"] = "true"
	harness.Call(t, given, "", "check").WantError(t, "GATEWAY_STORE", "synchronous_standby_names")
}

func TestPostgres_RefusesAcquiresAlongsideAnAsynchronousStandby(t *testing.T) {
	t.Parallel()
	const optOut = "GATEWAY_POSTGRES_REQUIRE_STANDBY=false"
	db, project, owner := pgtest.Start(t), uuid.New(), uuid.New()
	db.StartStandby(t)
	db.WaitForStandby(t, false)
	optedOut := harness.Start(t, harness.Settings{"GATEWAY_STORE": db.URL(), "GATEWAY_POSTGRES_REQUIRE_STANDBY": "false"})
	optedOut.Client(t, project).Acquire("job", owner, 600).Granted(http.StatusCreated)

	g := harness.Start(t, harness.Settings{"GATEWAY_STORE": db.URL()})
	c := g.Client(t, project)
	if got := c.Acquire("other", owner, 600); got.Status != http.StatusServiceUnavailable || !strings.Contains(fmt.Sprint(got), optOut) {
		t.Errorf("acquire at the defaults: got %v, want 503 with %s", got, optOut)
	}
	c.Renew("job", owner, 600).Granted(http.StatusOK)
	g.UntilAdmin(t, "/readyz", "")
	g.UntilAdmin(t, "/status", "standby is asynchronous")
	harness.Call(t, g.Settings, "", "check").WantError(t, optOut)

	db.WaitForStandby(t, true)
	c.Acquire("other", owner, 600).Granted(http.StatusCreated)
}

// causePostgresProblems turns off synchronous replication and locks the row that the gateway's health probe uses.
func causePostgresProblems(t *testing.T, p *prometheus) {
	db := pgtest.Start(t)
	db.StartStandby(t)
	g := harness.Start(t, harness.Settings{"GATEWAY_STORE": db.URL(), "GATEWAY_AUDIT_HISTORY": "memory"})
	p.scrape(g)
	db.WaitForStandby(t, false)
	if _, err := db.Connect(t).Exec(t.Context(), "BEGIN; SELECT FROM gateway_locks.projects FOR UPDATE"); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "a probe has hit the locked row", func() bool {
		g.AdminGet("/readyz")
		_, text := g.AdminGet("/metrics")
		return !strings.Contains(text, "\ngateway_postgres_blocked_total 0") && strings.Contains(text, "\ngateway_postgres_synchronous 0")
	})
	p.scrape(g)
}

// causeTimelineSetback starts a gateway on a promoted standby, then kills that server so that the gateway falls back to the
// former primary.
func causeTimelineSetback(t *testing.T, p *prometheus) {
	former := pgtest.Start(t)
	harness.Call(t, harness.New(t, harness.Settings{"GATEWAY_STORE": former.URL()}).Settings, "", "check") // creates the tables on both
	promoted := former.StartStandby(t)
	promoted.Promote(t)
	former.WaitForStandby(t, false)
	g := harness.Start(t, harness.Settings{
		"GATEWAY_STORE":         former.URLAt(promoted.Addr, former.Addr) + "&connect_timeout=30",
		"GATEWAY_AUDIT_HISTORY": "memory",
	})
	g.Client(t, uuid.New()).Read("key").Free()
	p.scrape(g)
	promoted.Kill()
	testkit.Eventually(t, "the gateway is ready again and has counted the timeline setback", func() bool {
		status, _ := g.AdminGet("/readyz")
		_, text := g.AdminGet("/metrics")
		return status == http.StatusOK && strings.Contains(text, "\ngateway_postgres_timeline_setbacks_total 1") &&
			strings.Contains(text, "\ngateway_store_up 1")
	})
	p.scrape(g)
}
