package upgrade

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// sharedRoutes uses the route fields that 0.9.0 added.
const sharedRoutes = `
routes:
  POST /login: {auth: off, ip_requests_per_minute: 1}
  /: {auth: optional, api_ignores_method_field: true, cors: {origins: [https://app.example.com]}}
  PUT /videos/{id}/cover/*: {auth: required, max_body: 16B}
  /legacy: {auth: required, key_header: X-Api-Key, key_only: true}
`

// issuerWithPEM returns a policy fragment for an issuer whose key is in a PEM file, and a token signed by that issuer.
func issuerWithPEM(t *testing.T) (policy, token string) {
	private, _ := fixture.NewKeySet(t)
	public, err := x509.MarshalPKIXPublicKey(private.Public())
	if err != nil {
		t.Fatal(err)
	}
	file := harness.WriteFile(t, "login.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public})))

	claims := jwt.MapClaims{"iss": "login", "aud": "api", "sub": "user-1", "exp": time.Now().Add(time.Hour).Unix()}
	token, err = jwt.NewWithClaims(jwt.SigningMethodEdDSA, claims).SignedString(private)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("issuers: {login: {audience: api, project: %s, jwks_file: '%s'}}\n", uuid.New(), file), token
}

// checkSharedRoutes checks that the first gateway enforces sharedRoutes and that the second can look up its refusals.
// userToken is from issuerWithPEM.
func checkSharedRoutes(t *testing.T, userToken string, first, second *harness.Gateway) {
	anonymous, user := first.ClientWith(t, ""), first.ClientWith(t, userToken)
	key := first.Client(t, uuid.New()).Credential

	const app = "https://app.example.com"
	upload := harness.Request{Method: http.MethodPut, Path: "/videos/7/cover", Body: "a picture"}.With("Origin", app)
	preflight := harness.Request{Method: http.MethodOptions, Path: upload.Path}.With("Access-Control-Request-Method", upload.Method)
	for _, c := range []struct {
		name   string
		got    harness.Response
		status int
		origin string
	}{
		{"preflight from the app", anonymous.Do(preflight.With("Origin", app)), http.StatusNoContent, app},
		{"upload by a user", user.Do(upload), http.StatusOK, app},
		{"unauthenticated upload", anonymous.Do(upload), http.StatusUnauthorized, app},
		{"method that doesn't match the pattern", anonymous.Do(harness.Get(upload.Path)), http.StatusOK, ""},
		{"key alongside the API's own token", first.ClientWith(t, "of-the-api").Do(harness.Get("/legacy").With("X-Api-Key", key)), http.StatusOK, ""},
		{"token without a key", user.Do(harness.Get("/legacy")), http.StatusUnauthorized, ""},
	} {
		if origin := c.got.Header.Get("Access-Control-Allow-Origin"); c.got.Status != c.status || origin != c.origin {
			t.Errorf("%s: got %v for the origin %q, want %d for %q", c.name, c.got, origin, c.status, c.origin)
		}
	}

	upload.Body = strings.Repeat("x", 17)
	for field, refusal := range map[string]harness.Response{
		`"limit":"ip_requests_per_minute"`:   anonymous.OverQuota(harness.Request{Method: http.MethodPost, Path: "/login"}),
		`"limit":"max_body"`:                 user.Do(upload).Want(http.StatusRequestEntityTooLarge, "payload_too_large"),
		`"route":"PUT /videos/{id}/cover/*"`: anonymous.Do(upload).Want(http.StatusUnauthorized, "unauthorized"),
		`"method":"OPTIONS"`:                 anonymous.Do(preflight.With("Origin", "https://other.example.com")).Want(http.StatusForbidden, "forbidden"),
	} {
		second.UntilAdmin(t, "/audit?request_id="+refusal.Header.Get(harness.RequestIDHeader), field)
	}
}
