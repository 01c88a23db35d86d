package hooks_test

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/middleware"
)

var preflight = []string{"Origin: https://app.example", "Access-Control-Request-Method: POST"}

func TestFilters_RunInOrderAndOnlyOnForwardedRequests(t *testing.T) {
	t.Parallel()
	var calls testkit.Log
	record := func(name string) fiber.Handler { return doing(func(*fiber.Ctx) { fmt.Fprint(&calls, name) }) }
	p := start(t, setup{
		Config: gateway.Config{
			Filters:        filters{"a": record("a"), "b": record("b"), "c": record("c")},
			FindCredential: func(*fiber.Ctx) (string, error) { fmt.Fprint(&calls, "F"); return "", nil },
		},
		policy: `routes:
  /: {auth: required, filters: [b, a]}
  /admin: {auth: required, filters: [c, a]}
  /none: {auth: required, filters: none}
  /off: {auth: off}
  /optional: {auth: optional}
  /closed: {auth: deny}
  /cors: {auth: off, cors: {origins: [https://app.example]}}`,
	})

	for _, c := range []struct {
		line    string
		headers []string
		status  int
		calls   string
	}{
		{"GET /", []string{p.bearer}, 200, "Fba"},
		{"GET /admin/x", []string{p.bearer}, 200, "Fbac"},
		{"GET /none", []string{p.bearer}, 200, "F"},
		{"GET /off", nil, 200, "ba"},
		{"GET /", nil, 401, "F"},
		{"GET /closed", nil, 403, ""},
		{"GET /none/../admin", []string{p.bearer}, 400, ""},
		{"GET /locks/report", []string{p.bearer}, 200, ""},
		{"OPTIONS /", preflight, 200, ""},
		{"OPTIONS /", preflight[1:], 401, "F"},
		{"OPTIONS /cors", preflight, 204, ""},
		{"OPTIONS /optional", preflight, 200, "ba"},
	} {
		before := len(calls.String())
		status := p.send(c.line, c.headers...).StatusCode
		if got := calls.String()[before:]; status != c.status || got != c.calls {
			t.Errorf("%s: got status %d and hook calls %q, want %d and %q", c.line, status, got, c.status, c.calls)
		}
	}
}

func TestFilters_SeeWhatTheAPIWouldGet(t *testing.T) {
	t.Parallel()
	look := doing(func(c *fiber.Ctx) {
		caller, isKnown := gateway.CallerOf(c)
		c.Set("Url", fmt.Sprint(c.Method(), " ", c.BaseURL(), c.Path(), " ", c.Query("q")))
		c.Set("Caller", fmt.Sprint(c.IP(), " ", isKnown, " ", caller.KeyID))
		c.Set("Names", strings.Join(slices.Sorted(maps.Keys(c.GetReqHeaders())), " "))
		c.Request().RequestURI() // normalizes the request line, which must not count as a change
	})
	s := setup{
		Config:  gateway.Config{Filters: filters{"look": look}, FilterHeaders: []string{"X-Team"}},
		policy:  "routes: {/: {auth: optional, send_secret: true, filters: [look]}}",
		environ: map[string]string{"GATEWAY_UPSTREAM_SECRET": strings.Repeat("u", 32)},
	}
	forged := []string{
		"X-Forwarded-For: 203.0.113.1", "X-Forwarded-Proto: https", "X-Forwarded-Host: shop.example", "X-Url-Scheme: ftp",
		"X-Volcano-Project-Id: 1", "X-Volcano-Gateway-Secret: 1", "X-Team: 1", "Connection: X-Hop", "X-Hop: 1",
	}

	p := start(t, s)
	wantHeaders(t, p.send("GET /a?q=1", forged...).want(200, "").Header, map[string]string{
		"Url": "GET http://api.example/a 1", "Caller": "127.0.0.1 false", "Names": "Host X-Url-Scheme X-Volcano-Request-Id",
	})
	for line, want := range map[string]string{
		"PROPFIND /a%20b?q=x+y": "PROPFIND http://api.example/a%20b x y",
		"get //a/http://b?q=1":  "get http://api.example//a/http://b 1",
		"GET /a?q=http://b/c":   "GET http://api.example/a http://b/c",
	} {
		wantHeaders(t, p.send(line, p.bearer).want(200, "").Header, map[string]string{"Url": want, "Caller": "127.0.0.1 true worker"})
	}

	s.environ["GATEWAY_TRUSTED_PROXIES"] = "127.0.0.1"
	s.environ["GATEWAY_TRUSTED_HEADERS"] = "X-Forwarded-Host"
	wantHeaders(t, start(t, s).send("GET /a?q=1", forged...).want(200, "").Header, map[string]string{
		"Url": "GET https://shop.example/a 1", "Caller": "203.0.113.1 false",
	})
}

func TestFilters_RefusalsAreAuditedButNotBilled(t *testing.T) {
	t.Parallel()
	testkit.AvoidMidnight(time.Minute)
	all := filters{
		"pass":  doing(func(c *fiber.Ctx) { c.Set("X-Frame-Options", "DENY") }),
		"error": func(*fiber.Ctx) error { return fmt.Errorf("private: %w", fiber.NewError(403, "Only from the office.")) },
		"login": func(c *fiber.Ctx) error { return c.Redirect("/login") },
		"early": func(c *fiber.Ctx) error { return c.Status(403).Next() },
		"late":  func(c *fiber.Ctx) error { return errors.Join(c.Next(), fiber.ErrConflict) },
		"page":  func(c *fiber.Ctx) error { return errors.Join(c.Next(), c.Status(404).Type("html").SendString("<p>no")) },
		"deaf":  func(c *fiber.Ctx) error { _ = c.Next(); return nil },
	}
	p := start(t, setup{
		Config: gateway.Config{Filters: all},
		policy: "default: {requests_per_minute: 100, requests_per_day: 1, credits_per_day: 5}\n" + strings.ReplaceAll(
			routeEach("pass", "pass-error", "pass-login", "pass-early-error", "pass-late", "pass-page", "pass-deaf-error"), "auth:", "cost: 5, auth:"),
	})

	for _, c := range []struct {
		path               string
		status             int
		code, body, reason string
	}{
		{
			path: "/pass-error", status: 403, code: "refused",
			body:   `{"error":"Only from the office.","code":"refused","request_id":"ID"}`,
			reason: "filter error: Only from the office.",
		},
		{
			path: "/pass-deaf-error", status: 403, code: "refused",
			body:   `{"error":"Only from the office.","code":"refused","request_id":"ID"}`,
			reason: "filter error: Only from the office.",
		},
		{
			path: "/pass-late", status: 409, code: "refused",
			body:   `{"error":"Conflict","code":"refused","request_id":"ID"}`,
			reason: "filter late: Conflict",
		},
		{path: "/pass-login", status: 302, reason: "filter login: responded with 302"},
		{path: "/pass-early-error", status: 403, reason: "filter early: responded with 403"},
		{path: "/pass-page", status: 404, body: "<p>no", reason: "filter page: responded with 404"},
	} {
		r := p.send("GET "+c.path, p.bearer, "Origin: https://other.example").want(c.status, c.code)
		if strings.ReplaceAll(r.body, r.id(), "ID") != c.body {
			t.Errorf("GET %s: got body %q, want %q", c.path, r.body, c.body)
		}
		wantHeaders(t, r.Header, map[string]string{"X-Frame-Options": "DENY", "Access-Control-Allow-Credentials": ""})
		p.wantLine(p.audit, r.id(), `"code":"refused"`, `"reason":"`+c.reason+`"`, `"key_id":"worker"`)
	}
	p.wantNothingForwarded()

	p.send("GET /pass", p.bearer).want(200, "") // the refusals used none of the daily request or credit quota
	p.send("GET /pass", p.bearer).want(429, "rate_limited")
}

func TestFilters_RefusalKeepsTokensOutOfTheAuditLog(t *testing.T) {
	t.Parallel()
	refuse := func(c *fiber.Ctx) error { return fiber.NewError(403, "unknown session "+c.Get("X-Session")) }
	p := start(t, setup{Config: gateway.Config{Filters: filters{"a": refuse}}, policy: oneFilter})

	p.wantLine(p.audit, p.send("GET /", p.bearer, "X-Session: "+p.key).want(403, "refused").id())
	if log := p.audit.String(); strings.Contains(log, "eyJ") || !strings.Contains(log, "[token]") {
		t.Errorf("a filter's message with a token is logged as %s, want [token] in its place", log)
	}
}

func TestFilters_RefusalCountsTowardRateLimit(t *testing.T) {
	t.Parallel()
	p := start(t, setup{
		Config: gateway.Config{Filters: filters{"no": func(*fiber.Ctx) error { return fiber.ErrForbidden }}},
		policy: "default: {requests_per_minute: 1}\n" + routeEach("no"),
	})

	p.send("GET /no", p.bearer).want(403, "refused")
	if second, third := p.send("GET /no", p.bearer), p.send("GET /no", p.bearer); second.StatusCode != 429 && third.StatusCode != 429 {
		t.Errorf("two more requests: got %d and %d, want at least one 429, even if a new minute started", second.StatusCode, third.StatusCode)
	}
}

func TestFilters_FailureOrMisuseReturns500(t *testing.T) {
	t.Parallel()
	const target, body = "changed the method, the path or the query", "accessed the request body"
	cases := map[string]struct {
		filter fiber.Handler
		cause  string
	}{
		"error": {func(*fiber.Ctx) error { return errors.New("no database") }, "no database"},
		"late":  {func(c *fiber.Ctx) error { return errors.Join(c.Next(), errors.New("no database")) }, "no database"},
		"problem": {func(*fiber.Ctx) error {
			return &middleware.ErrorResponse{Status: fiber.StatusForbidden, Text: "no database"}
		}, "no database"},
		"lowError":   {func(*fiber.Ctx) error { return fiber.NewError(200, "no database") }, "no database"},
		"leak":       {func(c *fiber.Ctx) error { return errors.New("bad " + c.Get("Authorization")) }, "bad Bearer"},
		"panic":      {func(c *fiber.Ctx) error { _ = c.Next(); panic("no database") }, "panic: no database"},
		"exit":       {func(*fiber.Ctx) error { runtime.Goexit(); return nil }, "Goexit"},
		"nothing":    {func(*fiber.Ctx) error { return nil }, "returned without c.Next()"},
		"twice":      {func(c *fiber.Ctx) error { _ = c.Next(); return c.Next() }, "twice"},
		"ok":         {func(c *fiber.Ctx) error { return c.SendString("no database") }, "without a status from 300"},
		"status":     {func(c *fiber.Ctx) error { return c.Status(200).Next() }, "without a status from 300"},
		"lateStatus": {func(c *fiber.Ctx) error { defer c.Status(201); return c.Next() }, "without a status from 300"},
		"stream":     {func(c *fiber.Ctx) error { return c.Status(403).SendStream(strings.NewReader("a")) }, "streamed"},
		"writer":     {doing(func(c *fiber.Ctx) { c.Context().SetBodyStreamWriter(func(*bufio.Writer) {}) }), "streamed"},
		"hijack":     {doing(func(c *fiber.Ctx) { c.Context().Hijack(func(net.Conn) {}) }), "took over"},
		"body":       {doing(func(c *fiber.Ctx) { c.Body() }), body},
		"form":       {func(c *fiber.Ctx) error { c.FormValue("token"); return fiber.ErrForbidden }, body},
		"reader":     {doing(func(c *fiber.Ctx) { _, _ = io.ReadAll(c.Context().RequestBodyStream()) }), body},
		"setBody":    {doing(func(c *fiber.Ctx) { c.Request().SetBodyString("a") }), body},
		"method":     {doing(func(c *fiber.Ctx) { c.Method("PUT") }), target},
		"rawMethod":  {doing(func(c *fiber.Ctx) { c.Request().Header.SetMethod("PUT") }), target},
		"path":       {doing(func(c *fiber.Ctx) { c.Path("/b") }), target},
		"uri":        {doing(func(c *fiber.Ctx) { c.Request().SetRequestURI("/b") }), target},
		"rawURI":     {doing(func(c *fiber.Ctx) { c.Request().Header.SetRequestURI("/b") }), target},
		"query":      {doing(func(c *fiber.Ctx) { c.Context().QueryArgs().Set("a", "b") }), target},
		"unlisted":   {doing(func(c *fiber.Ctx) { c.Request().Header.Set("X-Other", "1") }), "X-Other; list it"},
		"identity":   {doing(func(c *fiber.Ctx) { c.Request().Header.Set("X-Volcano-Role", "1") }), "belongs to the gateway"},
		"host":       {doing(func(c *fiber.Ctx) { c.Request().Header.SetHost("b") }), "belongs to the gateway"},
		"control":    {doing(func(c *fiber.Ctx) { c.Request().Header.Set("X-Team", "a\x00") }), "has invalid characters"},
		"length":     {doing(func(c *fiber.Ctx) { c.Set("Content-Length", "1") }), "response header Content-Length"},
		"encoding":   {doing(func(c *fiber.Ctx) { c.Set("Content-Encoding", "gzip") }), "response header Content-Encoding"},
		"missing":    {nil, "no such filter"},
	}

	// The "deaf" filter ignores errors from c.Next. Wrapping a failing filter in it must not hide the failure.
	all := filters{"deaf": func(c *fiber.Ctx) error { _ = c.Next(); return nil }}
	var routes []string
	for name, c := range cases {
		routes = append(routes, name, "deaf-"+name)
		if c.filter != nil {
			all[name] = c.filter
		}
	}
	p := start(t, setup{Config: gateway.Config{Filters: all, FilterHeaders: []string{"X-Team"}}, policy: routeEach(routes...)})

	for _, route := range routes {
		name := strings.TrimPrefix(route, "deaf-")
		s := p.begin("POST /"+route, p.bearer, "Content-Type: application/x-www-form-urlencoded", "Content-Length: 3")
		fmt.Fprint(s, "a=b")

		r := s.response().want(500, "internal")
		if strings.Contains(r.body, "no database") {
			t.Errorf("%s: the client sees the cause: %s", route, r.body)
		}
		p.wantLine(p.log, r.id(), name+": ", cases[name].cause)
	}

	p.wantNothingForwarded()
	if p.log.Count(p.key) > 0 {
		t.Errorf("the service log contains the key:\n%s", p.log)
	}
}

func TestFilters_RunOnceAndCanRefuseBeforeBodyIsSent(t *testing.T) {
	t.Parallel()
	var calls atomic.Int64
	team := func(c *fiber.Ctx) error {
		calls.Add(1)
		c.Request().Header.Set("X-Team", "red")
		c.Set("X-Seen", c.Get("Content-Length"))
		if c.Query("refuse") != "" {
			return c.SendStatus(403)
		}
		return c.Next()
	}
	p := start(t, setup{
		Config: gateway.Config{
			Filters: filters{"team": team}, FilterHeaders: []string{"X-Team"},
			FindCredential: func(c *fiber.Ctx) (string, error) { calls.Add(1); return c.Cookies("session"), nil },
		},
		policy: routeEach("team"),
		api: func(w http.ResponseWriter, r *http.Request) {
			size, _ := io.Copy(io.Discard, r.Body)           // a read error shows up as a wrong size
			fmt.Fprint(w, r.Header.Get("X-Team"), " ", size) //nolint:gosec // no browser reads it
		},
	})
	headers := []string{"Cookie: session=" + p.key, "Expect: 100-continue", "Content-Length: 100000"}

	p.send("PUT /team?refuse=1", headers...).want(403, "")

	s := p.begin("PUT /team", headers...)
	s.response().want(100, "")
	fmt.Fprint(s, strings.Repeat("a", 100_000))
	if r := s.response().want(200, ""); r.body != "red 100000" || r.Header.Get("X-Seen") != "100000" || calls.Load() != 4 {
		t.Errorf("upload: got body %q, headers %v and %d hook calls, want \"red 100000\", X-Seen: 100000 and 4 calls", r.body, r.Header, calls.Load())
	}
}

func TestFilters_RetainedStringsStayValidAfterRequest(t *testing.T) {
	t.Parallel()
	kept := make(chan string, 20)
	p := start(t, setup{
		Config: gateway.Config{Filters: filters{"keep": doing(func(c *fiber.Ctx) { kept <- c.Path() })}},
		policy: routeEach("keep"),
	})

	var paths []string
	for range cap(kept) {
		paths = append(paths, "/keep/"+uuid.NewString())
		p.send("GET "+paths[len(paths)-1], p.bearer).want(200, "")
	}
	for _, want := range paths {
		if got := <-kept; got != want {
			t.Fatalf("the path %s retained by a filter changed to %s, want it unchanged", want, got)
		}
	}
}

// NTLM authenticates a connection, so the next request on it would run as the same user.
func TestFilters_NTLMLoginPreventsUpstreamConnectionReuse(t *testing.T) {
	t.Parallel()
	login := doing(func(c *fiber.Ctx) { c.Request().Header.Set("Authorization", "NTLM TlRMTVNTUAAD") })
	p := start(t, setup{Config: gateway.Config{Filters: filters{"login": login}}, policy: routeEach("login")})

	// Use one client connection so that the first exchange ends before the second begins.
	s := p.begin("GET /login", p.bearer)
	s.response().want(200, "")
	fmt.Fprint(s, "GET /other HTTP/1.1\r\nHost: api.example\r\n\r\n")
	s.response().want(200, "")

	if got := p.forwarded(); got[0].RemoteAddr == got[1].RemoteAddr {
		t.Error("an unauthenticated request reached the API on the connection that a filter logged in with NTLM, want a new connection")
	}
}

func TestHooks_Warnings(t *testing.T) {
	t.Parallel()
	p := start(t, setup{
		Config: gateway.Config{Filters: filters{"used": pass, "unused": pass}, FindCredential: fromCookie},
		policy: "routes: {/: {auth: off, filters: [used]}}",
	})
	p.wantLine(p.log, `unused\" of this program: has no effect`)
	p.wantLine(p.log, "FindCredential: has no effect")

	p.setPolicy("routes: {/: {auth: required, filters: [used, unused]}, /a: {auth: off, filters: typo}, /a/b: {auth: off}}")
	for range 2 {
		p.Guard()
		p.Handler()
	}
	for _, text := range []string{
		"this program: has no", "FindCredential: has no", "has no filter typo", "Credential: have no effect on Guard", "no effect on Handler",
	} {
		if count := p.log.Count(text); count != 1 {
			t.Errorf("got %d warnings containing %q, want 1:\n%s", count, text, p.log)
		}
	}
	wantText(t, p.admin("/routes"), "filters: used, unused, typo (from /a)")

	plain := start(t, setup{policy: "routes: {/a: {auth: off, filters: team}}"})
	plain.wantLine(plain.log, "has no filter team", "run the Go program that defines the filter", "forward these requests without the filter's checks")
	plain.send("GET /a").want(500, "internal")
	plain.wantLine(plain.log, `has no such filter: add it to its Filters"`)
	plain.send("GET /b").want(200, "")
}

func TestNew_RejectsNilFiltersAndInvalidFilterHeaders(t *testing.T) {
	t.Parallel()
	refused := []string{
		"", "+", "X Team", "Host", "+Content-Length", "Transfer_Encoding", "Content-Encoding", "Connection", "Upgrade", "X-Volcano-Plan",
		"x_volcano_role", "X-Forwarded-For", "Traceparent", "X-HTTP-Method-Override", "X-Original-URL", "Cookie", "+X-Team", "X_Team",
	}
	accepted := []string{"X-Team", "X-Team", "+Authorization", "X-Forwarded-User", "+Accept-Language"}

	_, err := gateway.New(gateway.Config{Filters: filters{"empty": nil}, FilterHeaders: slices.Concat(accepted, refused)})
	if err == nil {
		t.Fatal("New with invalid filters and headers succeeded, want an error")
	}
	wantText(t, err.Error(), `Filters: "empty" is nil`)
	for _, name := range refused {
		wantText(t, err.Error(), fmt.Sprintf("FilterHeaders: %q", name))
	}
	if count := strings.Count(err.Error(), "FilterHeaders:"); count != len(refused) {
		t.Errorf("New refused %d headers, want %d: %v", count, len(refused), err)
	}
}
