package e2e

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// safeDefault is a protection that the proxy and apps must both provide without any configuration.
type safeDefault struct {
	name string
	try  func(t *testing.T, r role) (got string)
	want string

	// If an app differs, wantInApp is its result, and reason quotes the explanation in docs/reference/apps.md.
	wantInApp, reason string
}

var safeDefaults = []safeDefault{
	{name: "a request needs a credential", want: "401", try: func(t *testing.T, r role) string {
		return statuses(r.start(t, nil).ClientWith(t, "").Do(harness.Get("/orders").With(harness.AuthorizationHeader)))
	}},
	{name: "a public key gets no lock", want: "403", try: func(t *testing.T, r role) string {
		g := r.start(t, nil)
		return statuses(g.ClientWith(t, g.Mint(t, auth.Grant{Kind: auth.Anon, Project: uuid.New()})).Acquire("job", uuid.New(), 60))
	}},
	{name: "no spelling of a path gets around its route", want: "403 400 400", try: func(t *testing.T, r role) string {
		c := r.start(t, policySetting(t, staffPolicy)).Client(t, uuid.New())
		return statuses(c.Do(harness.Get("/staff")), c.Do(harness.Get("/x/../staff")), c.Do(harness.Get("//staff")))
	}},
	{name: "a client can't name its own project", want: customer, try: func(t *testing.T, r role) string {
		c := r.start(t, nil).Client(t, uuid.MustParse(customer))
		return c.Do(harness.Get("/orders").With("X-Volcano-Project-Id", uuid.NewString())).Body
	}},
	{name: "a short secret stops the start", want: "GATEWAY_JWT_SECRET", try: func(t *testing.T, r role) string {
		return r.failToStart(t, harness.Settings{"GATEWAY_JWT_SECRET": "secret"})
	}},
	{name: "a missing store stops the start", want: "GATEWAY_STORE", try: func(t *testing.T, r role) string {
		return r.failToStart(t, harness.Settings{"GATEWAY_STORE": ""})
	}},
	{name: "a Redis that forgets grants no lock to another machine", want: "503", try: func(t *testing.T, r role) string {
		g := r.start(t, harness.Settings{"GATEWAY_STORE": harness.StartVolatileRedis(t).URL()})
		g.UntilAdmin(t, "/notices", "append-only")
		return statuses(g.Client(t, uuid.New()).Do(harness.Acquire("job", uuid.New(), 60).With("X-Forwarded-For", "203.0.113.9")))
	}},

	{name: "without a password, a proxy gets only health checks and metrics", want: "403 403 200 200", try: func(t *testing.T, r role) string {
		return adminStatuses(t, r.start(t, nil), http.Header{"X-Forwarded-For": {"203.0.113.9"}}, "/", "/usage", "/healthz", "/metrics")
	}},
	{name: "without a password, this machine gets the console", want: "200 200", try: func(t *testing.T, r role) string {
		return adminStatuses(t, r.start(t, nil), nil, "/", "/usage")
	}},
	{name: "another website's host name gets no console", want: "403", try: func(t *testing.T, r role) string {
		return adminStatuses(t, r.start(t, nil), http.Header{"Host": {"rebound.example"}}, "/usage")
	}},

	{name: "a dropped policy opens no route and costs no lock", want: "403, then 503 503 200 204, unready 503", try: restartWithoutPolicy},
	{name: "an empty policy is a choice", want: "200", try: func(t *testing.T, r role) string {
		shared := policySetting(t, staffPolicy)
		shared["GATEWAY_STORE"] = harness.BoltURL(t)
		r.start(t, shared).Stop()

		maps.Copy(shared, policySetting(t, "{}"))
		return statuses(r.start(t, shared).Client(t, uuid.New()).Do(harness.Get("/staff")))
	}},
	{name: "a dropped registry revives no key", want: "503", try: func(t *testing.T, r role) string {
		store := pgtest.Start(t).URL()
		r.start(t, harness.Settings{"GATEWAY_STORE": store, "GATEWAY_REGISTRY": store}).UntilAdmin(t, "/readyz", "")
		return statuses(r.start(t, harness.Settings{"GATEWAY_STORE": store}).Client(t, uuid.New()).Do(harness.Get("/orders")))
	}},
	{name: "an outdated policy revives no key", want: "401", try: func(t *testing.T, r role) string {
		shared := policySetting(t, "projects: {"+customer+": {revoked_keys: [leaked]}}")
		shared["GATEWAY_STORE"] = harness.BoltURL(t)
		r.start(t, shared).Stop()

		maps.Copy(shared, policySetting(t, "{}"))
		g := r.start(t, shared)
		return statuses(g.ClientWith(t, fixture.KeyOf(t, g, uuid.MustParse(customer), "leaked")).Do(harness.Get("/orders")))
	}},
	{name: "a failed start changes no bill", want: "pro", try: failWithOutdatedPolicy},
	{name: "a stop lets requests finish", want: "200", try: stopDuringRequest},

	{
		name: "a refused upload has a request id", want: "413 with an id",
		wantInApp: "413 without an id", reason: "Fiber's own `413`, which has no request id",
		try: announceHugeUpload,
	},
}

func TestSafeDefaults_HoldInTheProxyAndInAnApp(t *testing.T) {
	t.Parallel()
	differences := harness.ReadFile(t, harness.RepoPath("docs/reference/apps.md"))

	for _, row := range safeDefaults {
		if row.wantInApp != "" && (row.reason == "" || !strings.Contains(differences, row.reason)) {
			t.Errorf("%s: an app differs, but docs/reference/apps.md doesn't give the reason %q", row.name, row.reason)
		}

		for _, r := range []role{
			{name: "proxy", adapt: func(*exec.Cmd) {}, want: row.want},
			{name: "app", adapt: asProtectedApp, want: cmp.Or(row.wantInApp, row.want)},
		} {
			t.Run(row.name+"/"+r.name, func(t *testing.T) {
				t.Parallel()
				if got := row.try(t, r); got != r.want {
					t.Errorf("got %q, want %q", got, r.want)
				}
			})
		}
	}
}

const (
	customer    = "6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11"
	staffPolicy = "routes: {/staff: {auth: {roles: [service_role], projects: [0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22]}}}"
)

func policySetting(t *testing.T, text string) harness.Settings {
	return harness.Settings{"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", text)}
}

// role is a way to run the gateway.
type role struct {
	name  string
	adapt func(*exec.Cmd) // turns gateway serve into this role's command
	want  string
}

// start runs a gateway. By default, its API responds with the project that it was told.
func (r role) start(t *testing.T, given harness.Settings) *harness.Gateway {
	t.Helper()
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		_, _ = io.WriteString(w, strings.Join(request.Header.Values("X-Volcano-Project-Id"), " ")) //nolint:gosec // only the test reads it
	}))
	t.Cleanup(api.Close)

	settings := harness.Settings{"GATEWAY_UPSTREAM": api.URL}
	maps.Copy(settings, given)
	g := harness.New(t, settings)
	g.Run(r.adapt)
	return g
}

// failToStart runs a gateway that must exit with an error, and returns the first variable that its output names.
func (r role) failToStart(t *testing.T, given harness.Settings) string {
	t.Helper()
	var output harness.Output
	cmd := harness.Command(t, harness.New(t, given).Settings, "serve")
	cmd.Stderr = &output
	r.adapt(cmd)
	if code := harness.StartProcess(t, cmd).Wait(); code != 1 {
		t.Errorf("got exit code %d, want 1: %s", code, &output)
	}

	_, rest, _ := strings.Cut(output.String(), "GATEWAY_")
	name, _, _ := strings.Cut(rest, ":")
	return "GATEWAY_" + name
}

func statuses(responses ...harness.Response) string {
	var all []string
	for _, r := range responses {
		all = append(all, fmt.Sprint(r.Status))
	}
	return strings.Join(all, " ")
}

func adminStatuses(t *testing.T, g *harness.Gateway, header http.Header, paths ...string) string {
	t.Helper()
	var all []string
	for _, path := range paths {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, g.AdminURL+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		maps.Copy(request.Header, header)
		request.Host = cmp.Or(header.Get("Host"), request.Host)

		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		all = append(all, fmt.Sprint(response.StatusCode))
	}
	return strings.Join(all, " ")
}

// restartWithoutPolicy kills a gateway while a worker holds a lock, and starts it again without its policy.
func restartWithoutPolicy(t *testing.T, r role) string {
	g := r.start(t, policySetting(t, staffPolicy))
	g.UntilAdmin(t, "/readyz", "")
	c, token := g.Client(t, uuid.New()), uuid.New()
	c.Acquire("job", token, 600).Granted(http.StatusCreated)
	before := statuses(c.Do(harness.Get("/staff")))
	g.Kill()

	delete(g.Settings, "GATEWAY_POLICY_FILE")
	g.Run(r.adapt)
	unknownHolder := g.ClientWith(t, "sk-from-an-issuer") // only the policy could know this key
	after := statuses(
		c.Do(harness.Get("/staff")).Mentions("GATEWAY_POLICY_FILE"), unknownHolder.Renew("job", token, 600),
		c.Renew("job", token, 600), c.Release("job", token),
	)
	return before + ", then " + after + ", unready " + adminStatuses(t, g, nil, "/readyz")
}

// failWithOutdatedPolicy returns a customer's plan on the bill, after a second process has found its port busy.
func failWithOutdatedPolicy(t *testing.T, r role) string {
	store := pgtest.Start(t).URL()
	withPlan := func(plan string) harness.Settings {
		settings := policySetting(t, "unlisted_projects: deny\nplans: {free: {}, pro: {}}\nprojects: {"+customer+": {plan: "+plan+"}}")
		settings["GATEWAY_STORE"] = store
		return settings
	}
	g := r.start(t, withPlan("pro"))

	outdated := withPlan("free")
	outdated["GATEWAY_ADDR"] = strings.TrimPrefix(g.URL, "http://")
	r.failToStart(t, outdated)

	var plans []string
	for _, row := range fixture.UsageRows(t, g, "--month", "this", "--allow-incomplete") {
		plans = append(plans, row.Plan)
	}
	return strings.Join(plans, " ")
}

func stopDuringRequest(t *testing.T, r role) string {
	arrived, proceed := make(chan struct{}), make(chan struct{})
	api := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		close(arrived)
		<-proceed
	}))
	t.Cleanup(api.Close)
	g := r.start(t, harness.Settings{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_SHUTDOWN_TIMEOUT": "1m"})

	c, result := g.Client(t, uuid.New()), make(chan string, 1)
	go func() {
		response, err := c.Send(harness.Get("/slow"))
		if err != nil {
			result <- err.Error()
			return
		}
		result <- statuses(response)
	}()
	testkit.Receive(t, arrived, "the request to reach the API")

	g.Signal(syscall.SIGTERM)
	testkit.Eventually(t, "the shutdown has begun", func() bool { return strings.Contains(g.Stderr.String(), "finishing in-flight requests") })
	close(proceed)
	g.Wait()
	return testkit.Receive(t, result, "the response")
}

func announceHugeUpload(t *testing.T, r role) string {
	g := r.start(t, policySetting(t, "routes: {/: {auth: off, max_body: 1MB}}"))
	conn := harness.Connect(t, g)
	fmt.Fprint(conn, "POST /upload HTTP/1.1\r\nHost: x\r\nContent-Length: 100000000\r\n\r\n"+strings.Repeat("x", 16<<10))

	response, _, err := harness.ReadResponse(bufio.NewReader(conn), false)
	if err != nil {
		t.Fatal(err)
	}
	if response.Header.Get(harness.RequestIDHeader) == "" {
		return fmt.Sprint(response.StatusCode, " without an id")
	}
	return fmt.Sprint(response.StatusCode, " with an id")
}
