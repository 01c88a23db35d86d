package proxy_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/protocol"
)

// startNamed starts an upstream that responds with its name, the request target and the stripped prefix.
func startNamed(t *testing.T, name string) string {
	return startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, strings.TrimSpace(name+" "+r.RequestURI+" "+r.Header.Get("X-Forwarded-Prefix"))) //nolint:gosec // no browser reads it
	})
}

// want compares want with the body if the status is 200, and with the status code otherwise.
func (r response) want(t *testing.T, what, want string) {
	t.Helper()
	got := r.body
	if r.StatusCode != http.StatusOK {
		got = strconv.Itoa(r.StatusCode)
	}
	if got != want {
		t.Errorf("%s: got %d %q, want %q", what, r.StatusCode, r.body, want)
	}
}

func TestRoutes_SelectUpstreamAndPath(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startNamed(t, "api"))
	g.setPolicy(`routes:
  /admin: {auth: service_role}
  /admin/health: {auth: optional}
  /admin/export: {timeout: 5m}
  /v1: {strip_prefix: true}
  /storage: {upstream: %[1]s, strip_prefix: true}
  /storage/usage: {}
  /images: {upstream: %[1]s/img, strip_prefix: true}
  /reports: {upstream: ['%[1]s', 'http://127.0.0.1:1'], auth: required}
  /private: {upstream: %[1]s/img/private, strip_prefix: true, auth: required}`, startNamed(t, "files"))
	for target, want := range map[string]string{
		"/storages": "api /storages", "/storage/usage": "files /usage /storage", "/admin/health": "api /admin/health", "/admin?/health": "401",
		"/storage": "files / /storage", "/storage?a": "files /?a /storage", "/storage/a%2Fb//c?d": "files /a%2Fb//c?d /storage",
		"/images": "files /img /images", "/images/a": "files /img/a /images", "/storage/admin": "files /admin /storage",
		"/storage/locks/a": "404", "/v1/%4Cocks": "404", "/ADMIN": "400", "/images/../a": "400",
		"/v1/a": "api /a /v1", "/v1/admin": "400", "/v1/Admin/a": "400", "/images/private/a": "400", "/storage/img/private": "400",
		"/storage/reports": "400", "/admin/export": "401", "/admin.json": "401",
	} {
		g.get(target, "X-Forwarded-Prefix: /forged").want(t, target, want)
	}
}

func TestRoutes_CheckCredential(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, r.Header.Get(protocol.HeaderRole)) //nolint:gosec // no browser reads it
	}), func(s *configs.Settings) { s.ProxyAuth = configs.ProxyAuthRequired })
	g.setPolicy(`routes:
  /off: {auth: off}
  /optional: {auth: optional, key_header: apikey}
  /admin: {auth: service_role}
  /rest: {key_header: apikey}
  /web: {auth: {roles: [anon]}, key_header: apikey}`)
	expand := strings.NewReplacer(
		"ANON", newCredential(t, auth.Grant{Kind: auth.Anon}), "SERVICE", newCredential(t, auth.Grant{Kind: auth.ServiceRole}),
		"PLATFORM", strings.Repeat("a", 64), "Bearer", "Authorization: Bearer", "|", "\r\n",
		"EVENTS", "Accept: text/event-stream", "SOCKET", "Connection: Upgrade\r\nUpgrade: websocket",
		"PREFLIGHT", "Origin: http://app.test\r\nAccess-Control-Request-Method: PUT",
	).Replace
	for _, c := range [][3]string{ // request, headers, and the expected role or status
		{"GET /off", "Bearer wrong", ""},
		{"GET /off", "Bearer SERVICE", ""},
		{"GET /admin", "Bearer SERVICE", "service_role"},
		{"GET /admin", "Bearer ANON", "403"},
		{"GET /admin", "Bearer PLATFORM", "401"},
		{"GET /admin", "apikey: SERVICE", "401"},
		{"DELETE /", "Bearer ANON", "403"},
		{"GET /rest", "apikey: ANON", "403"},
		{"GET /web", "apikey: ANON", "anon"},
		{"GET /optional", "apikey: ANON", "anon"},
		{"GET /rest", "apikey: ANON|Bearer SERVICE", "service_role"},
		{"GET /rest", "apikey: ANON|Bearer wrong", "401"},
		{"GET /rest", "apikey: ANON|APIKEY: ANON", "401"},
		{"GET /optional", "apikey: wrong", "401"},

		{"GET /web?access_token=ANON", "EVENTS", "anon"},
		{"GET /web?apikey=ANON", "SOCKET", "anon"},
		{"GET /?apikey=ANON", "SOCKET", "403"},
		{"GET /?apikey=ANON&access_token=SERVICE", "SOCKET", "service_role"},
		{"GET /admin?apikey=ANON", "SOCKET", "403"},
		{"GET /optional?apikey=wrong", "EVENTS", ""},
		{"GET /?apikey=wrong", "EVENTS", "401"},
		{"GET /?apikey=ANON&apikey=SERVICE", "EVENTS", "401"},
		{"GET /?apikey=ANON", "Accept: */*", "401"},
		{"GET /?apikey=ANON", "EVENTS|X-HTTP-Method: DELETE", "401"},
		{"DELETE /?apikey=ANON", "EVENTS", "401"},

		{"OPTIONS /admin", "PREFLIGHT", "401"},
		{"OPTIONS /rest", "PREFLIGHT", ""},
		{"OPTIONS /rest", "PREFLIGHT|Content-Length: 0|Bearer SERVICE", ""},
		{"OPTIONS /rest", "Origin: http://app.test", "401"},
		{"OPTIONS /rest", "PREFLIGHT|x_http_method_override: DELETE", "401"},
		{"OPTIONS /rest?%5Fmethod=DELETE", "PREFLIGHT", "401"},
		{"OPTIONS /rest", "PREFLIGHT|SOCKET", "401"},
		{"OPTIONS /rest", "PREFLIGHT|Content-Length: 4||", "401"},
		{"OPTIONS /rest", "PREFLIGHT|Transfer-Encoding: chunked||0", "401"},
		{"GET /rest", "PREFLIGHT", "401"},
	} {
		g.do(expand(c[0]+" HTTP/1.1|Host: x|"+c[1]+"||")).want(t, c[0]+" "+c[1], c[2])
	}
}

func TestRoutes_StreamedRequestKeepsTheRouteThatAdmittedIt(t *testing.T) {
	t.Parallel()
	g := startGateway(t, "")
	g.get("/a").want(t, "without an upstream", "404")
	g.setPolicy("routes: {/a: {upstream: %q, buffer_body: false}}", startNamed(t, "public"))
	g.get("/b").want(t, "outside the route", "404")
	client := g.connect()
	client.write("POST /a HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n")
	client.want("HTTP/1.1 100 Continue\r\n\r\n")
	g.setPolicy("routes: {/: {upstream: %q, auth: required}}", startNamed(t, "private"))
	g.get("/a").want(t, "after the reload", "401")
	client.do("x").want(t, "admitted before the reload", "public /a")
	client.do("GET /a HTTP/1.1\r\nHost: x\r\n\r\n").want(t, "the next request on that connection", "401")
}

func TestRoutes_EachUpstreamKeepsItsOwnSlotsAcrossReloads(t *testing.T) {
	t.Parallel()
	arrived := make(chan struct{})
	slow := startUpstream(t, func(_ http.ResponseWriter, r *http.Request) {
		close(arrived)
		<-r.Context().Done()
	})
	g := startGateway(t, startNamed(t, "api"), func(s *configs.Settings) { s.UpstreamMaxConns = 1 })
	g.setPolicy("routes: {/slow: {upstream: %q}}", slow)
	g.connect().write("GET /slow HTTP/1.1\r\nHost: x\r\n\r\n")
	receive(t, arrived, "the slow request")
	g.setPolicy("routes: {/renamed: {upstream: %q}}", slow)
	g.get("/").want(t, "the other upstream", "api /")
	if used := g.proxy.Slots()["request"]().Used; used != 1 {
		t.Errorf("%d slots are used, want 1", used)
	}
}

func TestRoutes_HostIsRewrittenPerInstance(t *testing.T) {
	t.Parallel()
	echo := func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		fmt.Fprint(w, string(body), r.Host == fmt.Sprint(r.Context().Value(http.LocalAddrContextKey))) //nolint:gosec // no browser reads it
	}
	a, b := httptest.NewServer(http.HandlerFunc(echo)), startUpstream(t, echo)
	g := startGateway(t, "", func(s *configs.Settings) { s.ProxyHost = configs.ProxyHostRewrite })
	g.setPolicy("routes: {/: {upstream: [%q, %q]}}", a.URL, b)
	for i := range 4 {
		if i == 2 {
			a.Close() // a request prepared for this instance now goes to the other one
		}
		g.do("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\nown: ").want(t, strconv.Itoa(i), "own: true")
	}
}

func TestRoutes_AllowlistExampleInManualWorks(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/edge.md")
	if err != nil {
		t.Fatal(err)
	}
	g := startGateway(t, startNamed(t, "api"))
	g.setPolicy("%s", regexp.MustCompile("(?s)\n### An allowlist\n.*?```yaml\n(.*?)```").FindSubmatch(page)[1])
	anon := newCredential(t, auth.Grant{Kind: auth.Anon})
	g.get("/webhooks/payments", "Authorization: Bearer theirs").want(t, "a webhook", "api /webhooks/payments")
	g.get("/admin", "Authorization: Bearer "+anon).want(t, "the anon key", "403")
	g.get("/orders", "Authorization: Bearer "+anon).want(t, "a path without a route", "403")
	g.get("/rest", "apikey: wrong").want(t, "a wrong key", "401")
}

func TestRoutes_NotFoundMentionsLocksOnlyToLockClients(t *testing.T) {
	t.Parallel()
	upstream, _ := startRecorder(t)
	g := startGateway(t, upstream, func(s *configs.Settings) { s.Upstream.Path = "/api" })

	response := g.get("/../locksmiths")
	if response.StatusCode != http.StatusNotFound || !strings.Contains(response.body, "doesn't forward this path") {
		t.Errorf("got status %d and %s, want a 404 that says the path isn't forwarded", response.StatusCode, response.body)
	}

	response = g.get("/../admin", protocol.HeaderLockToken+": 6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11")
	if response.StatusCode != http.StatusNotFound || !strings.Contains(response.body, "Lock endpoints are") {
		t.Errorf("with a lock token: got status %d and %s, want a 404 that names the lock endpoints", response.StatusCode, response.body)
	}

	response = g.get("/../v1/locks/job") // reading a lock takes no token
	if response.StatusCode != http.StatusNotFound || !strings.Contains(response.body, "Lock endpoints are") {
		t.Errorf("with a lock's path: got status %d and %s, want a 404 that names the lock endpoints", response.StatusCode, response.body)
	}
}
