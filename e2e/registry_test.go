package e2e

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// fleetPolicy has quotas too large for any test to use up. Tests append entries under "projects".
const fleetPolicy = `
default: {locks_per_minute: 1000000}
plans:
  pro: {locks_per_minute: 2000000}
projects:
  7d0f3c1e-5b7a-4c58-9d3e-6a1b2c3d4e5f: {name: staff}
`

// staffProject is defined only in the policy file, not in the registry.
var staffProject = uuid.MustParse("7d0f3c1e-5b7a-4c58-9d3e-6a1b2c3d4e5f")

func startRegistryFleet(t *testing.T, given harness.Settings) *fixture.RegistryFleet {
	t.Helper()
	db := pgtest.Start(t)
	f, shared := fixture.NewEmptyFleet(t, harness.StartRedis(t).URL(), db.URL())
	f.DB = db
	f.Policy = harness.WriteFile(t, "policy.yaml", fleetPolicy)

	shared["GATEWAY_UPSTREAM"] = fixture.StartSilentAPI(t)
	shared["GATEWAY_POLICY_FILE"] = f.Policy
	maps.Copy(shared, given)

	for i := range f.Gateways {
		f.Gateways[i] = harness.Start(t, shared)
		f.Gateways[i].AddSecret(pgtest.Password)
		f.Gateways[i].UntilAdmin(t, "/readyz", "")
	}
	return f
}

func TestRegistry_IssuingAndRevokingKeyAffectsBothGateways(t *testing.T) {
	t.Parallel()
	f := startRegistryFleet(t, nil)

	// The second gateway would refuse most of these keys if it didn't wait for its next read of the registry.
	var acme fixture.Customer
	for i := range 5 {
		acme = f.SignUp(fmt.Sprint("acme-", i))
		f.Gateways[1].ClientWith(t, acme.Key).Acquire("report", uuid.New(), 600).Granted(http.StatusCreated)
	}

	var sockets []io.Reader
	var waiters []<-chan harness.Response
	for _, g := range f.Gateways {
		sockets = append(sockets, openWebSocket(t, g, acme.Key))
		waiters = append(waiters, startWaiting(t, g.ClientWith(t, acme.Key), "report"))
	}

	revoked := f.Change(http.MethodDelete, acme.KeyPath(), "")
	for i, g := range f.Gateways {
		if got, err := io.ReadAll(sockets[i]); err != nil || !strings.Contains(string(got), "revoked") {
			t.Errorf("the WebSocket at gateway %d ends with %q, %v; want a close frame that says revoked", i, got, err)
		}
		waited := (<-waiters[i]).Want(http.StatusUnauthorized, "unauthorized").Mentions("revoked")
		t.Logf("gateway %d: the waiter ended %v after the revocation was sent", i, waited.Received.Sub(revoked.Sent))
		g.ClientWith(t, acme.Key).Read("report").Want(http.StatusUnauthorized, "unauthorized").Mentions("revoked")
	}
}

func TestRegistry_SimultaneousSignUps(t *testing.T) {
	t.Parallel()
	const signUps = 50
	f := startRegistryFleet(t, nil)
	managers := []*harness.Client{f.ManagerAt(f.Gateways[0]), f.ManagerAt(f.Gateways[1])}

	// all sends one request for each sign-up at the same time, half of them to each gateway.
	all := func(requestOf func(i int) harness.Request) (responses []harness.Response, statuses map[int]int) {
		responses = make([]harness.Response, signUps)
		var sending sync.WaitGroup
		for i := range signUps {
			sending.Go(func() { responses[i], _ = managers[i%2].Send(requestOf(i)) }) // on error, the status is 0
		}
		sending.Wait()

		statuses = map[int]int{}
		for _, r := range responses {
			statuses[r.Status]++
		}
		return responses, statuses
	}

	created, statuses := all(func(i int) harness.Request { return fixture.PutProject(uuid.New(), fmt.Sprint("customer-", i)) })
	if statuses[http.StatusCreated] != signUps {
		t.Fatalf("sign-ups with different names got the statuses %v, want 201 for all", statuses)
	}

	issued, _ := all(func(i int) harness.Request {
		return harness.Request{Method: http.MethodPost, Path: created[i].Request.Path + "/keys", Body: fixture.LockKeyBody}
	})
	for i, r := range issued {
		var s fixture.Customer
		r.Want(http.StatusCreated, "").Parse(&s)
		f.Gateways[(i+1)%2].ClientWith(t, s.Key).Read("report").Free()
	}

	_, statuses = all(func(i int) harness.Request {
		return fixture.PutProject(uuid.New(), []string{"acme", "Acme", "ACME"}[i%3])
	})
	if statuses[http.StatusCreated] != 1 || statuses[http.StatusConflict] != signUps-1 {
		t.Errorf("sign-ups with one name got the statuses %v, want 201 for one and 409 for the others", statuses)
	}
	f.DB.Until(t, fmt.Sprintf("SELECT FROM gateway_registry.changes HAVING count(*) = %[1]d AND max(number) = %[1]d", 2*signUps+1))
}

// The harness also searches the logs for the key when the test ends.
func TestRegistry_KeyIsShownOnlyOnce(t *testing.T) {
	t.Parallel()
	f := startRegistryFleet(t, harness.Settings{"GATEWAY_AUDIT_FORWARDED": "all"})
	g := f.Gateways[0]
	acme := f.SignUp("acme")
	project := fixture.RegistryPath(acme.Project)
	random := acme.Key[len("sk-lockgw_") : len(acme.Key)-4]
	g.AddSecret(random)

	wantNoKey := func(place, text string) {
		t.Helper()
		if strings.Contains(text, random) {
			t.Errorf("the key is in %s: %s", place, text)
		}
	}

	// The customer and the manager paste the key everywhere that someone might by mistake.
	customer := g.ClientWith(t, acme.Key)
	customer.Do(harness.Get("/orders?access_token=" + acme.Key))
	customer.Do(harness.Get("/orders/" + acme.Key))
	for _, r := range []harness.Request{
		{Method: http.MethodDelete, Path: project + "/keys/" + acme.Key},
		{Method: http.MethodDelete, Path: project + "/keys/" + acme.Key + "?signed=true"},
		{Method: http.MethodPost, Path: project + "/keys", Body: `{"label":"` + acme.Key + `"}`},
		{Method: http.MethodPost, Path: project + "/keys", Body: `{"permissions":["` + acme.Key + `"]}`},
		{Method: http.MethodPost, Path: project + "/keys", Body: `{"role":"` + acme.Key + `"}`},
		{Method: http.MethodPost, Path: project + "/keys", Body: `{"expires_at":"` + acme.Key + `"}`},
		{Method: http.MethodPatch, Path: project, Body: `{"name":"` + acme.Key + `"}`},
		{Method: http.MethodPatch, Path: project, Body: `{"plan":"` + acme.Key + `"}`},
		{Method: http.MethodPatch, Path: project, Body: `{"max_leases":"` + acme.Key + `"}`},
		{Method: http.MethodPatch, Path: project, Body: `{"` + acme.Key + `":1}`},
		harness.Get("/registry/projects/" + acme.Key), harness.Get("/registry/projects?name=" + acme.Key), harness.Get("/registry/changes?cursor=" + acme.Key),
		harness.Get("/registry/changes?" + acme.Key + "=1"), harness.Get("/registry/" + acme.Key),
		harness.Get(project), harness.Get(project + "/keys"), harness.Get("/registry/changes"),
	} {
		wantNoKey("the response to "+r.Method+" "+r.Path+" "+r.Body, f.ManagerAt(g).Do(r).Body)
	}

	last := customer.Acquire("report", uuid.New(), 600).Want(http.StatusCreated, "")
	g.UntilAdmin(t, "/audit?project="+acme.Project.String(), last.Header.Get(harness.RequestIDHeader))
	g.UntilAdmin(t, "/keys", acme.KeyID)
	for _, path := range []string{"/", "/audit?since=1h", "/keys", "/usage", "/gateways", "/policy", "/metrics", "/projects/" + acme.Project.String()} {
		status, page := g.AdminGet(path)
		if status != http.StatusOK {
			t.Errorf("GET %s: got status %d, want 200: %s", path, status, page)
		}
		wantNoKey(path, page)
	}

	dump := harness.RunShell(t, `pg_dump "$DATABASE"`, "DATABASE="+f.DB.URL())
	if !strings.Contains(dump, acme.KeyID) {
		t.Errorf("the dump lacks the key's id: %s", dump)
	}
	wantNoKey("the database", dump)
}

func TestRegistry_WorksAlongsidePolicyFile(t *testing.T) {
	t.Parallel()
	f := startRegistryFleet(t, nil)
	g := f.Gateways[1]
	acme := f.SignUp("acme")
	customer := g.ClientWith(t, acme.Key)
	untilLimit := func(want int) {
		t.Helper()
		testkit.Eventually(t, fmt.Sprint("the limit is ", want), func() bool { return customer.Read("report").Quota().Limit == want })
	}

	for _, project := range []uuid.UUID{f.Manager, staffProject} {
		for _, r := range []harness.Request{
			fixture.PutProject(project, "taken-over"),
			{Method: http.MethodPost, Path: fixture.RegistryPath(project) + "/keys", Body: "{}"},
		} {
			f.ManagerAt(g).Do(r).Want(http.StatusConflict, "conflict")
		}
	}

	f.Change(http.MethodPatch, fixture.RegistryPath(acme.Project), `{"plan":"pro"}`)
	untilLimit(2_000_000)

	// An entry in the policy file can't change a registered project's limit.
	harness.Rewrite(t, f.Policy, fleetPolicy+"  "+acme.Project.String()+": {locks_per_minute: 5}\n")
	testkit.Eventually(t, "the entry gets a warning", func() bool { return hasLogged(g, "WARN", "the project is registered") })
	if got := customer.Read("report").Quota().Limit; got != 2_000_000 {
		t.Errorf("with an entry in the file, the limit is %d, want the plan's 2000000", got)
	}

	// A file that drops the plan fails the strict check, and a reload refuses it.
	withoutPlan := strings.Replace(fleetPolicy, "pro:", "premium:", 1)
	checked := maps.Clone(g.Settings)
	checked["GATEWAY_POLICY_FILE"] = harness.WriteFile(t, "policy.yaml", withoutPlan)
	if r := harness.Call(t, checked, "", "check", "--strict"); r.Code != 1 || !strings.Contains(r.Stderr, `the plan is "pro"`) {
		t.Errorf("check --strict with a file that drops a plan: got %+v, want a failure that names the plan", r)
	}
	harness.Rewrite(t, f.Policy, withoutPlan)
	g.UntilAdmin(t, "/policy", "but registered projects use it")
	untilLimit(2_000_000)
}

// hasLogged reports whether the service log has a line at the given level that contains all the words.
func hasLogged(g *harness.Gateway, level string, words ...string) bool {
	return slices.ContainsFunc(g.Stderr.Lines(), func(line string) bool {
		return strings.Contains(line, `"level":"`+level) && fixture.ContainsAll(line, words)
	})
}

func TestRegistry_ReportsGatewayWithoutRegistry(t *testing.T) {
	testkit.Long(t) // it waits for heartbeats
	t.Parallel()
	cases := harness.Together(t)
	defer cases.Wait()
	for name, startOther := range map[string]harness.Starter{"this release": harness.Start, "previous release": harness.StartPrevious} {
		cases.Run(name, func(t *testing.T) {
			f := startRegistryFleet(t, nil)
			g := f.Gateways[0]
			acme := f.SignUp("acme")

			given := maps.Clone(g.Settings)
			given["GATEWAY_REGISTRY"] = "off"
			delete(given, "GATEWAY_REGISTRY_MANAGERS")
			other := startOther(t, given)
			g.UntilAdmin(t, "/readyz", "registry")

			// The gateway without a registry refuses issued keys but shares the project's locks.
			other.ClientWith(t, acme.Key).Read("report").Want(http.StatusUnauthorized, "unauthorized")
			held := g.ClientWith(t, acme.Key).Acquire("report", uuid.New(), 600).Granted(http.StatusCreated)
			other.Client(t, acme.Project).Read("report").Shows(held)

			other.Stop()
			f.UntilNoProblem()
		})
	}
}
