package assembly_test

import (
	"context"
	"crypto/ed25519"
	"encoding/base64"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/golang-jwt/jwt/v5"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/stores"
)

const accessPolicy = `
unlisted_projects: deny
routes:
  /off:       {auth: off}
  /optional:  {auth: optional}
  /required:  {auth: required}
  /service:   {auth: service_role}
  /users:     {auth: {roles: [authenticated]}, preflight: forward}
  /visitors:  {auth: {roles: [anon, anonymous]}, preflight: refuse}
  /ours:      {auth: {roles: [service_role, authenticated], projects: [OURS, SUSPENDED, PARTLY, FULLY, UNLISTED]}}
  /admin:     {auth: {roles: [service_role], projects: [OURS], permissions: [admin, audit]}}
  /dashboard: {auth: {roles: [service_role]}, preflight: forward}
  /noroles:   {auth: {roles: []}}
  /noproject: {auth: {roles: [anon, service_role], projects: []}}
  /deny:      {auth: deny}
issuers:
  login: {jwks_url: KEYS, audience: api, project: OURS}
  ci:    {jwks_url: KEYS, audience: api, project: OURS, role: service_role, subjects: [someone], permissions: ["*"]}
  both:
    jwks_url: KEYS
    rules:
      - {audience: api, subjects: [someone], project: OURS, role: service_role, permissions: [locks.manage]}
      - {audience: api, project: OURS}
  staff:
    jwks_url: KEYS
    rules:
      - {audience: api, subjects: [someone], project: MANAGER, role: service_role, permissions: [registry.manage]}
projects:
  MANAGER:   {revoked_keys: [revoked]}
  RETIRED:   {suspended: partly}
  OURS:      {revoked_keys: [revoked]}
  THEIRS:    {}
  SUSPENDED: {suspended: true}
  PARTLY:    {suspended: partly}
  FULLY:     {suspended: fully}
`

// These tables list the expected outcome for each credential (row) and route (column). "in" means that the request
// reaches the API, and a number is the status of the refusal.
const (
	plainRequests = `
	            off optional required service users visitors ours admin dashboard noroles noproject deny
	none        in  in       401      401     401   401      401  401   401       401     401       403
	forged      in  401      401      401     401   401      401  401   401       401     401       403
	expired     in  401      401      401     401   401      401  401   401       401     401       403
	revoked     in  401      401      401     401   401      401  401   401       401     401       403
	platform    in  in       401      401     401   401      401  401   401       401     401       403
	anon        in  in       403      403     403   in       403  403   403       403     403       403
	anon+all    in  in       403      403     403   in       403  403   403       403     403       403
	guest       in  in       in       403     403   in       403  403   403       403     403       403
	user        in  in       in       403     in    403      in   403   403       403     403       403
	theirUser   in  in       in       403     in    403      403  403   403       403     403       403
	issuerUser  in  in       in       403     in    403      in   403   403       403     403       403
	issuerCI    in  in       in       in      403   403      in   in    in        403     403       403
	issuerLocks in  in       in       in      403   403      in   403   in        403     403       403
	key         in  in       in       in      403   403      in   in    in        403     403       403
	lockKey     in  in       in       in      403   403      in   403   in        403     403       403
	halfAdmin   in  in       in       in      403   403      in   403   in        403     403       403
	adminKey    in  in       in       in      403   403      in   in    in        403     403       403
	theirKey    in  in       in       in      403   403      403  403   in        403     403       403
	suspended   in  403      403      403     403   403      403  403   403       403     403       403
	partly      in  in       in       in      403   403      403  403   403       403     403       403
	fully       in  403      403      403     403   403      403  403   403       403     403       403
	fullyUser   in  403      403      403     403   403      403  403   403       403     403       403
	unlisted    in  403      403      403     403   403      403  403   403       403     403       403
	unlistedWeb in  403      403      403     403   403      403  403   403       403     403       403
	manager     in  in       in       in      403   403      403  403   in        403     403       403
	issued      in  in       in       in      403   403      403  403   in        403     403       403
	issuedAnon  in  in       403      403     403   in       403  403   403       403     403       403
	issuedEnded in  401      401      401     401   401      401  401   401       401     401       403
	adopted     in  in       in       in      403   403      403  403   in        403     403       403
	adoptedHex  in  in       403      403     403   in       403  403   403       403     403       403
	adoptedEnd  in  401      401      401     401   401      401  401   401       401     401       403
	notIssued   in  401      401      401     401   401      401  401   401       401     401       403
	registered  in  in       in       403     in    403      403  403   403       403     403       403
	removed     in  403      403      403     403   403      403  403   403       403     403       403`

	// Event streams and WebSockets have the same outcomes as plain requests, except in these rows.
	streams = `
	            off optional required service users visitors ours admin dashboard noroles noproject deny
	suspended   in  403      403      403     403   403      403  403   403       403     403       403
	partly      in  403      403      403     403   403      403  403   403       403     403       403`

	// Each request is fenced with its project's current lease, if the project can hold one.
	fencedRequests = `
	            off optional required service users visitors ours admin dashboard noroles noproject deny
	none        401 401      401      401     401   401      401  401   401       401     401       403
	forged      401 401      401      401     401   401      401  401   401       401     401       403
	expired     401 401      401      401     401   401      401  401   401       401     401       403
	revoked     401 401      401      401     401   401      401  401   401       401     401       403
	platform    403 403      401      401     401   401      401  401   401       401     401       403
	anon        403 403      403      403     403   403      403  403   403       403     403       403
	anon+all    403 403      403      403     403   403      403  403   403       403     403       403
	guest       403 403      403      403     403   403      403  403   403       403     403       403
	user        403 403      403      403     403   403      403  403   403       403     403       403
	theirUser   403 403      403      403     403   403      403  403   403       403     403       403
	issuerUser  403 403      403      403     403   403      403  403   403       403     403       403
	issuerCI    in  in       in       in      403   403      in   in    in        403     403       403
	issuerLocks in  in       in       in      403   403      in   403   in        403     403       403
	key         in  in       in       in      403   403      in   in    in        403     403       403
	lockKey     in  in       in       in      403   403      in   403   in        403     403       403
	halfAdmin   403 403      403      403     403   403      403  403   403       403     403       403
	adminKey    403 403      403      403     403   403      403  403   403       403     403       403
	theirKey    in  in       in       in      403   403      403  403   in        403     403       403
	suspended   403 403      403      403     403   403      403  403   403       403     403       403
	partly      403 403      403      403     403   403      403  403   403       403     403       403
	fully       403 403      403      403     403   403      403  403   403       403     403       403
	fullyUser   403 403      403      403     403   403      403  403   403       403     403       403
	unlisted    403 403      403      403     403   403      403  403   403       403     403       403
	unlistedWeb 403 403      403      403     403   403      403  403   403       403     403       403
	manager     403 403      403      403     403   403      403  403   403       403     403       403
	issued      in  in       in       in      403   403      403  403   in        403     403       403
	issuedAnon  403 403      403      403     403   403      403  403   403       403     403       403
	issuedEnded 401 401      401      401     401   401      401  401   401       401     401       403
	adopted     in  in       in       in      403   403      403  403   in        403     403       403
	adoptedHex  403 403      403      403     403   403      403  403   403       403     403       403
	adoptedEnd  401 401      401      401     401   401      401  401   401       401     401       403
	notIssued   401 401      401      401     401   401      401  401   401       401     401       403
	registered  403 403      403      403     403   403      403  403   403       403     403       403
	removed     403 403      403      403     403   403      403  403   403       403     403       403`

	// The columns are registry API calls. A credential without a row gets 403 for every call.
	registryCalls = `
	               list changes create show change issue keys expire revoke remove accept
	manager        200  200     201    200  200    201   200  200    200    200    200
	none           401  401     401    401  401    401   401  401    401    401    401
	forged         401  401     401    401  401    401   401  401    401    401    401
	expired        401  401     401    401  401    401   401  401    401    401    401
	revoked        401  401     401    401  401    401   401  401    401    401    401
	issuedEnded    401  401     401    401  401    401   401  401    401    401    401
	adoptedEnd     401  401     401    401  401    401   401  401    401    401    401
	notIssued      401  401     401    401  401    401   401  401    401    401    401
	managerExpired 401  401     401    401  401    401   401  401    401    401    401
	managerRevoked 401  401     401    401  401    401   401  401    401    401    401`

	// "cors" means that the client gets only the status and the CORS headers. These routes forward preflights with
	// any credential. Other routes, and all guards, treat a preflight as a plain request.
	forwardedPreflights = `
	            off optional users dashboard
	*           in  in       cors  cors`
)

// parseTable returns a table's cells, keyed by "ROW COLUMN".
func parseTable(table string) map[string]string {
	lines := strings.Split(strings.TrimSpace(table), "\n")
	columns, cells := strings.Fields(lines[0]), map[string]string{}
	for _, line := range lines[1:] {
		row := strings.Fields(line)
		for i, column := range columns {
			cells[row[0]+" "+column] = row[i+1]
		}
	}
	return cells
}

func TestAccess_ByCredentialAndRoute(t *testing.T) {
	t.Parallel()
	d := newAccessFixture(t)
	streams, fenced, preflights := parseTable(streams), parseTable(fencedRequests), parseTable(forwardedPreflights)
	for cell, plain := range parseTable(plainRequests) {
		name, route, _ := strings.Cut(cell, " ")
		bearer, query := []string{"Authorization", "Bearer " + d.credentials[name]}, "?access_token="+d.credentials[name]
		if name == "none" {
			bearer, query = nil, ""
		}
		stream := plain
		if differs, ok := streams[cell]; ok {
			stream = differs
		}
		streamByQuery := stream
		if route == "optional" && plain == "401" {
			streamByQuery = "in" // the query parameter may be meant for the API
		}
		events, socket := []string{"Accept", "text/event-stream"}, []string{"Connection", "Upgrade", "Upgrade", "websocket"}
		for entryPoint, url := range d.urlsOf(route) {
			preflight := plain
			if forwarded, ok := preflights["* "+route]; ok && entryPoint == "proxy" {
				preflight = forwarded
			}
			check := func(kind, want, method, url string, headers ...string) {
				if got := requestOutcome(t, method, url, headers); got != want {
					t.Errorf("%s at /%s, %s through the %s: got %s, want %s", name, route, kind, entryPoint, got, want)
				}
			}
			check("plain", plain, "GET", url, bearer...)
			check("event stream", stream, "GET", url, append(events, bearer...)...)
			check("WebSocket", stream, "GET", url, append(socket, bearer...)...)
			check("event stream with a query", streamByQuery, "GET", url+query, events...)
			check("WebSocket with a query", streamByQuery, "GET", url+query, socket...)
			check("fenced", fenced[cell], "POST", url, append([]string{"X-Volcano-Fence", d.fenceOf(name)}, bearer...)...)
			check("preflight", preflight, "OPTIONS", url, append([]string{"Origin", "http://app.test", "Access-Control-Request-Method", "GET"}, bearer...)...)
		}
	}
}

// requestOutcome sends a request and returns its outcome in the tables' notation. headers holds name-value pairs.
func requestOutcome(t testing.TB, method, url string, headers []string) string {
	request, err := http.NewRequestWithContext(t.Context(), method, url, nil)
	must(t, err)
	for pair := range slices.Chunk(headers, 2) {
		request.Header.Set(pair[0], pair[1])
	}
	response, err := http.DefaultClient.Do(request)
	must(t, err)
	defer response.Body.Close() //nolint:errcheck // only read
	if response.StatusCode == http.StatusSwitchingProtocols {
		return "in"
	}
	body, err := io.ReadAll(response.Body)
	must(t, err)
	switch {
	case response.StatusCode != http.StatusOK:
		return strconv.Itoa(response.StatusCode)
	case string(body) == "content":
		return "in"
	case len(body) == 0 && response.Header.Get("X-Secret") == "" && response.Header.Get("Access-Control-Allow-Origin") == "*":
		return "cors"
	}
	return fmt.Sprint(response.Header, string(body))
}

// accessFixture is a gateway that both proxies to an API and guards the same routes in a host app.
type accessFixture struct {
	proxy, host string
	guarded     map[string]bool
	credentials map[string]string
	fences      map[string]string // fence header values, by the name of the key that holds the lease
}

func (d *accessFixture) urlsOf(route string) map[string]string {
	urls := map[string]string{"proxy": d.proxy + "/" + route}
	if d.guarded[route] {
		urls["guard"] = d.host + "/" + route
	}
	return urls
}

func (d *accessFixture) fenceOf(credential string) string {
	if fence, ok := d.fences[credential]; ok {
		return fence
	}
	return d.fences["key"]
}

func newAccessFixture(t *testing.T) *accessFixture {
	ours, theirs, suspended := uuid.New(), uuid.New(), uuid.New()
	partly, fully, unlisted := uuid.New(), uuid.New(), uuid.New()
	manager := uuid.New()
	retired := uuid.New() // a suspended manager
	keys, sign := startIssuer(t)
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Upgrade") != "" {
			testkit.ServeWebSocket(t, w)
			return
		}
		w.Header().Set("Access-Control-Allow-Origin", "*")
		w.Header().Set("X-Secret", "header")
		_, _ = io.WriteString(w, "content") // even for OPTIONS, like http.FileServer
	}))
	t.Cleanup(api.Close)
	text := strings.NewReplacer(
		"OURS", ours.String(), "THEIRS", theirs.String(), "SUSPENDED", suspended.String(),
		"PARTLY", partly.String(), "FULLY", fully.String(), "UNLISTED", unlisted.String(), "KEYS", "'"+keys+"'",
		"MANAGER", manager.String(), "RETIRED", retired.String(),
	).Replace(accessPolicy)
	settings, err := configs.Load(map[string]string{
		"GATEWAY_JWT_SECRET": secret, "GATEWAY_STORE_TIMEOUT": "30s", "GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": writePolicy(t, text),
		"GATEWAY_REGISTRY": "bolt://" + t.TempDir() + "/registry.db", "GATEWAY_REGISTRY_MANAGERS": fmt.Sprint(manager, ",", retired, ",", unlisted),
	})
	must(t, err)
	g := open(t, gateway.Config{
		Store: newStore(t), Registry: stores.Registry, Settings: &settings, AuditLog: io.Discard, Logger: slog.New(slog.DiscardHandler),
	})
	d := &accessFixture{proxy: serveGateway(t, g), guarded: map[string]bool{}, fences: map[string]string{}}

	app := fiber.New(fiber.Config{DisableStartupMessage: true})
	app.Use(g.Handler())
	for _, route := range settings.Policy.Routes() {
		guard := guardLike(g, route)
		if d.guarded[route.Prefix[1:]] = guard != nil; guard != nil {
			app.All(route.Prefix, guard, func(c *fiber.Ctx) error { return c.SendString("content") })
		}
	}
	listener := listenTCP(t)
	testkit.ServeApp(t, app, listener)
	d.host = "http://" + listener.Addr().String()

	mint := func(kind auth.Kind, project uuid.UUID, id string, lifetime time.Duration, permissions ...string) string {
		grant := auth.Grant{Kind: kind, Project: project, KeyID: id, Permissions: permissions, IssuedAt: time.Now().Add(-2 * time.Hour)}
		grant.ExpiresAt = time.Now().Add(lifetime)
		if grant.Kind == auth.ServiceRole && grant.Permissions == nil {
			grant.Permissions = []string{"*"}
		}
		credential, err := auth.Mint([]byte(secret), grant)
		must(t, err)
		return credential
	}
	d.credentials = map[string]string{
		"forged":      mint(auth.ServiceRole, ours, "k", time.Hour) + "AAAA",
		"expired":     mint(auth.ServiceRole, ours, "k", -time.Hour),
		"revoked":     mint(auth.ServiceRole, ours, "revoked", time.Hour),
		"platform":    strings.Repeat("a", 64),
		"anon":        mint(auth.Anon, ours, "k", time.Hour),
		"anon+all":    mint(auth.Anon, ours, "k", time.Hour, "*"),
		"guest":       mint(auth.Guest, ours, "k", time.Hour),
		"user":        mint(auth.AuthUser, ours, "k", time.Hour),
		"theirUser":   mint(auth.AuthUser, theirs, "k", time.Hour),
		"issuerUser":  sign("login"),
		"issuerCI":    sign("ci"),
		"issuerLocks": sign("both"),
		"key":         mint(auth.ServiceRole, ours, "k", time.Hour),
		"lockKey":     mint(auth.ServiceRole, ours, "k", time.Hour, "locks.manage"),
		"halfAdmin":   mint(auth.ServiceRole, ours, "k", time.Hour, "admin"),
		"adminKey":    mint(auth.ServiceRole, ours, "k", time.Hour, "audit", "admin"),
		"theirKey":    mint(auth.ServiceRole, theirs, "k", time.Hour),
		"suspended":   mint(auth.ServiceRole, suspended, "k", time.Hour),
		"partly":      mint(auth.ServiceRole, partly, "k", time.Hour),
		"fully":       mint(auth.ServiceRole, fully, "k", time.Hour),
		"fullyUser":   mint(auth.AuthUser, fully, "k", time.Hour),
		"unlisted":    mint(auth.ServiceRole, unlisted, "k", time.Hour),
		"unlistedWeb": mint(auth.Anon, unlisted, "k", time.Hour),

		"manager":         mint(auth.ServiceRole, manager, "k", time.Hour, manage),
		"managerExpired":  mint(auth.ServiceRole, manager, "k", -time.Hour, manage),
		"managerRevoked":  mint(auth.ServiceRole, manager, "revoked", time.Hour, manage),
		"managerNoList":   mint(auth.ServiceRole, manager, "k", time.Hour),
		"manager*":        mint(auth.ServiceRole, manager, "k", time.Hour, "*", "registry.*"),
		"managerAnon":     mint(auth.Anon, manager, "k", time.Hour, manage),
		"managerUser":     mint(auth.AuthUser, manager, "k", time.Hour),
		"managerRetired":  mint(auth.ServiceRole, retired, "k", time.Hour, manage),
		"managerUnlisted": mint(auth.ServiceRole, unlisted, "k", time.Hour, manage),
		"issuerManager":   sign("staff"),
		"theirManager":    mint(auth.ServiceRole, theirs, "k", time.Hour, manage),
	}
	customer, removed := d.register(t)
	d.credentials["registered"] = mint(auth.AuthUser, customer, "k", time.Hour)
	d.credentials["removed"] = mint(auth.ServiceRole, removed, "k", time.Hour)

	for _, key := range []string{"key", "theirKey", "issued"} {
		d.fences[key] = "job=" + acquireJob(t, d.proxy, d.credentials[key])
	}
	d.fences["adopted"] = d.fences["issued"] // both keys belong to the same project
	for _, token := range []string{"issuerUser", "issuerCI", "issuerLocks", "issuerManager"} {
		testkit.Eventually(t, "the issuer's keys are fetched", func() bool {
			return requestOutcome(t, "GET", d.proxy+"/required", []string{"Authorization", "Bearer " + d.credentials[token]}) == "in"
		})
	}
	return d
}

// guardLike returns the guard that is equivalent to a route's auth rule, or nil if there is none.
func guardLike(g *gateway.Gateway, route policy.Route) fiber.Handler {
	switch {
	case route.Requirement != nil:
		return g.GuardFor(*route.Requirement)
	case route.Auth == configs.ProxyAuthRequired:
		return g.Guard()
	}
	return nil
}

// startIssuer returns the URL of a JWKS and a function that signs a token for the given issuer.
func startIssuer(t *testing.T) (keys string, sign func(issuer string) string) {
	public, private, _ := ed25519.GenerateKey(nil) // never fails
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"keys":[{"kty":"OKP","crv":"Ed25519","x":%q}]}`, base64.RawURLEncoding.EncodeToString(public))
	}))
	t.Cleanup(server.Close)
	return server.URL, func(issuer string) string {
		claims := jwt.MapClaims{"iss": issuer, "aud": "api", "sub": "someone", "exp": time.Now().Add(time.Hour).Unix()}
		token, err := jwt.NewWithClaims(jwt.SigningMethodEdDSA, claims).SignedString(private)
		must(t, err)
		return token
	}
}

// acquireJob acquires the lock "job" and returns the fencing token.
func acquireJob(t *testing.T, url, key string) string {
	request, err := http.NewRequestWithContext(t.Context(), "POST", url+"/locks/job/lease", strings.NewReader(ttl))
	must(t, err)
	request.Header = http.Header{"Authorization": {"Bearer " + key}, "X-Volcano-Lock-Token": {uuid.NewString()}}
	response, err := http.DefaultClient.Do(request)
	must(t, err)
	must(t, response.Body.Close())
	return strings.Trim(response.Header.Get("ETag"), `"`)
}

// serveGateway runs Serve until the test ends and returns the gateway's public URL.
func serveGateway(t testing.TB, g *gateway.Gateway) string {
	public, admin := listenTCP(t), listenTCP(t)
	ctx, stop := context.WithCancel(context.Background())
	served := make(chan error, 1)
	go func() { served <- g.Serve(ctx, public, admin) }()
	t.Cleanup(func() {
		stop()
		must(t, testkit.Receive(t, served, "the gateway to shut down"))
	})
	return "http://" + public.Addr().String()
}

func listenTCP(t testing.TB) net.Listener {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	return listener
}
