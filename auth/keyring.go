package auth

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/golang-jwt/jwt/v5"

	"github.com/project-locks/gateway/internal/text/humanize"
)

// MinSecretBytes is the minimum length of an HS256 secret.
const MinSecretBytes = 32

var (
	hs256 = jwt.SigningMethodHS256.Alg()
	rs256 = jwt.SigningMethodRS256.Alg()
	es256 = jwt.SigningMethodES256.Alg()
	eddsa = jwt.SigningMethodEdDSA.Alg()

	rsaAlgorithms = []string{rs256, "RS384", "RS512", "PS256", "PS384", "PS512"}

	algorithms       = []string{hs256, rs256, es256, eddsa} // for credentials that aren't from one of the Issuers
	issuerAlgorithms = slices.Concat(rsaAlgorithms, []string{es256, "ES384", "ES512", eddsa})
)

// ed25519Name is RFC 9864's newer name for EdDSA with the curve Ed25519, which is the only one the gateway supports.
const ed25519Name = "Ed25519"

// The JWT library looks up a token's algorithm in a global list, which lacks ed25519Name.
func init() {
	if jwt.GetSigningMethod(ed25519Name) == nil {
		jwt.RegisterSigningMethod(ed25519Name, func() jwt.SigningMethod { return jwt.SigningMethodEdDSA })
	}
}

// canonicalAlgorithm returns the name under which the keys for an algorithm are kept.
func canonicalAlgorithm(algorithm string) string {
	if algorithm == ed25519Name {
		return eddsa
	}
	return algorithm
}

// keyName is how a token refers to its key. The id is empty if the token has no kid.
type keyName struct{ id, algorithm string }

// anyID is the id of the keys that fit every kid. It isn't valid UTF-8, so no key in JSON can have it.
const anyID = "\xff"

// keyring holds verification keys by name. Only keys without an id, or with anyID, can share a
// name. It is never changed once it is in use.
type keyring map[keyName][]jwt.VerificationKey

// has reports whether there is a key with this name. A nil *keyring has none.
func (r *keyring) has(name keyName) bool { return r != nil && len(r.get(name)) > 0 }

// get returns the keys with a name, or else those that fit every kid.
func (r keyring) get(name keyName) []jwt.VerificationKey {
	if keys := r[name]; len(keys) > 0 {
		return keys
	}
	return r[keyName{anyID, name.algorithm}]
}

// newKeyring returns the keys from the secrets and a key set. Its error lists every invalid key.
func newKeyring(secrets [][]byte, jwks []byte) (keyring, error) {
	r := keyring{}
	var errs []error
	for i, secret := range secrets {
		if err := r.addSecret(keyName{algorithm: hs256}, secret); err != nil {
			errs = append(errs, fmt.Errorf("secret %d of %d: %w", i+1, len(secrets), err))
		}
	}

	if jwks != nil {
		errs = append(errs, r.addSet(jwks)...)
	}
	return r, errors.Join(errs...)
}

func (r keyring) addSecret(name keyName, secret []byte) error {
	if len(secret) < MinSecretBytes {
		return fmt.Errorf("the secret has only %s; %s needs at least %d", humanize.Quantity(int64(len(secret)), "byte"), hs256, MinSecretBytes)
	}
	return r.add(name, bytes.Clone(secret))
}

func (r keyring) add(name keyName, key any) error {
	if name.id != "" && name.id != anyID && len(r[name]) > 0 {
		return errors.New("another key has the same kid and algorithm")
	}
	r[name] = append(r[name], key)
	return nil
}

// keySets are the key sets at one moment. Each new set has a new pointer, so a cached result is valid as long as its
// keySets equal the current ones.
type keySets struct {
	configured, published *keyring
	issuers               *issuerTable
}

// find returns the keys with a name. A configured key takes precedence over a published one with the same id. For a
// name without an id, it returns the keys of both sets.
func (s keySets) find(name keyName) []jwt.VerificationKey {
	keys := (*s.configured)[name]
	if s.published == nil || (len(keys) > 0 && name.id != "") {
		return keys
	}
	return append(slices.Clip(keys), (*s.published)[name]...)
}
