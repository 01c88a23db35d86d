package auth_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/project-locks/gateway/auth"
)

func newECSigner(algorithm string) signer {
	curve := map[string]elliptic.Curve{"ES256": elliptic.P256(), "ES384": elliptic.P384()}[algorithm]
	key := must(ecdsa.GenerateKey(curve, rand.Reader))
	return signer{jwt.GetSigningMethod(algorithm), key, key.Public()}
}

func TestIssuers_TokensWithoutKeyIDSurviveARotation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		old, next := newECSigner("ES256"), newECSigner("ES256")
		i := &issuer{handler: provider(login, jwks(t, jwk(t, old.public, "old"), jwk(t, next.public, "next")))}
		v, _ := i.trust(t, usersOf(login))

		accepted(t, v, old.sign(t, "", userOf(login)))
		accepted(t, v, next.sign(t, "", userOf(login)))
		refused(t, v, next.sign(t, "old", userOf(login)), "signature")
		refused(t, v, newECSigner("ES256").sign(t, "", userOf(login)), "signature")
	})
}

func TestIssuers_LimitKeysTriedForTokenWithoutKeyID(t *testing.T) {
	for _, c := range []struct {
		name, algorithm string
		keys            int
		haveIDs         bool
		wantRefusal     string // for a token signed with the last key
	}{
		{name: "16 fast keys", algorithm: "ES256", keys: 16, haveIDs: true},
		{name: "17 fast keys", algorithm: "ES256", keys: 17, haveIDs: true, wantRefusal: "too many keys"},
		{name: "3 slow keys", algorithm: "ES384", keys: 3, haveIDs: true},
		{name: "4 slow keys", algorithm: "ES384", keys: 4, haveIDs: true, wantRefusal: "too many keys"},
		{name: "80 fast keys without ids", algorithm: "ES256", keys: 80},
		{name: "81 fast keys without ids", algorithm: "ES256", keys: 81, wantRefusal: "signature"},
		{name: "16 slow keys without ids", algorithm: "ES384", keys: 16},
		{name: "17 slow keys without ids", algorithm: "ES384", keys: 17, wantRefusal: "signature"},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var last signer
				keys := []auth.JWK{jwk(t, publicKey("RS256"), "other")} // another algorithm's key doesn't count
				for n := range c.keys {
					last = newECSigner(c.algorithm)
					id := ""
					if c.haveIDs {
						id = strconv.Itoa(n)
					}
					keys = append(keys, jwk(t, last.public, id))
				}
				i := &issuer{handler: provider(login, jwks(t, keys...))}
				v, _ := i.trust(t, usersOf(login))
				accepted(t, v, signers()["RS256"].sign(t, "other", userOf(login)))

				token := last.sign(t, "", userOf(login))
				if c.wantRefusal == "" {
					accepted(t, v, token)
					return
				}
				_, _ = v.Verify(token) // the refusal of an unknown key is final only after another fetch
				time.Sleep(time.Minute)
				refused(t, v, token, c.wantRefusal)
			})
		})
	}
}
