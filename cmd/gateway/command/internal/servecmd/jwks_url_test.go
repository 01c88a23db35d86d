package servecmd_test

import (
	"crypto/ed25519"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/testkit"
)

// keyServer serves a key set, or 503 while it has none.
type keyServer struct {
	*httptest.Server
	keys atomic.Pointer[string]
}

func newKeyServer(t *testing.T) *keyServer {
	t.Helper()
	s := &keyServer{}
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		keys := s.keys.Load()
		if keys == nil {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		_, _ = io.WriteString(w, *keys)
	}))
	t.Cleanup(s.Close)
	return s
}

// publish replaces the key set with one new key and returns a credential signed with it.
func (s *keyServer) publish(t *testing.T, kid string) (credential string) {
	t.Helper()
	return signEdDSA(t, s.publishKey(t, kid), kid, jwt.MapClaims{
		"role": "service_role", "project_id": uuid.NewString(), "iss": "ci", "aud": "locks", "sub": "job", "exp": time.Now().Add(time.Hour).Unix(),
	})
}

func (s *keyServer) publishKey(t *testing.T, kid string) ed25519.PrivateKey {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	keys := fmt.Sprintf(`{"keys":[{"kty":"OKP","crv":"Ed25519","kid":%q,"x":%q}]}`, kid, base64.RawURLEncoding.EncodeToString(public))
	s.keys.Store(&keys)
	return private
}

func signEdDSA(t *testing.T, private ed25519.PrivateKey, kid string, claims jwt.MapClaims) string {
	t.Helper()
	token := jwt.NewWithClaims(jwt.SigningMethodEdDSA, claims)
	token.Header["kid"] = kid
	credential, err := token.SignedString(private)
	if err != nil {
		t.Fatal(err)
	}
	return credential
}

func TestJWKSURL_FetchesKeysAndReportsStatus(t *testing.T) {
	server := newKeyServer(t)
	g := clitest.StartGateway(t, map[string]string{"GATEWAY_JWT_SECRET": "", "GATEWAY_JWKS_URL": server.URL + "/keys?token=hidden"})
	var health map[string]string
	if status := g.GetAdmin("/readyz", &health); status != http.StatusServiceUnavailable || !strings.Contains(health["error"], "has not been fetched") {
		t.Errorf("/readyz without keys: got status %d, %v; want 503 and an error about the key set", status, health)
	}
	if status := g.StatusFor(newKeyServer(t).publish(t, "first")); status != http.StatusServiceUnavailable {
		t.Errorf("request before any keys are fetched: got status %d, want 503", status)
	}
	var keys auth.KeyURLStatus
	if g.GetAdmin("/jwks", &keys); keys.Keys != 0 || keys.Failures == 0 || !strings.Contains(keys.LastError, "503") {
		t.Errorf("/jwks without keys: got %+v, want no keys and a fetch that failed with 503", keys)
	}

	credential := server.publish(t, "first")
	testkit.Eventually(t, "the key is accepted", func() bool { return g.StatusFor(credential) == http.StatusOK })
	if g.GetAdmin("/jwks", &keys); keys.Keys != 1 || keys.LastError != "" || !strings.HasSuffix(server.URL, "//"+keys.Host) {
		t.Errorf("/jwks with a key: got %+v, want one key, no error and the key server's host", keys)
	}

	if status := g.GetAdmin("/readyz", &health); status != http.StatusOK {
		t.Errorf("/readyz with a key: got status %d, %v; want 200", status, health)
	}

	fetches := keys.Fetches
	if err := syscall.Kill(os.Getpid(), syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "SIGHUP fetches the keys again", func() bool {
		g.GetAdmin("/jwks", &keys)
		return keys.Fetches > fetches
	})
}

func TestCheck_VerifiesJWKSURL(t *testing.T) {
	server := newKeyServer(t)
	check := func(url string) error {
		environ := map[string]string{"GATEWAY_STORE": "bolt://" + filepath.Join(t.TempDir(), "locks.db"), "GATEWAY_JWKS_URL": url + "/?token=hidden"}
		return app.Run(t.Context(), cli.Env{Environ: environ, Stdout: io.Discard, Stderr: io.Discard}, []string{"check"})
	}
	for url, want := range map[string]string{server.URL: "status 503", "http://issuer.example": "not safe"} {
		if err := check(url); err == nil || !strings.Contains(err.Error(), "GATEWAY_JWKS_URL: ") || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hidden") {
			t.Errorf("check with %s: got %v, want a GATEWAY_JWKS_URL error with %q and without the token", url, err, want)
		}
	}
	server.publish(t, "key")
	if err := check(server.URL); err != nil {
		t.Error(err)
	}
}

func TestKeyInspect_FetchesKeysFromJWKSURL(t *testing.T) {
	server := newKeyServer(t)
	credential := server.publish(t, "key")
	var out testkit.Log
	err := app.Run(t.Context(), cli.Env{
		Environ: map[string]string{"GATEWAY_JWKS_URL": server.URL}, Stdin: strings.NewReader(credential), Stdout: &out, Stderr: io.Discard,
	}, []string{"key", "inspect"})
	if err != nil || !strings.Contains(out.String(), `"valid": true`) {
		t.Errorf("key inspect: got error %v, want a valid credential:\n%s", err, &out)
	}
}

func TestIssuers_ReloadWithThePolicyFile(t *testing.T) {
	server := newKeyServer(t)
	text := "issuers: {ci: {jwks_url: " + server.URL + ", audience: locks, project_claim: project_id, role: service_role, permissions: ['*'], subjects: [job]}}"
	environ := map[string]string{"GATEWAY_JWT_SECRET": "", "GATEWAY_POLICY_FILE": clitest.WritePolicy(t, text)}
	g := clitest.StartGateway(t, environ)
	var health map[string]string
	if status := g.GetAdmin("/readyz", &health); status != http.StatusOK || !strings.Contains(health["warning"], "issuer ci") {
		t.Errorf("/readyz without keys: got status %d, %v; want 200 and a warning about the issuer", status, health)
	}
	token := server.publish(t, "key")
	g.Reload()
	testkit.Eventually(t, "the token is accepted", func() bool { return g.StatusFor(token) == http.StatusOK })
	clitest.WantTexts(t, clitest.Printed(t, app, environ, token, "key", "inspect"), `"issuer": "ci"`)

	for _, change := range []struct {
		old, with string
		want      int
	}{
		{"audience: locks,", "", http.StatusOK}, // invalid, so the last good policy stays in effect
		{"service_role", "authenticated", http.StatusForbidden},
		{"[job]", "[other]", http.StatusUnauthorized},
	} {
		if err := os.Rename(clitest.WritePolicy(t, strings.Replace(text, change.old, change.with, 1)), environ["GATEWAY_POLICY_FILE"]); err != nil {
			t.Fatal(err)
		}
		g.Reload()
		if status := g.StatusFor(token); status != change.want {
			t.Errorf("after replacing %q with %q in the policy: got status %d, want %d", change.old, change.with, status, change.want)
		}
	}
}
