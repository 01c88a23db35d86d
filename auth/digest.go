package auth

import (
	"crypto/sha256"
	"crypto/x509"
	"fmt"
	"slices"
	"strings"

	"github.com/golang-jwt/jwt/v5"
)

// KeysDigest returns a short hash of the secrets, the configured key set and the issuers' key files. Key order and
// formatting don't affect it. Key sets from URLs are excluded: each Verifier fetches them on its own schedule, so they
// can differ even when the configuration is the same. The digest reveals no more about a secret than
// [Verifier.SecretFingerprints] does.
func (v *Verifier) KeysDigest() string {
	lines := v.configured.Load().describe("")
	for name, issuer := range v.issuers.current().byName {
		if issuer.JWKSFile != "" {
			lines = append(lines, issuer.keys.current().describe(name)...)
		}
	}

	slices.Sort(lines)
	return fmt.Sprintf("%.6x", sha256.Sum256([]byte(strings.Join(slices.Compact(lines), ""))))
}

// describe returns one line of digest input per key. Gateways running different releases compare digests, so the format
// must not change.
func (r keyring) describe(issuer string) (lines []string) {
	for name, keys := range r {
		for _, key := range keys {
			lines = append(lines, fmt.Sprintf("%x %x %s %s\n", issuer, name.id, name.algorithm, fingerprint(key)))
		}
	}
	return lines
}

// fingerprint returns a hash that identifies a secret or a public key.
func fingerprint(key jwt.VerificationKey) string {
	if secret, isSecret := key.([]byte); isSecret {
		return fmt.Sprintf("%.4x", sha256.Sum256(append([]byte("fingerprint of "), secret...)))
	}

	der, _ := x509.MarshalPKIXPublicKey(key) // it fails only for a key that can't verify anything
	return fmt.Sprintf("%x", sha256.Sum256(der))
}
