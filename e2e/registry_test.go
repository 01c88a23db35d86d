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

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// registryFleet is two gateways with Redis for locks and PostgreSQL for the registry.
type registryFleet struct {
	t        *testing.T
	db       *pgtest.Server
	gateways [2]*gateway
	manager  uuid.UUID
	policy   string // path of the policy file
}

// fleetPolicy has quotas that no test uses up. Tests add entries below "projects".
const fleetPolicy = `
default: {locks_per_minute: 1000000}
plans:
  pro: {locks_per_minute: 2000000}
projects:
  7d0f3c1e-5b7a-4c58-9d3e-6a1b2c3d4e5f: {name: staff}
`

// staffProject is the project that only the policy file names.
var staffProject = uuid.MustParse("7d0f3c1e-5b7a-4c58-9d3e-6a1b2c3d4e5f")

func startRegistryFleet(t *testing.T, given settings) *registryFleet {
	t.Helper()
	f := &registryFleet{t: t, db: pgtest.Start(t), manager: uuid.New(), policy: writeFile(t, "policy.yaml", fleetPolicy)}
	shared := settings{
		"GATEWAY_JWT_SECRET": newSecret(), "GATEWAY_STORE": startRedis(t).URL(), "GATEWAY_UPSTREAM": startSilentUpstream(t),
		"GATEWAY_POLICY_FILE": f.policy, "GATEWAY_REGISTRY": f.db.URL(), "GATEWAY_REGISTRY_MANAGERS": f.manager.String(),
	}
	maps.Copy(shared, given)

	for i := range f.gateways {
		f.gateways[i] = start(t, shared)
		f.gateways[i].traffic.addSecret(pgtest.Password)
		f.gateways[i].untilAdmin(t, "/readyz", "")
	}
	return f
}

// managerAt returns a manager's client of a gateway.
func (f *registryFleet) managerAt(g *gateway) *client {
	grant := auth.Grant{Kind: auth.ServiceRole, Project: f.manager, KeyID: "signup", Permissions: []string{"registry.manage"}}
	return g.clientWith(f.t, g.mint(f.t, grant))
}

// change sends a call to the first gateway, and expects it to succeed. Like a sign-up service, it repeats it after a 503.
func (f *registryFleet) change(method, path, body string) (r response) {
	f.t.Helper()
	manager := f.managerAt(f.gateways[0])
	testkit.Eventually(f.t, method+" "+path+" gets no 503", func() bool {
		r = manager.do(request{method: method, path: path, body: body})
		return r.status != http.StatusServiceUnavailable
	})

	if r.status != http.StatusOK {
		r.want(http.StatusCreated, "")
	}
	return r
}

// signedUp is a registered project, and one of its issued keys.
type signedUp struct {
	Project uuid.UUID `json:"project_id"`
	KeyID   string    `json:"key_id"`
	Key     string    `json:"key"`
}

func registryPath(project uuid.UUID) string { return "/registry/projects/" + project.String() }

func (s signedUp) keyPath() string { return registryPath(s.Project) + "/keys/" + s.KeyID }

func putProject(project uuid.UUID, name string) request {
	return request{method: http.MethodPut, path: registryPath(project), body: fmt.Sprintf(`{"name":%q}`, name)}
}

const lockKeyBody = `{"permissions":["locks.manage"]}`

// signUp registers a project, and issues a key that may use locks.
func (f *registryFleet) signUp(name string) (s signedUp) {
	f.t.Helper()
	project := uuid.New()
	put := putProject(project, name)
	f.change(put.method, put.path, put.body)
	f.change(http.MethodPost, put.path+"/keys", lockKeyBody).parse(&s)

	for _, g := range f.gateways {
		g.traffic.addSecret(s.Key)
	}
	return s
}

// untilKeyGets waits until both gateways respond to a key's read of a lock with this status.
func (f *registryFleet) untilKeyGets(key string, status int) {
	f.t.Helper()
	for i, g := range f.gateways {
		c := g.clientWith(f.t, key)
		testkit.Eventually(f.t, fmt.Sprintf("the key gets %d at gateway %d", status, i), func() bool { return c.read("report").status == status })
	}
}

// untilAdmin waits until a path of the admin listener responds with 200, and these words.
func (g *gateway) untilAdmin(t *testing.T, path, words string) {
	t.Helper()
	testkit.Eventually(t, fmt.Sprintf("%s responds with 200 and %q", path, words), func() bool {
		got, body := g.adminGet(path)
		return got == http.StatusOK && strings.Contains(body, words)
	})
}

func TestRegistry_KeyWorksAtOnceAndEndsAtBothGateways(t *testing.T) {
	t.Parallel()
	f := startRegistryFleet(t, nil)

	// The second gateway would refuse most of these keys if it didn't wait for its next read of the registry.
	var acme signedUp
	for i := range 5 {
		acme = f.signUp(fmt.Sprint("acme-", i))
		f.gateways[1].clientWith(t, acme.Key).acquire("report", uuid.New(), 600).granted(http.StatusCreated)
	}

	var sockets []io.Reader
	var waiters []<-chan response
	for _, g := range f.gateways {
		sockets = append(sockets, openWebSocket(t, g, acme.Key))
		waiters = append(waiters, startWaiting(t, g.clientWith(t, acme.Key), "report"))
	}

	revoked := f.change(http.MethodDelete, acme.keyPath(), "")
	for i, g := range f.gateways {
		if got, err := io.ReadAll(sockets[i]); err != nil || !strings.Contains(string(got), "revoked") {
			t.Errorf("the WebSocket at gateway %d ends with %q, %v; want a close frame that says revoked", i, got, err)
		}
		waited := (<-waiters[i]).want(http.StatusUnauthorized, "unauthorized").mentions("revoked")
		t.Logf("gateway %d: the waiter ended %v after the revocation was sent", i, waited.received.Sub(revoked.sent))
		g.clientWith(t, acme.Key).read("report").want(http.StatusUnauthorized, "unauthorized").mentions("revoked")
	}
}

func TestRegistry_SimultaneousSignUps(t *testing.T) {
	t.Parallel()
	const signUps = 50
	f := startRegistryFleet(t, nil)
	managers := []*client{f.managerAt(f.gateways[0]), f.managerAt(f.gateways[1])}

	// all sends one request for each sign-up at the same time, half of them to each gateway.
	all := func(requestOf func(i int) request) (responses []response, statuses map[int]int) {
		responses = make([]response, signUps)
		var sending sync.WaitGroup
		for i := range signUps {
			sending.Go(func() { responses[i], _ = managers[i%2].send(requestOf(i)) }) // an error leaves the status 0
		}
		sending.Wait()

		statuses = map[int]int{}
		for _, r := range responses {
			statuses[r.status]++
		}
		return responses, statuses
	}

	created, statuses := all(func(i int) request { return putProject(uuid.New(), fmt.Sprint("customer-", i)) })
	if statuses[http.StatusCreated] != signUps {
		t.Fatalf("sign-ups with different names got the statuses %v, want 201 for all", statuses)
	}

	issued, _ := all(func(i int) request {
		return request{method: http.MethodPost, path: created[i].request.path + "/keys", body: lockKeyBody}
	})
	for i, r := range issued {
		var s signedUp
		r.want(http.StatusCreated, "").parse(&s)
		f.gateways[(i+1)%2].clientWith(t, s.Key).read("report").free()
	}

	_, statuses = all(func(i int) request { return putProject(uuid.New(), []string{"acme", "Acme", "ACME"}[i%3]) })
	if statuses[http.StatusCreated] != 1 || statuses[http.StatusConflict] != signUps-1 {
		t.Errorf("sign-ups with one name got the statuses %v, want 201 for one and 409 for the others", statuses)
	}
	f.db.Until(t, fmt.Sprintf("SELECT FROM gateway_registry.changes HAVING count(*) = %[1]d AND max(number) = %[1]d", 2*signUps+1))
}

// The check of the logs at the end of each test looks for the key too.
func TestRegistry_KeyIsShownOnlyOnce(t *testing.T) {
	t.Parallel()
	f := startRegistryFleet(t, settings{"GATEWAY_AUDIT_FORWARDED": "all"})
	g := f.gateways[0]
	acme := f.signUp("acme")
	project := registryPath(acme.Project)
	random := acme.Key[len("sk-lockgw_") : len(acme.Key)-4]
	g.traffic.addSecret(random)

	wantNoKey := func(place, text string) {
		t.Helper()
		if strings.Contains(text, random) {
			t.Errorf("the key is in %s: %s", place, text)
		}
	}

	// The customer and the manager put the key wherever a hurried person might.
	customer := g.clientWith(t, acme.Key)
	customer.do(get("/orders?access_token=" + acme.Key))
	customer.do(get("/orders/" + acme.Key))
	for _, r := range []request{
		{method: http.MethodDelete, path: project + "/keys/" + acme.Key},
		{method: http.MethodDelete, path: project + "/keys/" + acme.Key + "?signed=true"},
		{method: http.MethodPost, path: project + "/keys", body: `{"label":"` + acme.Key + `"}`},
		{method: http.MethodPost, path: project + "/keys", body: `{"permissions":["` + acme.Key + `"]}`},
		{method: http.MethodPost, path: project + "/keys", body: `{"role":"` + acme.Key + `"}`},
		{method: http.MethodPost, path: project + "/keys", body: `{"expires_at":"` + acme.Key + `"}`},
		{method: http.MethodPatch, path: project, body: `{"name":"` + acme.Key + `"}`},
		{method: http.MethodPatch, path: project, body: `{"plan":"` + acme.Key + `"}`},
		{method: http.MethodPatch, path: project, body: `{"max_leases":"` + acme.Key + `"}`},
		{method: http.MethodPatch, path: project, body: `{"` + acme.Key + `":1}`},
		get("/registry/projects/" + acme.Key), get("/registry/projects?name=" + acme.Key), get("/registry/changes?cursor=" + acme.Key),
		get("/registry/changes?" + acme.Key + "=1"), get("/registry/" + acme.Key),
		get(project), get(project + "/keys"), get("/registry/changes"),
	} {
		wantNoKey("the response to "+r.method+" "+r.path+" "+r.body, f.managerAt(g).do(r).body)
	}

	last := customer.acquire("report", uuid.New(), 600).want(http.StatusCreated, "")
	g.untilAdmin(t, "/audit?project="+acme.Project.String(), last.header.Get(requestIDHeader))
	g.untilAdmin(t, "/keys", acme.KeyID)
	for _, path := range []string{"/", "/audit?since=1h", "/keys", "/usage", "/gateways", "/policy", "/metrics", "/projects/" + acme.Project.String()} {
		status, page := g.adminGet(path)
		if status != http.StatusOK {
			t.Errorf("%s: %d %s", path, status, page)
		}
		wantNoKey(path, page)
	}

	dump := runShell(t, `pg_dump "$DATABASE"`, "DATABASE="+f.db.URL())
	if !strings.Contains(dump, acme.KeyID) {
		t.Errorf("the dump lacks the key's id: %s", dump)
	}
	wantNoKey("the database", dump)
}

func TestRegistry_BesideThePolicyFile(t *testing.T) {
	t.Parallel()
	f := startRegistryFleet(t, nil)
	g := f.gateways[1]
	acme := f.signUp("acme")
	customer := g.clientWith(t, acme.Key)
	untilLimit := func(want int) {
		t.Helper()
		testkit.Eventually(t, fmt.Sprint("the limit is ", want), func() bool { return customer.read("report").quota().limit == want })
	}

	for _, project := range []uuid.UUID{f.manager, staffProject} {
		for _, r := range []request{putProject(project, "taken-over"), {method: http.MethodPost, path: registryPath(project) + "/keys", body: "{}"}} {
			f.managerAt(g).do(r).want(http.StatusConflict, "conflict")
		}
	}

	f.change(http.MethodPatch, registryPath(acme.Project), `{"plan":"pro"}`)
	untilLimit(2_000_000)

	// The file's entry can't change a limit.
	rewrite(t, f.policy, fleetPolicy+"  "+acme.Project.String()+": {locks_per_minute: 5}\n")
	testkit.Eventually(t, "the entry gets a warning", func() bool { return g.hasLogged("WARN", "the project is registered") })
	if got := customer.read("report").quota().limit; got != 2_000_000 {
		t.Errorf("with an entry in the file, the limit is %d, want that of the plan", got)
	}

	// A file that drops the plan fails the strict check, but loads.
	withoutPlan := strings.Replace(fleetPolicy, "pro:", "premium:", 1)
	checked := maps.Clone(g.settings)
	checked["GATEWAY_POLICY_FILE"] = writeFile(t, "policy.yaml", withoutPlan)
	if r := call(t, checked, "", "check", "--strict"); r.code != 1 || !strings.Contains(r.stderr, `the plan is "pro"`) {
		t.Errorf("check --strict with a file that drops a plan: %+v, want a failure that names the plan", r)
	}
	rewrite(t, f.policy, withoutPlan)
	untilLimit(1_000_000)
	g.untilAdmin(t, "/readyz", "plan")
}

// hasLogged reports whether the service log has a line of this level with all these words.
func (g *gateway) hasLogged(level string, words ...string) bool {
	return slices.ContainsFunc(g.stderr.lines(), func(line string) bool {
		return strings.Contains(line, `"level":"`+level) && hasAll(line, words)
	})
}

func TestRegistry_NamesGatewayWithoutIt(t *testing.T) {
	testkit.Long(t) // it waits for heartbeats
	t.Parallel()
	cases := together(t)
	defer cases.wait()
	for name, startOther := range map[string]func(testing.TB, settings) *gateway{"this release": start, "previous release": startPrevious} {
		cases.run(name, func(t *testing.T) {
			f := startRegistryFleet(t, nil)
			g := f.gateways[0]
			acme := f.signUp("acme")

			given := maps.Clone(g.settings)
			delete(given, "GATEWAY_REGISTRY")
			delete(given, "GATEWAY_REGISTRY_MANAGERS")
			other := startOther(t, given)
			g.untilAdmin(t, "/readyz", "registry")

			// It refuses issued keys, but shares the project's locks.
			other.clientWith(t, acme.Key).read("report").want(http.StatusUnauthorized, "unauthorized")
			held := g.clientWith(t, acme.Key).acquire("report", uuid.New(), 600).granted(http.StatusCreated)
			other.client(t, acme.Project).read("report").shows(held)

			other.stop()
			f.untilNoProblem()
		})
	}
}

// untilNoProblem waits until neither gateway names a problem with the registry.
func (f *registryFleet) untilNoProblem() {
	f.t.Helper()
	for _, g := range f.gateways {
		testkit.Eventually(f.t, "the problem with the registry has ended", func() bool {
			status, body := g.adminGet("/readyz")
			return status == http.StatusOK && !strings.Contains(body, "registry")
		})
	}
}
