package auth_test

import (
	"cmp"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rsa"
	"encoding/base64"
	"maps"
	"math/big"
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"github.com/project-locks/gateway/auth"
)

// keyWithLeadingZero returns the first key on a curve whose x or y begins with a zero byte.
func keyWithLeadingZero(curve elliptic.Curve, coordinate string) *ecdsa.PrivateKey {
	size := (curve.Params().BitSize + 7) / 8
	for d := int64(1); ; d++ {
		key := must(ecdsa.ParseRawPrivateKey(curve, big.NewInt(d).FillBytes(make([]byte, size))))
		point := must(key.PublicKey.Bytes()) // 4, x, y
		if (coordinate == "x" && point[1] == 0) || (coordinate == "y" && point[1+size] == 0) {
			return key
		}
	}
}

func TestJWK_AcceptsInexactEncodings(t *testing.T) {
	all := maps.Clone(signers())
	for method, curve := range map[jwt.SigningMethod]elliptic.Curve{
		jwt.SigningMethodES256: elliptic.P256(), jwt.SigningMethodES384: elliptic.P384(), jwt.SigningMethodES512: elliptic.P521(),
	} {
		for _, coordinate := range []string{"x", "y"} {
			key := keyWithLeadingZero(curve, coordinate)
			all[method.Alg()+" with a small "+coordinate] = signer{method, key, key.Public()}
		}
	}

	for name, c := range map[string]struct {
		rewrite     func(field string) string // gets "" for a field of another key type
		onlyNumbers bool
	}{
		"padded base64":             {rewrite: func(field string) string { return base64.URLEncoding.EncodeToString([]byte(decoded(field))) }},
		"line breaks":               {rewrite: func(field string) string { return field[:len(field)/2] + "\r\n" + field[len(field)/2:] }},
		"fields of other key types": {rewrite: func(field string) string { return cmp.Or(field, "not base64") }},
		"no leading zeros":          {rewrite: func(field string) string { return encode(strings.TrimLeft(decoded(field), "\x00")) }, onlyNumbers: true},
		"an extra zero":             {rewrite: func(field string) string { return encode("\x00" + decoded(field)) }, onlyNumbers: true},
	} {
		for kind, s := range all {
			if c.onlyNumbers && (kind == "HS256" || kind == "EdDSA") {
				continue
			}

			t.Run(name+", "+kind, func(t *testing.T) {
				set := jwks(t, jwk(t, s.public, "k", func(m *auth.JWK) {
					for _, field := range []*string{&m.K, &m.N, &m.E, &m.X, &m.Y} {
						*field = c.rewrite(*field)
					}
				}))
				if kind == "HS256" { // issuers can't use secrets
					accepted(t, newVerifier(t, withSet(set)), s.sign(t, "k", serviceWith()))
					return
				}
				v, _ := new(issuer).trust(t, issuerWithFile(t, string(set)))
				accepted(t, v, s.sign(t, "k", userOf(login)))
			})
		}
	}
}

func TestJWK_AcceptsTheLongestRSAKey(t *testing.T) {
	key := &rsa.PublicKey{N: new(big.Int).SetBit(big.NewInt(1), 8191, 1), E: 1<<31 - 1}
	for format, file := range map[string]string{"JSON": string(jwks(t, jwk(t, key, "k"))), "PEM": publicPEM(key)} {
		if err := issuerWithFile(t, file).CheckKeys(t.Context()); err != nil {
			t.Errorf("a key of 8,192 bits in %s: got error %v, want it to load", format, err)
		}
	}
}
