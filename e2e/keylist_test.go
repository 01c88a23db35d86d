package e2e

import (
	"fmt"
	"maps"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// TestKeyList_SurvivesARestartAndACopy also follows the manual's steps for replacing the secret.
func TestKeyList_SurvivesARestartAndACopy(t *testing.T) {
	t.Parallel()
	harness.EachStore(t, func(t *testing.T, g *harness.Gateway) {
		project := uuid.New()
		old, leaked := fixture.KeyOf(t, g, project, "old"), fixture.KeyOf(t, g, project, "leaked")
		g.ClientWith(t, leaked).Read("job").Free()
		first := fixture.KeyRows(t, g)["leaked"]
		g.Stop()

		s := maps.Clone(g.Settings)
		secret := harness.NewSecret()
		s["GATEWAY_JWT_SECRET_FILE"] = harness.WriteFile(t, "secrets", secret+"\n"+s["GATEWAY_JWT_SECRET"]+"\n")
		s["GATEWAY_JWT_SECRET"] = ""
		s["GATEWAY_POLICY_FILE"] = harness.WriteFile(t, "policy.yaml", fmt.Sprintf("projects: {%s: {name: shop, revoked_keys: [leaked, typo]}}", project))
		g = harness.Start(t, s)
		g.ClientWith(t, old).Read("job").Free()
		g.ClientWith(t, leaked).Read("job").Want(http.StatusUnauthorized, "unauthorized")
		g.ClientWith(t, createKey(t, s, "--project", "shop", "--id", "new", "--permissions", "locks.manage")).Read("job").Free()
		g.Stop()

		moved := harness.BoltURL(t)
		if r := harness.Call(t, nil, "", "store", "copy", s["GATEWAY_STORE"], moved); r.Code != 0 {
			t.Fatalf("store copy: got %+v, want exit code 0", r)
		}
		if rows := fixture.KeyRows(t, harness.Start(t, harness.Settings{"GATEWAY_STORE": moved})); len(rows) != 3 {
			t.Errorf("the copied store has keys %v, want 3", rows)
		}

		g.Run()
		rows := fixture.KeyRows(t, g)
		rows["leaked"].WantFields(t, harness.Record{"revoked": true, "still_tried": true, "first_used": first["first_used"]})
		rows["old"].WantFields(t, harness.Record{"revoked": false, "old_secret": true, "project_name": "shop"})
		rows["new"].WantFields(t, harness.Record{"old_secret": false, "role": "service_role"})

		table := fixture.KeyList(t, g, "--project", "shop")
		for _, want := range []string{"shop new service_role locks.manage never 20", "revoked, but never used", "only keys used since 20"} {
			if !strings.Contains(table, want) || strings.Contains(table, "warning") {
				t.Errorf("key list: want %q and no warning, got: %s", want, table)
			}
		}
		if unused := fixture.KeyList(t, g, "--unused", "30d", "--json"); !strings.HasPrefix(unused, "[] ") {
			t.Errorf("key list --unused 30d: got %s, want no keys", unused)
		}
		g.WantAdmin("/projects/"+project.String(), http.StatusOK, "revoked, still tried")
	})
}

func TestKeyList_ShowsExpiredAndExpiringKeys(t *testing.T) {
	t.Parallel()
	g, project := harness.Start(t, nil), uuid.New()
	readWith := func(id string, lifetime time.Duration) harness.Response {
		grant := auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: id, IssuedAt: time.Now().Add(-2 * time.Hour)}
		grant.ExpiresAt = time.Now().Add(lifetime)
		return g.ClientWith(t, g.Mint(t, grant)).Read("job")
	}

	readWith("next-week", 7*24*time.Hour).Free()
	refusal := readWith("too-old", -time.Hour).Want(http.StatusUnauthorized, "unauthorized")
	g.AuditLines(t, refusal.Header.Get(harness.RequestIDHeader), 1)[0].WantFields(t, harness.Record{
		"project_id": project.String(),
		"key_id":     "too-old",
	})

	if table := fixture.KeyList(t, g); !strings.Contains(table, "expired, still tried") {
		t.Errorf("key list lacks the attempt with the expired key: %s", table)
	}
	if table := fixture.KeyList(t, g, "--expiring", "30d"); !strings.Contains(table, "next-week") || strings.Contains(table, "too-old") {
		t.Errorf("key list --expiring 30d should have only next-week: %s", table)
	}
}

func TestTables_ShowProjectNameInsteadOfID(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	g := harness.Start(t, harness.Settings{
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", fmt.Sprintf("projects: {%s: {name: shop}}", project)),
	})
	g.Client(t, project).Do(harness.Acquire("job", uuid.New(), 60).With(fixture.JobHeader, "start; overdue=3600")).Want(http.StatusCreated, "")

	for _, command := range []string{"jobs", "audit"} {
		r := harness.Call(t, nil, "", command, "--project", "shop", "--admin", g.AdminURL)
		if !strings.Contains(r.Stdout, " shop") || strings.Contains(r.Stdout, project.String()) {
			t.Errorf("gateway %s: got %+v, want the project's name instead of its ID", command, r)
		}
	}
}
