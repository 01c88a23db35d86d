package upgrade

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestAudit_SharesTheHistory(t *testing.T) {
	t.Parallel()
	eachStore(t, func(t *testing.T, store string) {
		previous, current := startBoth(t, refusingPolicy, harness.Settings{"GATEWAY_STORE": store, "GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "a page")})

		t.Run("lock events", func(t *testing.T) { bothWays(t, previous, current, checkSharedHistory) })
		t.Run("refusals", func(t *testing.T) { bothWays(t, previous, current, checkSharedRefusals) })
		t.Run("unmatched paths", func(t *testing.T) { bothWays(t, previous, current, checkUnmatchedPathEvent) })
	})
}

func checkSharedHistory(t *testing.T, first, second *harness.Gateway) {
	id := first.Client(t, uuid.New()).Acquire("recorded", uuid.New(), 600).Header.Get(harness.RequestIDHeader)
	testkit.Eventually(t, "the other gateway finds the event", func() bool {
		_, events := second.AdminGet("/audit?request_id=" + id)
		return strings.Contains(events, `"lock_key":"recorded"`)
	})
}

const refusingPolicy = `
default: {max_leases: 1}
routes:
  /: {auth: required, cors: {origins: [https://app.example.com]}}
  /login: {auth: off, ip_requests_per_minute: 1}
  /videos/{id}/cover/*: {auth: required, max_body: 16B}`

// checkSharedRefusals checks that the reader gateway can show why the writer gateway refused a request under refusingPolicy.
func checkSharedRefusals(t *testing.T, writer, reader *harness.Gateway) {
	anonymous, worker := writer.ClientWith(t, ""), writer.Client(t, uuid.New())
	worker.Acquire("only", uuid.New(), 600).Granted(http.StatusCreated)

	upload := harness.Request{Method: http.MethodPut, Path: "/videos/7/cover", Body: strings.Repeat("x", 17)}
	preflight := harness.Request{Method: http.MethodOptions, Path: upload.Path}.
		With("Access-Control-Request-Method", upload.Method).With("Origin", "https://other.example.com")
	for field, refusal := range map[string]harness.Response{
		`"limit":"max_leases"`:             worker.Acquire("another", uuid.New(), 600),
		`"limit":"ip_requests_per_minute"`: anonymous.OverQuota(harness.Request{Method: http.MethodPost, Path: "/login"}),
		`"limit":"max_body"`:               worker.Do(upload).Want(http.StatusRequestEntityTooLarge, "payload_too_large"),
		`"route":"/videos/{id}/cover/*"`:   anonymous.Do(upload).Want(http.StatusUnauthorized, "unauthorized"),
		`"method":"OPTIONS"`:               anonymous.Do(preflight).Want(http.StatusForbidden, "forbidden"),
	} {
		reader.UntilAdmin(t, "/audit?request_id="+refusal.Header.Get(harness.RequestIDHeader), field)
	}
}

// checkUnmatchedPathEvent sends the writer gateway a request whose path contains a lock token and matches no endpoint.
// The reader gateway must find the event and explain the refusal without revealing the token.
func checkUnmatchedPathEvent(t *testing.T, writer, reader *harness.Gateway) {
	const masked = "/locks/report/lease/[uuid]"
	project, token := uuid.New(), uuid.NewString()

	refused := writer.Client(t, project).Do(harness.Get("/locks/report/lease/"+token)).Want(http.StatusNotFound, "not_found")
	id := refused.Header.Get(harness.RequestIDHeader)

	reader.UntilAdmin(t, "/audit?request_id="+id, `"operation":"none"`)
	reader.UntilAdmin(t, "/audit?project="+project.String(), `"method":"GET","path":"`+masked+`"`)

	out, err := harness.CommandOf(t, reader.Program, harness.Settings{}, "audit", id, "--admin", reader.AdminURL).CombinedOutput()
	got, want := string(out), []string{masked, "no such lock endpoint"}
	if err != nil || !fixture.ContainsAll(got, want) || strings.Contains(got, token) {
		t.Errorf("gateway audit %s: got %q, %v; want %q and no lock token", id, got, err, want)
	}
}

func TestAudit_FindsRequestIDsAcrossReleases(t *testing.T) {
	t.Parallel()
	previous, current := startBoth(t, "", harness.Settings{
		"GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_UPSTREAM": fixture.StartFailingAPI(t).URL, "GATEWAY_TRUSTED_PROXIES": "127.0.0.1",
	})

	id := uuid.NewString()
	previous.Client(t, uuid.New()).Do(harness.Get("/victim").With("X-Request-Id", id))
	current.Client(t, uuid.New()).Do(harness.Get("/copycat").With(harness.RequestIDHeader, id))
	for name, g := range map[string]*harness.Gateway{"this release": current, "the previous one": previous} {
		testkit.Eventually(t, name+" finds the requests of both projects", func() bool {
			found := harness.Call(t, nil, "", "audit", id, "--admin", g.AdminURL).Stdout
			return strings.Contains(found, "/victim") && strings.Contains(found, "/copycat")
		})
	}

	current.WantAdmin("/audit?id="+strings.ReplaceAll(id, "-", ""), http.StatusOK, "/victim")
}

// If two releases masked a name differently, an upgrade would split that lock's history in two.
func TestAudit_SharesMaskedNames(t *testing.T) {
	t.Parallel()
	database := pgtest.Start(t).URL()
	f, shared := fixture.NewEmptyFleet(t, database, database)
	shared["GATEWAY_UPSTREAM"] = fixture.StartStaticAPI(t, http.StatusOK, "a page")
	previous, current := startBoth(t, "", shared)
	f.Gateways = [2]*harness.Gateway{previous, current}
	customer := f.SignUp("acme")

	bothWays(t, previous, current, func(t *testing.T, writer, reader *harness.Gateway) {
		checkMaskedLockEvents(t, customer, writer, reader)
	})
}

// checkMaskedLockEvents sends the writer gateway a stale fenced request for a lock whose name contains the customer's
// key. The reader gateway must find the events by the raw or masked name, and explain the refusal without revealing the key.
func checkMaskedLockEvents(t *testing.T, customer fixture.Customer, writer, reader *harness.Gateway) {
	name, masked := "sync:"+customer.Key, "sync:{"+customer.KeyID+"}"
	project, owner := uuid.New(), uuid.New()
	c := writer.Client(t, project)

	held := c.Acquire(name, owner, 600).Granted(http.StatusCreated)
	c.Release(name, owner).Want(http.StatusNoContent, "")
	fenced := harness.Get("/page").With("X-Volcano-Fence", fmt.Sprintf("%s=%d", name, held.Token))
	id := c.Do(fenced).Want(http.StatusPreconditionFailed, "lease_ended").Header.Get(harness.RequestIDHeader)

	reader.UntilAdmin(t, "/audit?request_id="+id, fmt.Sprintf(`"reason":"the request sent %d"`, held.Token))
	for _, form := range []string{name, masked} {
		query := url.Values{"project": {project.String()}, "lock": {form}, "operation": {"release"}}
		reader.UntilAdmin(t, "/audit?"+query.Encode(), `"lock_key":"`+masked+`"`)
	}

	out, err := harness.CommandOf(t, reader.Program, harness.Settings{}, "audit", id, "--admin", reader.AdminURL).CombinedOutput()
	got, want := string(out), []string{masked, "released the lease"}
	if err != nil || !fixture.ContainsAll(got, want) || strings.Contains(got, customer.Key) {
		t.Errorf("gateway audit %s: got %q, %v; want %q and no key", id, got, err, want)
	}
}

// After a rollback, the previous release must be able to find a request in this release's log file.
func TestAudit_PreviousReleaseReadsAStrictLog(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, sharedSettings(t, "", harness.Settings{"GATEWAY_AUDIT_STRICT": "true", "GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "a page")}))
	id := g.Client(t, uuid.New()).Do(harness.Get("/page")).Header.Get(harness.RequestIDHeader)
	g.Kill()

	log := harness.WriteFile(t, "audit.jsonl", g.Stdout.String())
	search := harness.CommandOf(t, harness.PreviousBinary(t), nil, "audit", id, "--json", "--file", log)
	if printed, err := search.CombinedOutput(); err != nil || !strings.Contains(string(printed), `"path":"/page"`) {
		t.Errorf("%s: got error %v and output %q, want the event for /page", search, err, printed)
	}
}
