package manual

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// registry follows a project from its creation to its removal.
func (a *apiCheck) registry(t *testing.T) {
	_, manager := fixture.StartShopGateway(t, nil)
	id := uuid.NewString()
	calls := fixture.RegistryCalls(id, "")
	a.send(manager, "createProject", calls["createProject"], 201)
	issued := manager.Do(calls["issueKey"])
	a.checkResponse("issueKey", issued, 201)

	adoption := calls["issueKey"]
	adoption.Body = `{"sha256":"` + strings.Repeat("1a", 32) + `"}`
	a.send(manager, "issueKey", adoption, 201)
	a.send(manager, "issueKey", adoption, 200)

	signed := fixture.RegistryCalls(id, "signed-1?signed=true")["revokeKey"]
	a.send(manager, "revokeKey", signed, 200)

	calls = fixture.RegistryCalls(id, regexp.MustCompile(`key_[0-9a-f]{16}`).FindString(issued.Body))
	manager.Do(calls["expireKey"]).Want(http.StatusOK, "")
	later := calls["expireKey"]
	later.Body = `{"expires_at":"2100-01-01T00:00:00Z"}`
	unchanged := manager.Do(later)
	a.checkResponse("expireKey", unchanged, 200)
	if !strings.Contains(unchanged.Body, `"warnings"`) {
		t.Errorf("postponing a key's expiry: got %s, want warnings", unchanged.Body)
	}

	for _, name := range []string{
		"checkProject", "createProject", "getBill", "changeProject", "getProject", "getQuota", "getUsage", "findRequests", "listProjects",
		"expireKey", "revokeKey", "listKeys", "removeProject", "listChanges", "acceptLosses",
	} {
		a.send(manager, name, calls[name], 200)
	}
	for _, name := range []string{"changeProject", "getProject", "getQuota", "issueKey", "expireKey", "revokeKey", "listKeys"} {
		a.send(manager, name, calls[name], 404)
	}
	for _, name := range []string{"removeProject", "restoreProject"} {
		a.send(manager, name, fixture.RegistryCalls(uuid.NewString(), "")[name], 404)
	}
	a.send(manager, "getUsage", harness.Get("/registry/projects/"+id+"/usage?key=key_0123456789abcdef"), 404)
	a.send(manager, "createProject", calls["createProject"], 409)
	a.send(manager, "restoreProject", calls["restoreProject"], 200)
}

func (a *apiCheck) registryErrors(t *testing.T) {
	database := pgtest.Start(t)
	g, manager := fixture.StartShopGateway(t, harness.Settings{"GATEWAY_REGISTRY": database.URL(), "GATEWAY_AUDIT_HISTORY": database.URL()})
	calls := fixture.RegistryCalls(g.Settings["GATEWAY_REGISTRY_MANAGERS"], "key_0123456789abcdef")

	timeouts := harness.Together(t)
	defer timeouts.Wait()
	for name, r := range calls {
		head := r.Method + " " + r.Path + " HTTP/1.1\r\nHost: gateway\r\n"
		timeouts.Run(name, func(t *testing.T) { a.sendText(t, g, name, head, 408) })
		a.sendText(t, g, name, head+strings.Repeat("x", 16<<10-len(head)), 431)

		a.send(manager, name, r.With(harness.RequestIDHeader, "malformed"), 400)
		a.send(g.ClientWith(t, ""), name, r, 401)
		a.send(g.Client(t, uuid.New()), name, r, 403)
		a.send(manager, name, harness.Request{Method: http.MethodOptions, Path: r.Path}, 405)
		isForAnyProject := name == "getQuota" || name == "getUsage" || name == "findRequests"
		if strings.HasPrefix(r.Path, "/registry/projects/") && !isForAnyProject { // these calls target the manager's own project
			a.send(manager, name, r, 409)
		}
		if r.Body != "" {
			r.Body = strings.Repeat(" ", 4097)
			a.send(manager, name, r, 413)
		}
	}

	// Insert two lookalike names directly, because only a 0.6.0 gateway would register them.
	database.Exec(t, `INSERT INTO gateway_registry.changes
		SELECT n, gen_random_uuid(), now(), '', '', gen_random_uuid(), '', json_build_object('name', 'a' || repeat(' ', n) || 'b')
		FROM generate_series(1, 2) AS n`)
	a.send(manager, "listProjects", harness.Get("/registry/projects?name=a+++b"), 409)

	database.Kill()
	for name, r := range fixture.RegistryCalls(uuid.NewString(), "key_0123456789abcdef") {
		a.send(manager, name, r, 503)
	}
}
