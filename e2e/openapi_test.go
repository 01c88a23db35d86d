package e2e

import (
	"bufio"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/apitest"
	"github.com/project-locks/gateway/internal/admin/api"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

// operations are valid requests, by operationId.
var operations = map[string]func(key string, token uuid.UUID) request{
	"acquire":      func(key string, token uuid.UUID) request { return acquire(key, token, 60) },
	"renew":        func(key string, token uuid.UUID) request { return renew(key, token, 60) },
	"release":      release,
	"read":         func(key string, _ uuid.UUID) request { return read(key) },
	"forceRelease": func(key string, _ uuid.UUID) request { return forceRelease(key) },
	"forgetJob":    func(key string, _ uuid.UUID) request { return forgetJob(key) },
	"list":         func(key string, _ uuid.UUID) request { return get("/locks?prefix=" + key) },
}

// apiCheck checks responses against the OpenAPI document.
type apiCheck struct {
	t        *testing.T
	document *apitest.Document
	mu       sync.Mutex
	seen     map[string]map[string]bool // statuses by operation
}

// TestOpenAPI_Responses gets each documented status of each operation at least once. Only a 500 needs a
// bug.
func TestOpenAPI_Responses(t *testing.T) {
	t.Parallel()
	a := &apiCheck{t: t, document: apitest.Open(t), seen: map[string]map[string]bool{}}
	cases := together(t)
	for name, test := range map[string]func(*testing.T){
		"locks": a.locks, "errors": a.errors, "outage": a.outage, "timeouts": a.timeouts, "forwarded": a.forwarded,
		"used up": a.usedUp, "registry": a.registry, "registry errors": a.registryErrors,
	} {
		cases.run(name, test)
	}
	cases.wait()
	for operation, documented := range a.document.Operations() {
		documented = slices.DeleteFunc(documented, func(status string) bool { return status == "500" })
		if seen := slices.Sorted(maps.Keys(a.seen[operation])); !slices.Equal(seen, documented) {
			t.Errorf("%s: got %v, documented are %v", operation, seen, documented)
		}
	}
}

func (a *apiCheck) check(operation string, status int, r apitest.Response) {
	a.t.Helper()
	r.Operation = operation
	if r.Status != status {
		a.t.Errorf("%s: %d %s, want %d", operation, r.Status, r.Body, status)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if err := a.document.Check(r); err != nil {
		a.t.Errorf("%v\n%s", err, r.Body)
	}
	if a.seen[operation] == nil {
		a.seen[operation] = map[string]bool{}
	}
	a.seen[operation][strconv.Itoa(r.Status)] = true
}

// send sends a request and checks the response.
func (a *apiCheck) send(c *client, operation string, r request, status int) {
	a.t.Helper()
	a.checkResponse(operation, c.do(r), status)
}

func (a *apiCheck) checkResponse(operation string, got response, status int) {
	a.t.Helper()
	a.check(operation, status, apitest.Response{Status: got.status, Header: got.header, Body: got.body})
}

// sendText writes text to a new connection and checks the response.
func (a *apiCheck) sendText(t *testing.T, g *gateway, operation, text string, status int) {
	t.Helper()
	conn := connect(t, g)
	if _, err := io.WriteString(conn, text); err != nil {
		t.Fatal(err)
	}
	r, body, err := readResponse(bufio.NewReader(conn), false)
	if err != nil {
		t.Fatalf("%s: %v", operation, err)
	}
	a.check(operation, status, apitest.Response{Status: r.StatusCode, Header: r.Header, Body: string(body)})
}

func (a *apiCheck) locks(t *testing.T) {
	c, owner, other := start(t, nil).client(t, uuid.New()), uuid.New(), uuid.New()
	a.send(c, "read", read("key"), 200)
	a.send(c, "acquire", acquire("key", owner, 60).with("Prefer", "wait=1"), 201)
	a.send(c, "read", read("key"), 200)
	a.send(c, "list", get("/locks"), 200)
	a.send(c, "renew", renew("key", owner, 60), 200)
	a.send(c, "acquire", acquire("key", other, 60).with("Prefer", "wait=1"), 409)
	a.send(c, "acquire", acquireSlot("pool", owner, 1), 201)
	a.send(c, "acquire", acquireSlot("pool", other, 1), 409)
	a.send(c, "renew", renew("key", other, 60), 409)
	a.send(c, "release", release("key", other), 409)
	a.send(c, "release", release("key", owner), 204)
	a.send(c, "acquire", acquire("job", owner, 60).with(jobHeader, "start; overdue=60"), 201)
	a.send(c, "release", release("job", owner).with(jobHeader, aSuccess), 204)
	a.send(c, "acquire", acquire("job", other, 60).with(jobHeader, "start"), 201)
	a.send(c, "release", release("job", owner).with(jobHeader, aSuccess), 409)
	a.send(c, "forgetJob", forgetJob("job"), 204)
	a.send(c, "forgetJob", forgetJob("job"), 404)
	a.send(c, "forceRelease", forceRelease("key"), 204)
	a.send(c, "forceRelease", forceRelease("key").with("If-Match", `"1"`), 412)
}

func (a *apiCheck) errors(t *testing.T) {
	project, small := uuid.New(), uuid.New()
	g := start(t, settings{"GATEWAY_POLICY_FILE": writeFile(t, "policy.yaml", lockQuota(small, 1))})
	c, exhausted := g.client(t, project), g.client(t, small)
	anon := g.clientWith(t, g.mint(t, auth.Grant{Kind: auth.Anon, Project: project}))
	for name, valid := range operations {
		r := valid("key", uuid.New())
		a.send(c, name, r.with(requestIDHeader, "malformed"), 400)
		a.send(c, name, valid("no%20key", uuid.New()), 400)
		a.send(g.clientWith(t, ""), name, r, 401)
		a.send(anon, name, r, 403)
		if name != "list" { // its path has no key
			a.send(c, name, valid("not/a/key", uuid.New()), 404)
		}
		a.send(c, name, request{method: http.MethodPut, path: r.path}, 405)
		a.checkResponse(name, exhausted.overQuota(r), 429)
		head := r.method + " " + r.path + " HTTP/1.1\r\n"
		a.sendText(t, g, name, head+"\r\n", 400) // no host
		a.sendText(t, g, name, head+strings.Repeat("x", 16<<10-len(head)), 431)
		if r.body != "" {
			r.body = strings.Repeat(" ", 4097)
			a.send(c, name, r, 413)
		}
	}
}

func (a *apiCheck) outage(t *testing.T) {
	o := newOutage(t, startRedis(t))
	o.recovers()
	o.redis.Kill()
	for name, valid := range operations {
		a.send(o.client, name, valid("key", uuid.New()), 503)
	}
}

func (a *apiCheck) timeouts(t *testing.T) {
	g := start(t, nil)
	cases := together(t)
	defer cases.wait()
	for name, valid := range operations {
		cases.run(name, func(t *testing.T) {
			r := valid("key", uuid.New())
			a.sendText(t, g, name, r.method+" "+r.path+" HTTP/1.1\r\nHost: gateway\r\n", 408)
		})
	}
}

// forwarded gets the gateway's own responses to requests for the upstream.
func (a *apiCheck) forwarded(t *testing.T) {
	upstream := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if _, err := io.Copy(io.Discard, r.Body); err == nil {
			<-r.Context().Done() // until the gateway gives up
		}
	}))
	t.Cleanup(upstream.Close)
	counted, small, suspended := uuid.New(), uuid.New(), uuid.New()
	given := settings{
		"GATEWAY_UPSTREAM": upstream.URL, "GATEWAY_UPSTREAM_TIMEOUT": "100ms",
		"GATEWAY_POLICY_FILE": writeFile(t, "policy.yaml", fmt.Sprintf(
			"default: {when_store_unavailable: refuse}\nprojects: {%s: {requests_per_minute: 1000}, %s: {requests_per_minute: 1}, %s: {suspended: true}}",
			counted, small, suspended)),
	}
	g := start(t, given)
	c, exhausted, fenced := g.client(t, counted), g.client(t, small), get("/page").with("X-Volcano-Fence", "key=1")
	a.send(c, apitest.Forwarded, get("/page").with(requestIDHeader, "malformed"), 400)
	a.send(g.clientWith(t, "nonsense"), apitest.Forwarded, get("/page"), 401)
	a.send(g.client(t, suspended), apitest.Forwarded, get("/chat").with("Connection", "Upgrade").with("Upgrade", "websocket"), 403)
	a.send(g.clientWith(t, g.mint(t, auth.Grant{Kind: auth.Anon, Project: counted})), apitest.Forwarded, fenced, 403)
	a.send(c, apitest.Forwarded, get("/Locks/key"), 404)
	a.send(c, apitest.Forwarded, fenced, 412)
	a.send(c, apitest.Forwarded, get("/page"), 504)
	a.checkResponse(apitest.Forwarded, exhausted.overQuota(get("/page")), 429)
	head := "POST /page HTTP/1.1\r\nHost: gateway\r\nAuthorization: Bearer " + c.credential + "\r\n"
	a.sendText(t, g, apitest.Forwarded, head+strings.Repeat("x", 16<<10-len(head)), 431)
	a.sendText(t, g, apitest.Forwarded, head, 408) // no end of the headers
	given["GATEWAY_UPSTREAM"] = "http://" + redistest.FreeAddr(t)
	delete(given, "GATEWAY_UPSTREAM_TIMEOUT") // on a busy machine, it could pass before the connection is refused
	a.send(start(t, given).client(t, counted), apitest.Forwarded, get("/page"), 502)

	given["GATEWAY_STORE"] = "redis://127.0.0.1:1"
	c = start(t, given).client(t, counted)
	a.send(c, apitest.Forwarded, get("/page"), 503)
	a.send(c, apitest.Forwarded, fenced, 503)
}

// usedUp gets the refusal of each limit for forwarded requests, and checks what it tells clients about retrying.
func (a *apiCheck) usedUp(t *testing.T) {
	api := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(api.Close)

	cases := []struct {
		limits      string
		status      int
		shouldRetry string
	}{
		{"requests_per_month: 1", 429, "false"},
		{"requests_per_day: 1", 429, "false"},
		{"requests_per_month: 1, used_up_status: 402", 402, ""},
		{"requests_per_day: 1, used_up_status: 402", 402, ""},
		{"caller_requests_per_day: 1, used_up_status: 402", 429, "false"},
		{"requests_per_minute: 1, requests_per_day: 99, caller_requests_per_day: 9, used_up_status: 402", 429, ""},
	}
	projects, policy := make([]uuid.UUID, len(cases)), "projects:\n"
	for i, c := range cases {
		projects[i] = uuid.New()
		policy += fmt.Sprintf("  %s: {%s}\n", projects[i], c.limits)
	}
	g := start(t, settings{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": writeFile(t, "policy.yaml", policy)})

	for i, c := range cases {
		visitor := g.clientWith(t, g.mint(t, auth.Grant{Kind: auth.Anon, Project: projects[i]}))
		var got response
		testkit.Eventually(t, c.limits+" refuses a request", func() bool {
			got = visitor.do(get("/page").with("Origin", "https://app.test"))
			return got.status != http.StatusOK
		})
		a.checkResponse(apitest.Forwarded, got, c.status)

		saysWhen := got.header.Get("Retry-After") != ""
		isExposed := strings.Contains(got.header.Get("Access-Control-Expose-Headers"), "X-Should-Retry")
		if got.header.Get("X-Should-Retry") != c.shouldRetry || saysWhen != (c.status == 429) || !isExposed {
			t.Errorf("%s: got %v, want X-Should-Retry %q, exposed, and Retry-After only with 429", c.limits, got.header, c.shouldRetry)
		}
	}
}

// TestOpenAPI_Requests sends requests that the document allows, and others. The gateway must agree.
func TestOpenAPI_Requests(t *testing.T) {
	t.Parallel()
	document, c := apitest.Open(t), start(t, nil).client(t, uuid.New())
	withBody := func(text string) request { r := acquire("key", uuid.New(), 5); r.body = text; return r }
	for _, r := range []struct {
		request
		valid bool
	}{
		{acquire("key", uuid.New(), 5), true},
		{acquire("key", uuid.New(), 4), false},
		{acquire("long", uuid.New(), 7776000), true},
		{acquire("long", uuid.New(), 7776001), false},
		{withBody(`{"ttl_seconds":5.5}`), false},
		{withBody(`{"ttl_seconds":5,"x":1}`), false},
		{withBody(""), false},
		{read("AZaz09._:-"), true},
		{read("..."), true},
		{read("%2e%2e"), false},
		{read("k%20y"), false},
		{read(strings.Repeat("k", 128)), true},
		{read(strings.Repeat("k", 129)), false},
		{release("free", uuid.New()).with(lockTokenHeader), false},
		{release("free", uuid.New()).with(lockTokenHeader, strings.ToUpper(uuid.NewString())), true},
		{acquire("named", uuid.New(), 5).with(holderHeader, `cron-3 "pid 4711"`), true},
		{acquire("named", uuid.New(), 5).with(holderHeader, strings.Repeat("x", 129)), false},
		{renew("named", uuid.New(), 5).with(holderHeader, "crön"), false},
		{forceRelease("key").with("If-Match", `"1797499052964521"`), true},
		{forceRelease("key").with("If-Match", "1797499052964521"), false},
		{get("/locks?prefix=report:&limit=1000&cursor=report:7"), true},
		{get("/locks?prefix=a%20b"), false},
		{get("/locks?cursor=a%20b"), false},
		{get("/locks?limit=0"), false},
		{get("/locks?limit=1001"), false},
		{read("key").with(requestIDHeader, "id"), false},
		{read("key").with(authorization), false},
	} {
		out, err := c.httpRequest(r.request)
		if err != nil {
			t.Fatal(err)
		}
		if out.URL, err = url.Parse(r.path); err != nil {
			t.Fatal(err)
		}
		out.Header.Set("Content-Type", "application/json")
		got := c.do(r.request)
		if accepted := got.status != http.StatusBadRequest && got.status != http.StatusUnauthorized; accepted != r.valid {
			t.Errorf("the gateway accepts it: %v, want %v: %v", accepted, r.valid, got)
		}
		if err := document.CheckRequest(out); (err == nil) != r.valid {
			t.Errorf("%v: the document says %v, want it valid: %v", got, err, r.valid)
		}
	}
}

func TestOpenAPI_IsOnAdminListener(t *testing.T) {
	t.Parallel()
	start(t, nil).wantAdmin("/openapi.yaml", http.StatusOK, string(api.Document))
}
