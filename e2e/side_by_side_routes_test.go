package e2e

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
)

// sharedRoutes has the fields of routes that 0.9.0 added.
const sharedRoutes = `
routes:
  POST /login: {auth: off, ip_requests_per_minute: 1}
  /: {auth: optional, api_ignores_method_field: true, cors: {origins: [https://app.example.com]}}
  PUT /videos/{id}/cover/*: {auth: required, max_body: 16B}
  /legacy: {auth: required, key_header: X-Api-Key, key_only: true}
`

// issuerWithPEM returns the part of a policy that has an issuer whose key is in a PEM file, and a token of that issuer.
func issuerWithPEM(t *testing.T) (policy, token string) {
	private, _ := newKey(t)
	public, err := x509.MarshalPKIXPublicKey(private.Public())
	if err != nil {
		t.Fatal(err)
	}
	file := writeFile(t, "login.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public})))

	claims := jwt.MapClaims{"iss": "login", "aud": "api", "sub": "user-1", "exp": time.Now().Add(time.Hour).Unix()}
	token, err = jwt.NewWithClaims(jwt.SigningMethodEdDSA, claims).SignedString(private)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("issuers: {login: {audience: api, project: %s, jwks_file: '%s'}}\n", uuid.New(), file), token
}

// shareRoutes checks that the first gateway applies sharedRoutes, and that the second shows its refusals.
// userToken is from issuerWithPEM.
func shareRoutes(t *testing.T, userToken string, first, second *gateway) {
	stranger, user := first.clientWith(t, ""), first.clientWith(t, userToken)
	key := first.client(t, uuid.New()).credential

	const app = "https://app.example.com"
	upload := request{method: http.MethodPut, path: "/videos/7/cover", body: "a picture"}.with("Origin", app)
	preflight := request{method: http.MethodOptions, path: upload.path}.with("Access-Control-Request-Method", upload.method)
	for _, c := range []struct {
		name   string
		got    response
		status int
		origin string
	}{
		{"a preflight of the app", stranger.do(preflight.with("Origin", app)), http.StatusNoContent, app},
		{"an upload of a user", user.do(upload), http.StatusOK, app},
		{"an upload of a stranger", stranger.do(upload), http.StatusUnauthorized, app},
		{"a method that the pattern lacks", stranger.do(get(upload.path)), http.StatusOK, ""},
		{"a key beside the API's token", first.clientWith(t, "of-the-api").do(get("/legacy").with("X-Api-Key", key)), http.StatusOK, ""},
		{"a token without a key", user.do(get("/legacy")), http.StatusUnauthorized, ""},
	} {
		if origin := c.got.header.Get("Access-Control-Allow-Origin"); c.got.status != c.status || origin != c.origin {
			t.Errorf("%s: got %v for the origin %q, want %d for %q", c.name, c.got, origin, c.status, c.origin)
		}
	}

	upload.body = strings.Repeat("x", 17)
	for member, refusal := range map[string]response{
		`"limit":"ip_requests_per_minute"`:   stranger.overQuota(request{method: http.MethodPost, path: "/login"}),
		`"limit":"max_body"`:                 user.do(upload).want(http.StatusRequestEntityTooLarge, "payload_too_large"),
		`"route":"PUT /videos/{id}/cover/*"`: stranger.do(upload).want(http.StatusUnauthorized, "unauthorized"),
		`"method":"OPTIONS"`:                 stranger.do(preflight.with("Origin", "https://other.example.com")).want(http.StatusForbidden, "forbidden"),
	} {
		second.untilAdmin(t, "/audit?request_id="+refusal.header.Get(requestIDHeader), member)
	}
}
