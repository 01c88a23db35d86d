package e2e

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
)

// wholePolicy is a gateway with examples/whole-policy, in front of an API that responds with 200 to everything.
type wholePolicy struct {
	*gateway
	loginKey ed25519.PrivateKey
}

// These values are in the example.
const (
	exampleIssuer = "https://login.example.test"
	exampleOrigin = "https://app.example.com"

	proCustomer  = "6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11"
	freeCustomer = "3d2f7c1e-5b94-4e07-a6d8-91c4b0e5f733"
	ownProject   = "0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22"
)

// startWholePolicy changes only one thing in the example: the issuer's key is in a file, so that nothing is fetched.
func startWholePolicy(t *testing.T) wholePolicy {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	encoded, err := x509.MarshalPKIXPublicKey(public)
	if err != nil {
		t.Fatal(err)
	}
	keyFile := writeFile(t, "login.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: encoded})))

	const entry = "\n  " + exampleIssuer + ":\n"
	before, after, found := strings.Cut(contents(t, "../examples/whole-policy/policy.yaml"), entry)
	if !found {
		t.Fatalf("the example lacks the issuer %s", exampleIssuer)
	}
	policyFile := writeFile(t, "policy.yaml", before+entry+"    jwks_file: '"+keyFile+"'\n"+after)

	api := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(api.Close)
	if got := call(t, settings{"GATEWAY_UPSTREAM": api.URL}, "", "policy", "check", "--strict", policyFile); got.code != 0 {
		t.Errorf("checked the example, and got %+v, want a policy without warnings", got)
	}

	return wholePolicy{start(t, settings{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": policyFile}), private}
}

// key returns a client with a service-role key.
func (p wholePolicy) key(t *testing.T, project string, permissions ...string) *client {
	t.Helper()
	grant := auth.Grant{Kind: auth.ServiceRole, Project: uuid.MustParse(project), Permissions: permissions}
	return p.clientWith(t, p.mint(t, grant))
}

// user returns a client with a token of the example's issuer.
func (p wholePolicy) user(t *testing.T, project string) *client {
	t.Helper()
	claims := jwt.MapClaims{"iss": exampleIssuer, "aud": "api", "sub": "user-1", "customer_id": project, "exp": time.Now().Add(time.Hour).Unix()}
	token, err := jwt.NewWithClaims(jwt.SigningMethodEdDSA, claims).SignedString(p.loginKey)
	if err != nil {
		t.Fatal(err)
	}
	return p.clientWith(t, token)
}

func TestWholePolicy_DoesWhatItsCommentsSay(t *testing.T) {
	t.Parallel()
	p := startWholePolicy(t)

	t.Run("access", p.checkAccess)
	t.Run("limits", p.checkLimits)
	t.Run("web app", p.checkWebApp)
	t.Run("worker", p.checkWorker)
}

func (p wholePolicy) checkAccess(t *testing.T) {
	callers := []struct {
		name string
		*client
	}{
		{"a stranger", p.clientWith(t, "")},
		{"a user", p.user(t, proCustomer)},
		{"a key", p.key(t, proCustomer, "read", "write")},
		{"a read-only key", p.key(t, proCustomer, "read")},
		{"a key of the free plan with all permissions", p.key(t, freeCustomer, "*")},
		{"an unlisted project", p.key(t, uuid.NewString(), "*")},
		{"the worker", p.key(t, ownProject, "locks.manage", "internal")},
	}

	// Each row has the statuses in the order of the callers.
	for line, statuses := range map[string][]int{
		"POST /login":         {200, 200, 200, 200, 200, 200, 200},
		"POST /login.json":    {403, 403, 403, 403, 403, 403, 403},
		"GET /admin":          {403, 403, 403, 403, 403, 403, 403},
		"GET /v1/orders/7":    {401, 200, 200, 200, 200, 403, 403},
		"POST /v1/orders":     {401, 200, 200, 403, 200, 403, 403},
		"DELETE /v1/orders/7": {401, 200, 200, 403, 200, 403, 403},
		"GET /v1/exports/7":   {401, 200, 200, 200, 200, 403, 403},
		"POST /v1/exports":    {401, 200, 200, 403, 403, 403, 403},
		"POST /billing":       {401, 200, 403, 403, 403, 403, 403},
		"POST /internal/sync": {401, 403, 403, 403, 403, 403, 200},
	} {
		method, path, _ := strings.Cut(line, " ")
		for i, caller := range callers {
			if got := caller.do(request{method: method, path: path}); got.status != statuses[i] {
				t.Errorf("%s sent %s, and got %d %s, want %d", caller.name, line, got.status, got.body, statuses[i])
			}
		}
	}
}

func (p wholePolicy) checkLimits(t *testing.T) {
	for name, c := range map[string]struct {
		*client
		path string
		want []string
	}{
		"a stranger":    {p.clientWith(t, ""), "/login", []string{`"ip";q=10;`}},
		"a free key":    {p.key(t, freeCustomer, "read"), "/v1/orders", []string{`"requests";q=60;`, `"month";q=10000;`}},
		"a key of pro":  {p.key(t, proCustomer, "read"), "/v1/orders", []string{`"requests";q=3000;`, `"month";q=5000000;`}},
		"a user of pro": {p.user(t, proCustomer), "/v1/orders", []string{`"caller";q=300;`, `"month";q=5000000;`}},
	} {
		if got := c.do(get(c.path)).header.Get("RateLimit-Policy"); !hasAll(got, c.want) {
			t.Errorf("%s sent GET %s, and got the limits %s, want %q", name, c.path, got, c.want)
		}
	}

	if got := p.user(t, freeCustomer).do(get("/billing")); got.status != http.StatusOK || strings.Contains(got.header.Get("RateLimit-Policy"), "month") {
		t.Errorf("a user sent GET /billing, and got %d with the limits %s, want 200 and no monthly quota", got.status, got.header.Get("RateLimit-Policy"))
	}

	upload := request{method: http.MethodPost, path: "/v1/orders", body: strings.Repeat("x", 1<<20+1)}
	p.user(t, proCustomer).do(upload).want(http.StatusRequestEntityTooLarge, "payload_too_large")
}

func (p wholePolicy) checkWebApp(t *testing.T) {
	browser := p.clientWith(t, "")

	for _, path := range []string{"/login", "/v1/orders", "/v1/exports", "/billing"} {
		preflight := request{method: http.MethodOptions, path: path}.with("Access-Control-Request-Method", http.MethodPost)

		got := browser.do(preflight.with("Origin", exampleOrigin))
		if allowed := got.header.Get("Access-Control-Allow-Origin"); got.status != http.StatusNoContent || allowed != exampleOrigin {
			t.Errorf("the app's preflight for %s got %d and the origin %q, want 204 and its own", path, got.status, allowed)
		}
		browser.do(preflight.with("Origin", "https://other.example.com")).want(http.StatusForbidden, "forbidden")
	}
}

func (p wholePolicy) checkWorker(t *testing.T) {
	p.key(t, ownProject, "locks.manage", "internal").acquire("sync", uuid.New(), 60).granted(http.StatusCreated)

	p.key(t, proCustomer, "read", "write").acquire("sync", uuid.New(), 60).want(http.StatusForbidden, "forbidden")
	p.user(t, proCustomer).acquire("sync", uuid.New(), 60).want(http.StatusForbidden, "forbidden")
}
