package manual

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

const fenceHeader = "X-Volcano-Fence"

func TestFencing_OneWriteAtATime(t *testing.T) {
	t.Parallel()
	recipe := fixture.CodeBlocks(t, guideSection(t, "fencing.md", "One write at a time"), "yaml")[0]
	streaming := strings.Replace(recipe, "lock: report", "lock: report, buffer_body: false", 1)
	if streaming == recipe {
		t.Fatalf("got the recipe\n%swant it to require the lock named report", recipe)
	}

	// The plan sets a different limit on the same route, which must not replace the recipe's limit.
	project := uuid.New()
	const plan = "plans: {pro: {concurrent_requests: 10, routes: {/report: {requests_per_minute: 100000}}}}\n"
	entry := fmt.Sprintf("unlisted_projects: allow\nprojects: {%s: {plan: pro, concurrent_requests: 20}}\n", project)

	for name, c := range map[string]struct {
		policy       string
		size         int // body size of the first write, in bytes
		isRegistered bool
	}{
		"small body":            {policy: recipe, size: 10},
		"large buffered body":   {policy: recipe, size: 4 << 20},
		"large streamed body":   {policy: streaming, size: 4 << 20},
		"project with a plan":   {policy: recipe + plan + entry, size: 10},
		"project in a registry": {policy: recipe + plan, size: 10, isRegistered: true},
	} {
		t.Run(name, func(t *testing.T) {
			api := startSlowAPI(t)
			fleet, settings := fixture.NewEmptyFleet(t, harness.StartRedis(t).URL(), "")
			if c.isRegistered {
				settings["GATEWAY_REGISTRY"] = pgtest.Start(t).URL()
			} else {
				delete(settings, "GATEWAY_REGISTRY_MANAGERS")
			}
			settings["GATEWAY_POLICY_FILE"] = checkedPolicy(t, c.policy)
			settings["GATEWAY_UPSTREAM"] = api.url
			settings["GATEWAY_UPSTREAM_TIMEOUT"] = "5m"

			fleet.Gateways[0] = harness.Start(t, settings)
			if c.isRegistered { // the second gateway loads the project when it starts
				fleet.Change(http.MethodPut, fixture.RegistryPath(project), `{"name":"acme","plan":"pro","concurrent_requests":20}`)
			}
			fleet.Gateways[1] = harness.Start(t, settings)

			checkWritesDontOverlap(t, api, fleet.Gateways[0].Client(t, project), fleet.Gateways[1].Client(t, project), c.size)
		})
	}
}

// checkWritesDontOverlap has the first worker give up on a write and release its lock. The next holder's write must be
// refused until the API has responded to the first.
func checkWritesDontOverlap(t *testing.T, api *slowAPI, first, next *harness.Client, size int) {
	t.Helper()
	defer api.respond() // a gateway can't stop while it waits for the API
	token := uuid.New()
	fence := fenceOf(first.Acquire("report", token, 600))
	body := strings.Repeat("x", size)

	conn := harness.Connect(t, first.Gateway)
	const request = "PUT /report/slow HTTP/1.1\r\nHost: api\r\nAuthorization: Bearer %s\r\n%s: %s\r\n%s\r\n%s"
	if _, err := fmt.Fprintf(conn, request, first.Credential, fenceHeader, fence, harness.LengthHeader(body), body); err != nil {
		t.Fatal(err)
	}
	if got := testkit.Receive(t, api.received, "the first write"); got != int64(size) {
		t.Fatalf("the first write: the API got %d bytes, want %d", got, size)
	}
	harness.HangUp(conn)
	first.Release("report", token).Want(http.StatusNoContent, "")

	write := harness.Request{Method: http.MethodPut, Path: "/report", Body: "next"}.With(fenceHeader, fenceOf(next.Acquire("report", uuid.New(), 600)))

	// Keep trying, because the first gateway takes about 200 ms to notice that its client has disconnected.
	for until := time.Now().Add(time.Second); time.Now().Before(until); time.Sleep(50 * time.Millisecond) {
		if got := next.UntilDecided(write); got.Status != http.StatusTooManyRequests || got.Header.Get("Retry-After") == "" {
			t.Fatalf("writing while the API works on the first write: got %v with Retry-After %q, want 429 with that header", got, got.Header.Get("Retry-After"))
		}
	}

	api.respond()
	testkit.Eventually(t, "the next holder's write gets 200", func() bool { return next.Do(write).Status == http.StatusOK })
}

// fenceOf returns the fence for a response that granted the lock named report.
func fenceOf(acquired harness.Response) string {
	return fmt.Sprintf("report=%d", acquired.Granted(http.StatusCreated).Token)
}

// slowAPI keeps working on a write to /report/slow until the test calls respond, even if the gateway disconnects.
type slowAPI struct {
	url      string
	received chan int64 // the body size of that write
	respond  func()
}

func startSlowAPI(t *testing.T) *slowAPI {
	done := make(chan struct{})
	api := &slowAPI{received: make(chan int64, 1), respond: sync.OnceFunc(func() { close(done) })}
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		size, _ := io.Copy(io.Discard, r.Body) // the size reveals an incomplete body
		if r.URL.Path == "/report/slow" {
			api.received <- size
			<-done
		}
	}))
	t.Cleanup(server.Close)

	api.url = server.URL
	return api
}

func TestFencing_DocumentedCurlCommandsFailWhenRefused(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, harness.Settings{
		"GATEWAY_POLICY_FILE": checkedPolicy(t, fixture.CodeBlocks(t, guideSection(t, "fencing.md", "Require a lock"), "yaml")[0]),
		"GATEWAY_UPSTREAM":    fixture.StartStaticAPI(t, http.StatusOK, "saved"),
	})

	section := harness.ReadFile(t, guideSection(t, "fencing.md", "Send the header"))
	commands := regexp.MustCompile("`(curl .*) …`").FindAllStringSubmatch(section, -1)
	if len(commands) != 2 {
		t.Fatalf("got the curl commands %q, want one for gateway run and one for a CI step", commands)
	}
	const rest = ` -sS -X PUT -H "$AUTH" "$LOCKS_URL/report"`
	job, step := commands[0][1]+rest, commands[1][1]+rest

	t.Run("scheduled job", func(t *testing.T) {
		for _, c := range []struct {
			name, state, reason string
			code                int
		}{
			{name: "report", state: "ok"},
			{name: "nightly", state: "failed", reason: "exit code 22", code: 22},
		} {
			project := uuid.New()
			worker := g.Client(t, project)
			script := "AUTH='Authorization: Bearer " + worker.Credential + "'\n" + job
			fixture.StartRun(t, worker, c.name, "--every", "24h", "--", "sh", "-c", script).WantExit(c.code)
			fixture.WantJob(t, g, project, c.state, c.reason)
		}
	})

	t.Run("CI step", func(t *testing.T) {
		testkit.Program(t, "jq")
		script := strings.Join([]string{
			`AUTH="Authorization: Bearer $LOCKS_KEY"`,
			"gateway locks acquire report --ttl 30m --save deploy.lease",
			step,
			"cp deploy.lease kept; gateway locks release deploy.lease; mv kept deploy.lease",
			step + ` || echo "exit code $?"`,
		}, "\n")

		got := harness.RunShell(t, script, "LOCKS_URL="+g.URL, "LOCKS_KEY="+g.Client(t, uuid.New()).Credential)
		if want := []string{"saved", "error: 412", "exit code 22"}; !fixture.ContainsAll(got, want) {
			t.Errorf("running\n%s\ngot\n%swant %q", script, got, want)
		}
	})
}
