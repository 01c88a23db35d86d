package auth_test

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
)

var (
	now         = time.Date(2026, 7, 20, 14, 0, 0, 0, time.UTC)
	project     = uuid.MustParse("6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11")
	secret      = []byte(strings.Repeat("s", auth.MinSecretBytes))
	otherSecret = []byte(strings.Repeat("f", auth.MinSecretBytes))
)

const (
	hs256Header = `{"alg":"HS256","typ":"JWT"}`
	noneHeader  = `{"alg":"none"}`
)

// claimsOf returns a payload with the given role, the test project and any extra claims.
func claimsOf(role string, others ...string) string {
	members := append([]string{fmt.Sprintf(`"role":%q,"project_id":%q`, role, project)}, others...)
	return "{" + strings.Join(members, ",") + "}"
}

// serviceWith returns a service-role key's payload with any extra claims.
func serviceWith(others ...string) string { return claimsOf("service_role", others...) }

// sign builds a token from exactly this header and payload, valid or not.
func sign(tb testing.TB, method jwt.SigningMethod, key any, header, payload string) string {
	tb.Helper()
	text := encode(header) + "." + encode(payload)
	signature, err := method.Sign(text, key)
	if err != nil {
		tb.Fatal(err)
	}
	return text + "." + encode(string(signature))
}

// hs256 signs a payload with the configured secret.
func hs256(tb testing.TB, payload string) string {
	tb.Helper()
	return sign(tb, jwt.SigningMethodHS256, secret, hs256Header, payload)
}

func encode(text string) string { return base64.RawURLEncoding.EncodeToString([]byte(text)) }

// newVerifier returns a verifier with the test secret and a fixed clock. The
// adjust functions can override either.
func newVerifier(tb testing.TB, adjust ...func(*auth.Config)) *auth.Verifier {
	tb.Helper()
	cfg := auth.Config{Secrets: [][]byte{secret}, Now: func() time.Time { return now }}
	for _, change := range adjust {
		change(&cfg)
	}
	v, err := auth.NewVerifier(cfg)
	if err != nil {
		tb.Fatal(err)
	}
	return v
}

// accepted fails the test unless the credential is accepted.
func accepted(tb testing.TB, v *auth.Verifier, credential string) auth.Principal {
	tb.Helper()
	p, err := v.Verify(credential)
	if err != nil {
		tb.Fatalf("Verify refused the credential: %v; want it accepted", err)
	}
	return p
}

// refused fails the test unless the credential is refused with a reason that
// contains words and doesn't quote the credential.
func refused(tb testing.TB, v *auth.Verifier, credential, words string) {
	tb.Helper()
	p, err := v.Verify(credential)
	refusal, ok := errors.AsType[*auth.Refusal](err)
	if !ok {
		tb.Fatalf("got %+v and the error %v, want a refusal with %q", p, err, words)
	}
	if p.Kind != "" || p.Project != uuid.Nil || p.Permissions != nil {
		tb.Errorf("got a principal despite the refusal: %+v", p)
	}
	if !strings.Contains(refusal.Reason, words) {
		tb.Errorf("refused with %q, want %q", refusal.Reason, words)
	}
	if err.Error() != refusal.Reason {
		tb.Errorf("the error reads %q, want the reason %q", err, refusal.Reason)
	}
	expectNoCredentialLeak(tb, refusal.Reason, credential)
}

// expectNoCredentialLeak checks that text contains no segment of a credential. It ignores
// segments that are short enough to be ordinary words.
func expectNoCredentialLeak(tb testing.TB, text, credential string) {
	tb.Helper()
	const longestWord = 16
	for segment := range strings.SplitSeq(credential, ".") {
		for _, form := range []string{segment, decoded(segment)} {
			if len(form) > longestWord && !strings.Contains(form, " ") && strings.Contains(text, form) {
				tb.Errorf("%q quotes the credential: %q", text, form)
			}
		}
	}
}

func decoded(segment string) string {
	data, _ := base64.RawURLEncoding.DecodeString(segment)
	return string(data)
}

// signer is a key pair for one algorithm.
type signer struct {
	method  jwt.SigningMethod
	private any
	public  any
}

func (s signer) sign(tb testing.TB, kid, payload string) string {
	tb.Helper()
	header := fmt.Sprintf(`{"alg":%q}`, s.method.Alg())
	if kid != "" {
		header = fmt.Sprintf(`{"alg":%q,"kid":%q}`, s.method.Alg(), kid)
	}
	return sign(tb, s.method, s.private, header, payload)
}

// signers returns a random key for each algorithm.
var signers = sync.OnceValue(func() map[string]signer {
	rsaKey := must(rsa.GenerateKey(rand.Reader, 2048))
	ecKey := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	edKey := ed25519.NewKeyFromSeed([]byte(rand.Text() + rand.Text())[:ed25519.SeedSize])
	octKey := []byte(rand.Text() + rand.Text())
	return map[string]signer{
		"HS256": {jwt.SigningMethodHS256, octKey, octKey},
		"RS256": {jwt.SigningMethodRS256, rsaKey, rsaKey.Public()},
		"ES256": {jwt.SigningMethodES256, ecKey, ecKey.Public()},
		"EdDSA": {jwt.SigningMethodEdDSA, edKey, edKey.Public()},
	}
})

// jwk encodes a key for a key set.
func jwk(tb testing.TB, key any, kid string, adjust ...func(*auth.JWK)) auth.JWK {
	tb.Helper()
	m, err := auth.JWKOf(key)
	if err != nil {
		tb.Fatal(err)
	}
	m.ID = kid
	for _, change := range adjust {
		change(&m)
	}
	return m
}

func jwks(tb testing.TB, keys ...auth.JWK) []byte {
	tb.Helper()
	data, err := json.Marshal(map[string]any{"keys": keys})
	if err != nil {
		tb.Fatal(err)
	}
	return data
}

// withSet adds a key set to the verifier's configuration.
func withSet(set []byte) func(*auth.Config) { return func(c *auth.Config) { c.JWKS = set } }

// signersSet returns a key set with every signer's key.
func signersSet(tb testing.TB) []byte { return setOf(tb, "HS256", "RS256", "ES256", "EdDSA") }

// setOf returns a key set for these algorithms, with key IDs of the form key-ALG.
func setOf(tb testing.TB, algs ...string) []byte {
	tb.Helper()
	keys := make([]auth.JWK, 0, len(algs))
	for _, alg := range algs {
		keys = append(keys, jwk(tb, publicKey(alg), "key-"+alg))
	}
	return jwks(tb, keys...)
}

func privateKey(alg string) any { return signers()[alg].private }

func publicKey(alg string) crypto.PublicKey { return signers()[alg].public }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
