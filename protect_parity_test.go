package gateway_test

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
)

const sharedPolicy = `
send_plan: true
default: {requests_per_day: 1000, routes: {/once: {requests_per_day: 1}}}
routes:
  /: {auth: required, api_ignores_method_field: true}
  /open: {auth: off}
  /maybe: {auth: optional}
  /closed: {auth: deny}
  /workers: {auth: service_role}
  /public: {auth: {roles: [anon]}}
  /office: {allowed_ips: [192.0.2.1]}
  /keyed: {key_header: X-Api-Key}
  /small: {max_body: 10B}
  /buffered: {cost: 3}
  /streamed: {buffer_body: false, cost: 3}
  /once: {auth: required}
  /free: {billable: false}
  /fixed: {cost: 3}
  /by-header: {cost: 5, cost_header: X-Cost}
  /by-field: {cost: 5, cost_field: tokens}
  /report: {lock: report}
  /web: {cors: {origins: ["https://shop.example"]}}
  /own-cors: {preflight: forward}
  /filtered: {filters: [missing]}
  DELETE /items/*: {auth: service_role}
`

// addAPI adds the handlers that serve as the proxy's upstream and as the protected app.
func addAPI(app *fiber.App) {
	app.All("/*", func(c *fiber.Ctx) error {
		if status := c.QueryInt("fail"); status > 0 {
			if cost := c.Query("cost"); cost != "" {
				c.Set("X-Cost", cost)
			}
			return fiber.NewError(status, "secret")
		}

		_ = c.Body() // like most handlers, this one waits for the body, and can't tell if reading it failed
		c.Set("Content-Disposition", "inline")
		c.Set("X-Cost", cmp.Or(c.Get("X-Cost"), c.Query("cost", "1")))
		seen := fiber.Map{"tokens": 7}
		for name, values := range c.GetReqHeaders() {
			if strings.Contains(strings.ToLower(name), "volcano") && name != "X-Volcano-Via" && name != "X-Volcano-Counted" {
				seen[name] = values
			}
		}
		return c.JSON(seen)
	})
}

// startBoth returns a proxy in front of an API, and the same API behind Protect.
func startBoth(t *testing.T, policy string, add func(*fiber.App)) map[string]*site {
	return startBothWith(t, fiber.Config{}, policy, add)
}

// startBothWith is like startBoth, with a configuration for the protected app.
func startBothWith(t *testing.T, config fiber.Config, policy string, add func(*fiber.App)) map[string]*site {
	upstream := newApp(fiber.Config{BodyLimit: 32 * mib})
	add(upstream)
	proxy := newSite(t, policy, "GATEWAY_UPSTREAM="+serveApp(t, upstream))
	public, admin := listen(t), listen(t)
	proxy.url = "http://" + public.Addr().String()

	ctx, stop := context.WithCancel(context.Background())
	served := make(chan error, 1)
	go func() { served <- proxy.Serve(ctx, public, admin) }()
	t.Cleanup(func() {
		stop()
		must(t, <-served)
	})

	inApp, app := newSite(t, policy), newApp(config)
	inApp.Protect(app)
	add(app)
	inApp.url = serveApp(t, app)
	return map[string]*site{"proxy": proxy, "app": inApp}
}

// parityCase is a request that the proxy and a protected app must treat alike. Each case has its own project.
type parityCase struct {
	name    string
	line    string
	role    auth.Kind // empty for no credential
	keyIn   string    // default: Authorization
	headers []string
	body    string
	chunked bool
	isCut   bool   // true if the client stops sending before the end of the body
	lock    string // a lock to acquire and name in the fence
	isTwice bool   // true if the request is sent twice, and the second response is checked

	wantStatus int
	wantCode   string
	wantBill   bill
}

func parityCases() []parityCase {
	const service, user, anon = auth.ServiceRole, auth.AuthUser, auth.Anon
	one := bill{Requests: 1}
	forged := []string{"X-Volcano-Project-Id", uuid.NewString(), "X_Volcano_Role", "service_role", "X-Volcano-Plan", "gold"}
	preflightFrom := func(origin string) []string {
		return []string{"Origin", origin, "Access-Control-Request-Method", "POST"}
	}
	fromShop := []string{"Origin", "https://shop.example"}

	return []parityCase{
		{name: "key", line: "GET /a", role: service, wantStatus: 200, wantBill: one},
		{name: "no key", line: "GET /a", wantStatus: 401, wantCode: "unauthorized"},
		{name: "anon key", line: "GET /a", role: anon, wantStatus: 403, wantCode: "forbidden"},
		{name: "anon key where allowed", line: "GET /public", role: anon, wantStatus: 200, wantBill: one},
		{name: "open route", line: "GET /open", role: service, wantStatus: 200},
		{name: "optional key", line: "GET /maybe", role: user, wantStatus: 200, wantBill: one},
		{name: "denied route", line: "GET /closed", role: service, wantStatus: 403, wantCode: "forbidden"},
		{name: "wrong role", line: "GET /workers", role: user, wantStatus: 403, wantCode: "forbidden"},
		{name: "stricter method", line: "DELETE /items/1", role: user, wantStatus: 403, wantCode: "forbidden"},
		{name: "suffix", line: "GET /workers.json", role: user, wantStatus: 403, wantCode: "forbidden"},
		{name: "other address", line: "GET /office", role: service, wantStatus: 403, wantCode: "forbidden"},
		{name: "key in another header", line: "GET /keyed", role: service, keyIn: "X-Api-Key", wantStatus: 200, wantBill: one},

		{name: "double slash", line: "GET //closed", role: service, wantStatus: 400, wantCode: "invalid_request"},
		{name: "escaped letter", line: "GET /%63losed", role: service, wantStatus: 400, wantCode: "invalid_request"},
		{name: "capital letter", line: "GET /Closed", role: service, wantStatus: 400, wantCode: "invalid_request"},
		{name: "dot segments", line: "GET /open/../a", wantStatus: 400, wantCode: "invalid_request"},
		{name: "ordinary escape", line: "GET /open/a%20b.txt", wantStatus: 200},

		{name: "forged identity", line: "GET /a", role: user, headers: forged, wantStatus: 200, wantBill: one},
		{name: "forged identity on an open route", line: "GET /open", headers: forged, wantStatus: 200},

		{name: "lock held", line: "PUT /report", role: service, lock: "report", wantStatus: 200, wantBill: one},
		{name: "no lock", line: "PUT /report", role: service, wantStatus: 428, wantCode: "lock_required"},
		{name: "other lock", line: "PUT /report", role: service, lock: "other", wantStatus: 428, wantCode: "lock_required"},
		{name: "stale fence", line: "PUT /report", role: service, headers: []string{"X-Volcano-Fence", "report=1"}, wantStatus: 412, wantCode: "lease_ended"},

		{name: "small body", line: "POST /small", role: service, body: "0123456789", wantStatus: 200, wantBill: one},
		{name: "large body", line: "POST /small", role: service, body: "0123456789a", wantStatus: 413, wantCode: "payload_too_large"},
		{name: "large chunked body", line: "POST /small", role: service, body: "0123456789a", chunked: true, wantStatus: 413, wantCode: "payload_too_large"},
		{name: "route limit", line: "GET /once", role: service, isTwice: true, wantStatus: 429, wantCode: "rate_limited", wantBill: bill{Requests: 1, Limited: 1}},

		{name: "not billable", line: "GET /free", role: service, wantStatus: 200},
		{name: "fixed cost", line: "GET /fixed", role: service, wantStatus: 200, wantBill: bill{Requests: 1, Credits: 3}},
		{name: "failure is free", line: "GET /fixed?fail=500", role: service, wantStatus: 500, wantBill: bill{Requests: 1, Failed: 1}},
		{name: "client's error is free", line: "GET /fixed?fail=404", role: service, wantStatus: 404, wantBill: bill{Requests: 1}},
		{name: "priced error", line: "GET /by-header?fail=404&cost=2", role: service, wantStatus: 404, wantBill: bill{Requests: 1, Credits: 2}},
		{name: "cost header", line: "GET /by-header?cost=9", role: service, wantStatus: 200, wantBill: bill{Requests: 1, Credits: 9}},
		{name: "echoed cost header", line: "GET /by-header?cost=9", role: service, headers: []string{"X-Cost", "0"}, wantStatus: 200, wantBill: bill{Requests: 1, Credits: 9}},
		{name: "cost field", line: "GET /by-field", role: service, wantStatus: 200, wantBill: bill{Requests: 1, Credits: 7}},

		{name: "preflight", line: "OPTIONS /a", headers: preflightFrom("https://shop.example"), wantStatus: 401, wantCode: "unauthorized"},
		{name: "answered preflight", line: "OPTIONS /web", headers: preflightFrom("https://shop.example"), wantStatus: 204},
		{name: "preflight from another origin", line: "OPTIONS /web", headers: preflightFrom("https://other.example"), wantStatus: 403, wantCode: "forbidden"},
		{name: "cross-origin request", line: "GET /web", role: user, headers: fromShop, wantStatus: 200, wantBill: one},
		{name: "cross-origin refusal", line: "GET /web", headers: fromShop, wantStatus: 401, wantCode: "unauthorized"},
		{name: "forwarded preflight", line: "OPTIONS /own-cors", headers: preflightFrom("https://shop.example"), wantStatus: 200},
		{name: "failed preflight", line: "OPTIONS /own-cors?fail=404", headers: preflightFrom("https://shop.example"), wantStatus: 404},

		{name: "missing filter", line: "GET /filtered", role: service, wantStatus: 500, wantCode: "internal"},
	}
}

// brokenUploads returns cases that reach the gateway only if the app sets StreamRequestBody.
func brokenUploads() []parityCase {
	const service, invalid = auth.ServiceRole, "invalid_request"
	part, one := strings.Repeat("x", 2*mib), bill{Requests: 1}

	return []parityCase{
		{name: "buffered part", line: "POST /buffered", role: service, body: part, isCut: true, wantStatus: 400, wantCode: invalid},
		{name: "buffered chunks", line: "POST /buffered", role: service, body: part, chunked: true, isCut: true, wantStatus: 400, wantCode: invalid},
		{name: "streamed part", line: "POST /streamed", role: service, body: part, isCut: true, wantStatus: 400, wantCode: invalid, wantBill: one},
		{name: "streamed chunks", line: "POST /streamed", role: service, body: part, chunked: true, isCut: true, wantStatus: 400, wantCode: invalid, wantBill: one},
	}
}

// outcome is what a client, the API and the operator see of a request, apart from times and ids.
type outcome struct {
	Status  int
	Code    string
	Body    map[string]any    // for an admitted request, the identity headers that the API saw
	Headers map[string]string // response headers that the route determines
	Events  []audit.Event
}

func (c parityCase) send(s *site, key string, headers []string) *http.Response {
	if c.isCut {
		return s.sendPart(c.line, key, c.body, c.chunked, headers...)
	}

	var body io.Reader = strings.NewReader(c.body)
	if c.chunked {
		body = io.MultiReader(body) // hides the length
	}
	return s.open(c.line, key, body, headers...)
}

func (c parityCase) run(t *testing.T, s *site, key, requestID string) outcome {
	headers := slices.Clone(c.headers)
	if c.lock != "" {
		headers = append(headers, "X-Volcano-Fence", s.fence(c.lock, key))
	}
	if c.keyIn != "" {
		headers = append(headers, c.keyIn, key)
		key = ""
	}
	if c.isTwice {
		readAll(t, s.open(c.line, key, nil, headers...))
	}

	response := c.send(s, key, append(headers, "X-Volcano-Request-Id", requestID))

	got := outcome{Status: response.StatusCode, Headers: map[string]string{}}
	if text := readAll(t, response); text != "" && json.Unmarshal([]byte(text), &got.Body) != nil {
		got.Body = map[string]any{"text": text}
	}
	got.Code, _ = got.Body["code"].(string)
	for _, name := range []string{"X-Volcano-Fence", "X-Volcano-Fence-Expires", "error"} { // each store has its own leases and times
		if got.Body[name] != nil {
			got.Body[name] = "present"
		}
	}

	names := []string{"Www-Authenticate", "X-Ratelimit-Limit", "Content-Disposition"}
	if !c.isCut { // an app can't tell a handler's own headers from those that middleware adds to every response
		names = append(names, "X-Cost")
	}
	if strings.Contains(c.line, "/web") && c.wantStatus != http.StatusForbidden {
		names = append(names, "Access-Control-Allow-Origin", "Access-Control-Allow-Methods")
	}
	for _, name := range names {
		got.Headers[name] = response.Header.Get(name)
	}

	for _, e := range s.events(requestID) {
		got.Events = append(got.Events, audit.Event{
			Operation: e.Operation, Method: e.Method, Path: e.Path, Route: e.Route, Status: e.Status, Code: e.Code, Limit: e.Limit,
			ProjectID: e.ProjectID, KeyID: e.KeyID, CredentialKind: e.CredentialKind, UserID: e.UserID, Client: e.Client,
			LockKey: e.LockKey, Credits: e.Credits, CostEstimated: e.CostEstimated, QuotaLimit: e.QuotaLimit,
		})
	}
	return got
}

func TestProtect_DecidesBillsAndAuditsLikeTheProxy(t *testing.T) {
	t.Parallel()
	wantParity(t, fiber.Config{}, parityCases())
}

func TestProtect_TreatsBrokenUploadsLikeTheProxy(t *testing.T) {
	t.Parallel()
	wantParity(t, fiber.Config{StreamRequestBody: true}, brokenUploads())
}

func wantParity(t *testing.T, config fiber.Config, cases []parityCase) {
	testkit.AvoidMidnight(time.Minute)
	sites := startBothWith(t, config, sharedPolicy, addAPI)

	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			project, requestID, key := uuid.New(), uuid.NewString(), ""
			if c.role != "" {
				key = sites["app"].Key(auth.Grant{Kind: c.role, Project: project, UserID: "ann"})
			}

			seen := map[string]string{}
			for _, name := range slices.Sorted(maps.Keys(sites)) {
				s := *sites[name]
				s.t = t
				got := c.run(t, &s, key, requestID)
				if got.Status != c.wantStatus || got.Code != c.wantCode {
					t.Errorf("%s, %s: got %d %q, want %d %q", name, c.line, got.Status, got.Code, c.wantStatus, c.wantCode)
				}
				if got := testkit.Await(c.wantBill, func() bill { return s.billOf(project) }); got != c.wantBill {
					t.Errorf("%s, %s: got the bill %+v, want %+v", name, c.line, got, c.wantBill)
				}

				text, err := json.Marshal(got)
				must(t, err)
				seen[name] = string(text)
			}

			if seen["app"] != seen["proxy"] {
				t.Errorf("%s: got different outcomes:\n  app: %s\nproxy: %s", c.line, seen["app"], seen["proxy"])
			}
		})
	}
}
