package auth

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rsa"
	"encoding/base64"
	"encoding/json"
	"math/big"
	"slices"
	"strings"
	"testing"
)

// FuzzPublishedKeys parses a key set that has a fuzzed entry and a good one. The fuzzed entry must never disable the
// good one, and may only add the key that it describes, if that key is public, strong and meant for signatures.
func FuzzPublishedKeys(f *testing.F) {
	encode := base64.RawURLEncoding.EncodeToString
	ed := `"kty":"OKP","crv":"Ed25519","x":"` + encode([]byte(strings.Repeat("e", ed25519.PublicKeySize))) + `"`
	ec := `"kty":"EC","x":"` + encode(elliptic.P256().Params().Gx.Bytes()) + `","y":"` + encode(elliptic.P256().Params().Gy.Bytes()) + `"`
	rsaOf := func(size int) string { return `"kty":"RSA","n":"` + encode([]byte(strings.Repeat("\xff", size))) + `"` }
	for _, fields := range []string{
		ed, ed + `,"alg":"Ed25519","kid":"a"`, ed + `,"use":"enc"`, ed + `,"key_ops":["sign"]`, ed + `,"d":"AQ"`, ed + `,"alg":"HS256"`,
		ec + `,"crv":"P-256"`, ec + `,"crv":"P-384"`, ec + `,"crv":"P-256","alg":"ES512"`, `"kty":"oct","k":"` + strings.Repeat("A", 44) + `"`, `"kty":7`,
		rsaOf(256) + `,"e":"AQAB"`, rsaOf(256) + `,"e":"AQAB","alg":"PS256"`, rsaOf(256) + `,"e":"AQ"`, rsaOf(255) + `,"e":"AQAB"`,
	} {
		f.Add("{"+fields+"}", true)
		f.Add("{"+fields+"}", false)
	}

	f.Fuzz(func(t *testing.T, entry string, isIssuer bool) {
		if !json.Valid([]byte(entry)) {
			return
		}
		allowed := algorithms
		if isIssuer {
			allowed = issuerAlgorithms
		}

		good := keyName{"good", eddsa}
		set, err := parsePublished([]byte(`{"keys":[`+entry+`,{"kid":"good",`+ed+`}]}`), allowed)
		if err != nil || !set.keys.has(good) {
			t.Fatalf("%s: got error %v and keys %v, want the good key", entry, err, set.keys)
		}

		var sent publishedEntry
		_ = json.Unmarshal([]byte(entry), &sent) // an invalid entry describes no key
		for name, keys := range set.keys {
			isDescribed := name.id == sent.Kid && sent.permits(name.algorithm) && sent.describes(keys[0], name.algorithm)
			if name != good && (!isDescribed || len(keys) > 1 || !slices.Contains(allowed, name.algorithm)) {
				t.Errorf("%s: got the keys %v for %q, want none", entry, keys, name)
			}
		}
	})
}

// publishedEntry reads a JSON Web Key without the JWK library.
type publishedEntry struct {
	Kid, Kty, Crv, Alg, Use, N, E, X, Y, D string

	Operations []string `json:"key_ops"`
}

func (e publishedEntry) permits(algorithm string) bool {
	return e.D == "" && (e.Use == "" || e.Use == "sig") && (len(e.Operations) == 0 || slices.Contains(e.Operations, "verify")) &&
		(e.Alg == "" || e.Alg == algorithm || e.Alg == "Ed25519" && algorithm == "EdDSA")
}

// describes reports whether key is the entry's key, and is safe to use with the algorithm.
func (e publishedEntry) describes(key any, algorithm string) bool {
	is := func(field string, value []byte) bool {
		decoded, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(field, "="))
		return err == nil && new(big.Int).SetBytes(decoded).Cmp(new(big.Int).SetBytes(value)) == 0
	}

	switch key := key.(type) {
	case ed25519.PublicKey:
		return e.Kty == "OKP" && e.Crv == "Ed25519" && algorithm == "EdDSA" && len(key) == ed25519.PublicKeySize && is(e.X, key)
	case *ecdsa.PublicKey:
		point, err := key.Bytes() // 0x04, X and Y; fails if the point isn't on the curve
		curve := map[string]string{"ES256": "P-256", "ES384": "P-384", "ES512": "P-521"}[algorithm]
		return err == nil && e.Kty == "EC" && e.Crv == curve && is(e.X, point[1:len(point)/2+1]) && is(e.Y, point[len(point)/2+1:])
	case *rsa.PublicKey:
		isSafe := key.N.BitLen() >= 2048 && key.N.BitLen() <= 8192 && key.E > 1 && slices.Contains([]string{"RS", "PS"}, algorithm[:2])
		return e.Kty == "RSA" && isSafe && is(e.N, key.N.Bytes()) && is(e.E, big.NewInt(int64(key.E)).Bytes())
	}
	return false
}
