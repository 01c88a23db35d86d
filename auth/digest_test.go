package auth_test

import (
	"crypto/ed25519"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestKeysDigest_CoversConfiguredKeysInAnyOrder(t *testing.T) {
	withSecrets := func(secrets ...[]byte) func(*auth.Config) { return func(c *auth.Config) { c.Secrets = secrets } }
	withKey := func(key any, kid string) func(*auth.Config) { return withSet(jwks(t, jwk(t, key, kid))) }
	withIssuer := func(file string) func(*auth.Config) {
		issuers := auth.NewIssuers(slog.New(slog.DiscardHandler))
		t.Cleanup(func() { _ = issuers.Close() })
		if err := issuers.Set([]auth.Issuer{issuerWithFile(t, file)}); err != nil {
			t.Fatal(err)
		}
		return func(c *auth.Config) { c.Issuers = issuers }
	}

	rsaPEM := publicPEM(publicKey("RS256"))
	ecPEM := publicPEM(publicKey("ES256"))
	otherKey := ed25519.NewKeyFromSeed(otherSecret).Public()

	for name, c := range map[string]struct {
		one, other func(*auth.Config)
		wantSame   bool
	}{
		"order of secrets":          {withSecrets(secret, otherSecret), withSecrets(otherSecret, secret, secret), true},
		"order of a key set":        {withSet(setOf(t, "RS256", "EdDSA")), withSet(setOf(t, "EdDSA", "RS256")), true},
		"order of an issuer's file": {withIssuer(rsaPEM + ecPEM), withIssuer(ecPEM + rsaPEM), true},

		"replaced secret":          {withSecrets(secret), withSecrets(otherSecret), false},
		"removed key":              {withSet(setOf(t, "RS256", "EdDSA")), withSet(setOf(t, "RS256")), false},
		"replaced key":             {withKey(publicKey("EdDSA"), "a"), withKey(otherKey, "a"), false},
		"renamed key":              {withKey(otherKey, "a"), withKey(otherKey, "b"), false},
		"removed key of an issuer": {withIssuer(rsaPEM + ecPEM), withIssuer(rsaPEM), false},
	} {
		one := newVerifier(t, c.one).KeysDigest()
		other := newVerifier(t, c.other).KeysDigest()
		if (one == other) != c.wantSame {
			t.Errorf("%s: got digests %s and %s, want equal=%t", name, one, other, c.wantSame)
		}
	}
}

func TestKeysDigest_IsStableAcrossReleasesAndIgnoresURLKeys(t *testing.T) {
	set := setOf(t, "EdDSA")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(set) }))
	defer server.Close()

	log := slog.New(slog.DiscardHandler)
	own := must(auth.OpenKeyURL(server.URL, log))
	issuers := auth.NewIssuers(log)
	t.Cleanup(func() { _ = errors.Join(own.Close(), issuers.Close()) })

	entry := usersOf(login)
	entry.JWKSURL = server.URL
	if err := issuers.Set([]auth.Issuer{entry}); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "both key sets are loaded", func() bool { return own.Status().Keys+issuers.Status()[login].Keys == 2 })

	const want = "0d1d92e95130"
	if got := must(auth.NewVerifier(auth.Config{Secrets: [][]byte{secret}, KeyURL: own, Issuers: issuers})).KeysDigest(); got != want {
		t.Errorf("a secret and two key sets from URLs: got the digest %s, want %s, as for the secret alone", got, want)
	}
}
