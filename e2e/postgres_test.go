package e2e

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestPostgres_ServesTwoGateways(t *testing.T) {
	t.Parallel()
	db, project, owner := pgtest.Start(t), uuid.New(), uuid.New()
	shared := settings{"GATEWAY_JWT_SECRET": newSecret(), "GATEWAY_STORE": db.URL(), "GATEWAY_UPSTREAM": publish(t, http.StatusOK, "a page")}
	first, second := start(t, shared), start(t, shared)
	first.traffic.addSecret(pgtest.Password)
	holder, other := first.client(t, project), second.client(t, project)

	held := holder.acquire("report", owner, 600).granted(http.StatusCreated)
	fenced := get("/page").with("X-Volcano-Fence", fmt.Sprint("report=", held.Token))
	if r := other.do(fenced); r.status != http.StatusOK {
		t.Errorf("a fenced request: %v", r)
	}
	second.wantAdmin("/projects/"+project.String(), http.StatusOK, "report")

	waited := make(chan response, 1)
	go func() {
		r, _ := other.send(acquire("report", uuid.New(), 600).with("Prefer", "wait=55")) // an error leaves no status
		waited <- r
	}()
	db.Until(t, "SELECT FROM gateway_locks.leases WHERE awaited")
	holder.release("report", owner).want(http.StatusNoContent, "")
	(<-waited).granted(http.StatusCreated)
	if r := holder.do(fenced); r.status != http.StatusPreconditionFailed {
		t.Errorf("a fenced request after the release: %v", r)
	}

	call(t, first.settings, "", "locks", "free-all", "--project", project.String())
	holder.read("report").free()

	names := func(text string) []string {
		return slices.Compact(slices.Sorted(slices.Values(regexp.MustCompile(`gateway_postgres_\w+`).FindAllString(text, -1))))
	}
	if _, metrics := first.adminGet("/metrics"); !slices.Equal(names(metrics), names(contents(t, "../docs/reference/metrics.md"))) {
		t.Errorf("docs/reference/metrics.md doesn't list exactly %v", names(metrics))
	}
}

func TestPostgres_CheckReportsAMissingStandby(t *testing.T) {
	t.Parallel()
	given := command(t, settings{"GATEWAY_STORE": pgtest.Start(t).URL()}).settings
	r := call(t, given, "", "check")
	if r.code != 0 || !strings.Contains(r.stdout, "may not survive a failover") || strings.Contains(r.stdout, pgtest.Password) || r.stderr != "" {
		t.Errorf("gateway check: %+v", r)
	}
	given["GATEWAY_POSTGRES_REQUIRE_STANDBY"] = "true"
	call(t, given, "", "check").wantError(t, "GATEWAY_STORE", "synchronous_standby_names")
}

// causePostgresProblems removes the standby from the configuration, and locks the row of the gateway's probe.
func causePostgresProblems(t *testing.T, p *prometheus) {
	db := pgtest.Start(t)
	db.StartStandby(t)
	g := start(t, settings{"GATEWAY_STORE": db.URL(), "GATEWAY_AUDIT_HISTORY": "memory"})
	p.scrape(g)
	db.WaitForStandby(t, false)
	if _, err := db.Connect(t).Exec(t.Context(), "BEGIN; SELECT FROM gateway_locks.projects FOR UPDATE"); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "a probe has met the locked row", func() bool {
		g.adminGet("/readyz")
		_, text := g.adminGet("/metrics")
		return !strings.Contains(text, "\ngateway_postgres_blocked_total 0") && strings.Contains(text, "\ngateway_postgres_synchronous 0")
	})
	p.scrape(g)
}

// causeTimelineSetback starts a gateway on a promoted standby, and then leaves it only the former primary.
func causeTimelineSetback(t *testing.T, p *prometheus) {
	former := pgtest.Start(t)
	call(t, command(t, settings{"GATEWAY_STORE": former.URL()}).settings, "", "check") // creates the tables on both
	promoted := former.StartStandby(t)
	promoted.Promote(t)
	former.WaitForStandby(t, false)
	g := start(t, settings{"GATEWAY_STORE": former.URLAt(promoted.Addr, former.Addr) + "&connect_timeout=30", "GATEWAY_AUDIT_HISTORY": "memory"})
	g.client(t, uuid.New()).read("key").free()
	p.scrape(g)
	promoted.Kill()
	testkit.Eventually(t, "the gateway is ready again, and has noticed", func() bool {
		status, _ := g.adminGet("/readyz")
		_, text := g.adminGet("/metrics")
		return status == http.StatusOK && strings.Contains(text, "\ngateway_postgres_timeline_setbacks_total 1") &&
			strings.Contains(text, "\ngateway_store_up 1")
	})
	p.scrape(g)
}
