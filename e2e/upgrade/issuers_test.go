package upgrade

import (
	"crypto/ed25519"
	"encoding/base64"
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

// TestPreviousRelease_SharesTokensWithoutKeyID covers what 0.25.0 added: an issuer's tokens can omit the kid even if
// it publishes several keys, as it does during a rotation.
func TestPreviousRelease_SharesTokensWithoutKeyID(t *testing.T) {
	t.Parallel()
	var published []string
	tokens := map[string]string{}
	for _, keyID := range []string{"old", "next"} {
		jwk, token := newIssuerKey(t, keyID)
		published = append(published, jwk)
		tokens[keyID] = token
	}

	keySet := harness.WriteFile(t, "login.json", `{"keys":[`+strings.Join(published, ",")+`]}`)
	policy := fmt.Sprintf("routes: {/: {auth: required}}\nissuers: {login: {audience: api, project: %s, jwks_file: '%s'}}", uuid.New(), keySet)
	shared := harness.Settings{
		"GATEWAY_JWT_SECRET":  harness.NewSecret(),
		"GATEWAY_STORE":       harness.StartRedis(t).URL(),
		"GATEWAY_UPSTREAM":    fixture.StartStaticAPI(t, http.StatusOK, "a page"),
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", policy),
	}

	for _, g := range []*harness.Gateway{harness.StartPrevious(t, shared), harness.Start(t, shared)} {
		for keyID, token := range tokens {
			if got := g.ClientWith(t, token).Do(harness.Get("/page")); got.Status != http.StatusOK {
				t.Errorf("using a token signed by the key %q with %s: got %v, want status 200", keyID, g.Program, got)
			}
		}
	}
}

// newIssuerKey returns a new public key as a JWK with the given id, and a token that it verifies. The token has no kid.
func newIssuerKey(t *testing.T, keyID string) (jwk, token string) {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	jwk = fmt.Sprintf(`{"kty":"OKP","crv":"Ed25519","kid":%q,"x":%q}`, keyID, base64.RawURLEncoding.EncodeToString(public))

	claims := jwt.MapClaims{"iss": "login", "aud": "api", "sub": "user-1", "exp": time.Now().Add(time.Hour).Unix()}
	token, err = jwt.NewWithClaims(jwt.SigningMethodEdDSA, claims).SignedString(private)
	if err != nil {
		t.Fatal(err)
	}
	return jwk, token
}
