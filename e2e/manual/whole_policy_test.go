package manual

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
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// wholePolicy is a gateway with examples/whole-policy, in front of an API that responds with 200 to everything.
type wholePolicy struct {
	*harness.Gateway
	loginKey ed25519.PrivateKey
}

// These values must match the example's policy.
const (
	exampleIssuer = "https://login.example.test"
	exampleOrigin = "https://app.example.com"

	proCustomer  = "6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11"
	freeCustomer = "3d2f7c1e-5b94-4e07-a6d8-91c4b0e5f733"
	ownProject   = "0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22"
)

// startWholePolicy starts a gateway with the example's policy. The only change is that the issuer's key comes from a file,
// so nothing is fetched.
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
	keyFile := harness.WriteFile(t, "login.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: encoded})))

	const entry = "\n  " + exampleIssuer + ":\n"
	before, after, found := strings.Cut(harness.ReadFile(t, "../../examples/whole-policy/policy.yaml"), entry)
	if !found {
		t.Fatalf("the example lacks the issuer %s", exampleIssuer)
	}
	policyFile := harness.WriteFile(t, "policy.yaml", before+entry+"    jwks_file: '"+keyFile+"'\n"+after)

	api := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(api.Close)
	if got := harness.Call(t, harness.Settings{"GATEWAY_UPSTREAM": api.URL}, "", "policy", "check", "--strict", policyFile); got.Code != 0 {
		t.Errorf("checking the example: got %+v, want a policy without warnings", got)
	}

	return wholePolicy{harness.Start(t, harness.Settings{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": policyFile}), private}
}

// key returns a client with a service-role key.
func (p wholePolicy) key(t *testing.T, project string, permissions ...string) *harness.Client {
	t.Helper()
	grant := auth.Grant{Kind: auth.ServiceRole, Project: uuid.MustParse(project), Permissions: permissions}
	return p.ClientWith(t, p.Mint(t, grant))
}

// user returns a client with a token from the example's issuer.
func (p wholePolicy) user(t *testing.T, project string) *harness.Client {
	t.Helper()
	claims := jwt.MapClaims{"iss": exampleIssuer, "aud": "api", "sub": "user-1", "customer_id": project, "exp": time.Now().Add(time.Hour).Unix()}
	token, err := jwt.NewWithClaims(jwt.SigningMethodEdDSA, claims).SignedString(p.loginKey)
	if err != nil {
		t.Fatal(err)
	}
	return p.ClientWith(t, token)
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
		*harness.Client
	}{
		{"an unauthenticated client", p.ClientWith(t, "")},
		{"a user", p.user(t, proCustomer)},
		{"a key", p.key(t, proCustomer, "read", "write")},
		{"a read-only key", p.key(t, proCustomer, "read")},
		{"a free-plan key with all permissions", p.key(t, freeCustomer, "*")},
		{"an unlisted project", p.key(t, uuid.NewString(), "*")},
		{"the worker", p.key(t, ownProject, "locks.manage", "internal")},
	}

	// Each row lists the expected statuses, in the same order as callers.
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
			if got := caller.Do(harness.Request{Method: method, Path: path}); got.Status != statuses[i] {
				t.Errorf("%s sent %s, and got %d %s, want %d", caller.name, line, got.Status, got.Body, statuses[i])
			}
		}
	}
}

func (p wholePolicy) checkLimits(t *testing.T) {
	for name, c := range map[string]struct {
		*harness.Client
		path string
		want []string
	}{
		"an unauthenticated client": {p.ClientWith(t, ""), "/login", []string{`"ip";q=10;`}},
		"a free key":                {p.key(t, freeCustomer, "read"), "/v1/orders", []string{`"requests";q=60;`, `"month";q=10000;`}},
		"a pro-plan key":            {p.key(t, proCustomer, "read"), "/v1/orders", []string{`"requests";q=3000;`, `"month";q=5000000;`}},
		"a pro-plan user":           {p.user(t, proCustomer), "/v1/orders", []string{`"caller";q=300;`, `"month";q=5000000;`}},
	} {
		if got := c.Do(harness.Get(c.path)).Header.Get("RateLimit-Policy"); !fixture.ContainsAll(got, c.want) {
			t.Errorf("%s sent GET %s, and got the limits %s, want %q", name, c.path, got, c.want)
		}
	}

	if got := p.user(t, freeCustomer).Do(harness.Get("/billing")); got.Status != http.StatusOK || strings.Contains(got.Header.Get("RateLimit-Policy"), "month") {
		t.Errorf("a user sent GET /billing, and got %d with the limits %s, want 200 and no monthly quota", got.Status, got.Header.Get("RateLimit-Policy"))
	}

	upload := harness.Request{Method: http.MethodPost, Path: "/v1/orders", Body: strings.Repeat("x", 1<<20+1)}
	p.user(t, proCustomer).Do(upload).Want(http.StatusRequestEntityTooLarge, "payload_too_large")
}

func (p wholePolicy) checkWebApp(t *testing.T) {
	browser := p.ClientWith(t, "")

	for _, path := range []string{"/login", "/v1/orders", "/v1/exports", "/billing"} {
		preflight := harness.Request{Method: http.MethodOptions, Path: path}.With("Access-Control-Request-Method", http.MethodPost)

		got := browser.Do(preflight.With("Origin", exampleOrigin))
		if allowed := got.Header.Get("Access-Control-Allow-Origin"); got.Status != http.StatusNoContent || allowed != exampleOrigin {
			t.Errorf("the app's preflight for %s got %d and the origin %q, want 204 and its own", path, got.Status, allowed)
		}
		browser.Do(preflight.With("Origin", "https://other.example.com")).Want(http.StatusForbidden, "forbidden")
	}
}

func (p wholePolicy) checkWorker(t *testing.T) {
	p.key(t, ownProject, "locks.manage", "internal").Acquire("sync", uuid.New(), 60).Granted(http.StatusCreated)

	p.key(t, proCustomer, "read", "write").Acquire("sync", uuid.New(), 60).Want(http.StatusForbidden, "forbidden")
	p.user(t, proCustomer).Acquire("sync", uuid.New(), 60).Want(http.StatusForbidden, "forbidden")
}
