package e2e

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// keyList returns the output of gateway key list, with single spaces.
func (g *gateway) keyList(t *testing.T, flags ...string) string {
	t.Helper()
	r := call(t, nil, "", append([]string{"key", "list", "--admin", g.admin}, flags...)...)
	if r.code != 0 {
		t.Fatalf("key list: %+v", r)
	}
	return strings.Join(strings.Fields(r.stdout+r.stderr), " ")
}

// keyRows returns the rows of /keys by their key id.
func (g *gateway) keyRows(t *testing.T) map[string]record {
	t.Helper()
	var rows []record
	if _, body := g.adminGet("/keys"); json.Unmarshal([]byte(body), &rows) != nil {
		t.Fatalf("/keys: %s", body)
	}

	byID := map[string]record{}
	for _, row := range rows {
		byID[row.text("key_id")] = row
	}
	return byID
}

func (g *gateway) keyOf(t *testing.T, project uuid.UUID, id string) string {
	t.Helper()
	return g.mint(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: id})
}

// TestKeyList_SurvivesARestartAndACopy also follows the manual's steps for replacing the secret.
func TestKeyList_SurvivesARestartAndACopy(t *testing.T) {
	t.Parallel()
	eachStore(t, func(t *testing.T, g *gateway) {
		project := uuid.New()
		old, leaked := g.keyOf(t, project, "old"), g.keyOf(t, project, "leaked")
		g.clientWith(t, leaked).read("job").free()
		first := g.keyRows(t)["leaked"]
		g.stop()

		s := maps.Clone(g.settings)
		secret := newSecret()
		s["GATEWAY_JWT_SECRET_FILE"] = writeFile(t, "secrets", secret+"\n"+s["GATEWAY_JWT_SECRET"]+"\n")
		s["GATEWAY_JWT_SECRET"] = ""
		s["GATEWAY_POLICY_FILE"] = writeFile(t, "policy.yaml", fmt.Sprintf("projects: {%s: {name: shop, revoked_keys: [leaked, typo]}}", project))
		g = start(t, s)
		g.clientWith(t, old).read("job").free()
		g.clientWith(t, leaked).read("job").want(http.StatusUnauthorized, "unauthorized")
		g.clientWith(t, createKey(t, s, "--project", "shop", "--id", "new", "--permissions", "locks.manage")).read("job").free()
		g.stop()

		moved := boltURL(t)
		if r := call(t, nil, "", "store", "copy", s["GATEWAY_STORE"], moved); r.code != 0 {
			t.Fatalf("store copy: %+v", r)
		}
		if rows := start(t, settings{"GATEWAY_STORE": moved}).keyRows(t); len(rows) != 3 {
			t.Errorf("the copy has %v", rows)
		}

		g.run()
		rows := g.keyRows(t)
		rows["leaked"].wantMembers(t, record{"revoked": true, "still_tried": true, "first_used": first["first_used"]})
		rows["old"].wantMembers(t, record{"revoked": false, "old_secret": true, "project_name": "shop"})
		rows["new"].wantMembers(t, record{"old_secret": false, "role": "service_role"})

		table := g.keyList(t, "--project", "shop")
		for _, want := range []string{"shop new service_role locks.manage never 20", "revoked, but never used", "only keys that were used since 20"} {
			if !strings.Contains(table, want) || strings.Contains(table, "warning") {
				t.Errorf("want %q and no warning: %s", want, table)
			}
		}
		if unused := g.keyList(t, "--unused", "30d", "--json"); !strings.HasPrefix(unused, "[] ") {
			t.Errorf("unused keys: %s", unused)
		}
		g.wantAdmin("/projects/"+project.String(), http.StatusOK, "revoked, still being sent")
	})
}

func TestKeyList_NamesKeysThatExpire(t *testing.T) {
	t.Parallel()
	g, project := start(t, nil), uuid.New()
	readWith := func(id string, lifetime time.Duration) response {
		grant := auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: id, IssuedAt: time.Now().Add(-2 * time.Hour)}
		grant.ExpiresAt = time.Now().Add(lifetime)
		return g.clientWith(t, g.mint(t, grant)).read("job")
	}

	readWith("next-week", 7*24*time.Hour).free()
	refusal := readWith("too-old", -time.Hour).want(http.StatusUnauthorized, "unauthorized")
	g.auditLines(t, refusal.header.Get(requestIDHeader), 1)[0].wantMembers(t, record{"project_id": project.String(), "key_id": "too-old"})

	if table := g.keyList(t); !strings.Contains(table, "expired, still being sent") {
		t.Errorf("key list lacks the attempt with the expired key: %s", table)
	}
	if table := g.keyList(t, "--expiring", "30d"); !strings.Contains(table, "next-week") || strings.Contains(table, "too-old") {
		t.Errorf("key list --expiring 30d should have only next-week: %s", table)
	}
}

func TestTables_ShowTheNameOfAProject(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	g := start(t, settings{"GATEWAY_POLICY_FILE": writeFile(t, "policy.yaml", fmt.Sprintf("projects: {%s: {name: shop}}", project))})
	g.client(t, project).do(acquire("job", uuid.New(), 60).with(jobHeader, "start; overdue=3600")).want(http.StatusCreated, "")

	for _, command := range []string{"jobs", "audit"} {
		r := call(t, nil, "", command, "--project", "shop", "--admin", g.admin)
		if !strings.Contains(r.stdout, " shop") || strings.Contains(r.stdout, project.String()) {
			t.Errorf("%s: %+v", command, r)
		}
	}
}

// eachKeyStore runs a test on a gateway with each store that gateways can share. rows counts the stored keys.
func eachKeyStore(t *testing.T, test func(t *testing.T, g *gateway, rows func() int64)) {
	t.Run("redis", func(t *testing.T) {
		server := startRedis(t)
		client := server.Client(t)
		test(t, start(t, settings{"GATEWAY_STORE": server.URL()}), func() int64 {
			return client.HLen(t.Context(), "{audit}{lists}:keys").Val()
		})
	})

	t.Run("postgres", func(t *testing.T) {
		database := pgtest.Start(t).NewDatabase(t)
		conn := database.Connect(t)
		test(t, start(t, settings{"GATEWAY_STORE": database.URL()}), func() (rows int64) {
			// The table may not exist yet.
			_ = conn.QueryRow(t.Context(), "SELECT count(*) FROM gateway_audit.lists WHERE list = 'keys'").Scan(&rows)
			return rows
		})
	})
}

func TestKeyList_BesideThePreviousRelease(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	eachKeyStore(t, func(t *testing.T, a *gateway, stored func() int64) {
		b, previous := start(t, a.settings), startPrevious(t, a.settings)
		project := uuid.New()
		for id, g := range map[string]*gateway{"at-a": a, "at-b": b, "at-previous": previous} {
			g.clientWith(t, g.keyOf(t, project, id)).read("job").free()
		}

		testkit.Eventually(t, "three keys are stored", func() bool { return stored() == 3 })
		a.kill()
		for _, g := range []*gateway{b, previous} {
			got := g.keyList(t)
			hasAll := strings.Contains(got, "at-a") && strings.Contains(got, "at-b") && strings.Contains(got, "at-previous")
			if !hasAll || strings.Contains(got, "warning") {
				t.Errorf("want the keys of all three gateways, and no warning: %s", got)
			}
		}
	})
}

func TestKeyList_WarnsOfAReleaseThatRecordsNoKeys(t *testing.T) {
	t.Parallel()
	server := startRedis(t)
	client := server.Client(t)
	row := fmt.Sprintf(`{"name":"old-1","version":"215a077","reported_at":%q}`, time.Now().Format(time.RFC3339))
	client.HSet(t.Context(), "{audit}{lists}:gateways", "all/old", row)

	g := start(t, settings{"GATEWAY_STORE": server.URL()})
	if got := g.keyList(t); !strings.Contains(got, "warning: Some gateways are too old") {
		t.Errorf("beside a gateway of 215a077, want a warning: %s", got)
	}

	client.HDel(t.Context(), "{audit}{lists}:gateways", "all/old")
	if got := g.keyList(t); strings.Contains(got, "warning") {
		t.Errorf("after that gateway has stopped, want no warning: %s", got)
	}
}

func TestScale_KeyListStaysBounded(t *testing.T) {
	testkit.Long(t)
	const limit = 10_000
	perGateway := sized(12_000, 50_000)

	eachKeyStore(t, func(t *testing.T, a *gateway, stored func() int64) {
		b := start(t, a.settings)
		before := a.usage()

		var sending sync.WaitGroup
		sending.Go(func() { a.useNewKeys(t, perGateway) })
		sending.Go(func() { b.useNewKeys(t, perGateway) })
		sending.Wait()

		testkit.Eventually(t, "the store is at the limit", func() bool { return stored() == limit })
		a.wantUsage(t, before)
		if listed := len(a.keyRows(t)); listed != limit {
			t.Errorf("%d keys are listed", listed)
		}

		a.stop()
		b.stop()
		if rows := stored(); rows != limit {
			t.Errorf("%d keys are stored", rows)
		}
	})
}

// useNewKeys sends one request with each of many keys, in ten new projects. They're anon keys, so the gateway needs
// no store to refuse them.
func (g *gateway) useNewKeys(t *testing.T, count int) {
	project := uuid.New()
	for i := range count {
		project[0] = byte(i % 10)
		key := g.mint(t, auth.Grant{Kind: auth.Anon, Project: project, KeyID: uuid.NewString()})

		request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, g.public+"/locks/job", nil) // the URL is valid
		request.Header.Set(authorization, "Bearer "+key)
		response, err := http.DefaultClient.Do(request)
		if err != nil || response.StatusCode != http.StatusForbidden {
			t.Errorf("%v, %v", response, err)
			return
		}
		_, _ = io.Copy(io.Discard, response.Body) // so that the connection is used again
		_ = response.Body.Close()
	}
}
