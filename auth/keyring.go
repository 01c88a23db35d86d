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

// ed25519Name is RFC 9864's newer name for EdDSA over Ed25519, the only EdDSA curve the gateway supports.
const ed25519Name = "Ed25519"

// Register ed25519Name, which is missing from the JWT library's global list of algorithms.
func init() {
	if jwt.GetSigningMethod(ed25519Name) == nil {
		jwt.RegisterSigningMethod(ed25519Name, func() jwt.SigningMethod { return jwt.SigningMethodEdDSA })
	}
}

// canonicalAlgorithm returns the algorithm name used in a keyring.
func canonicalAlgorithm(algorithm string) string {
	if algorithm == ed25519Name {
		return eddsa
	}
	return algorithm
}

// keyName is how a token refers to its key. The id is empty if the token has no kid.
type keyName struct{ id, algorithm string }

// anyID is the ID of keys that match any kid. It isn't valid UTF-8, so it can't collide with an ID from JSON.
const anyID = "\xff"

// keyring holds verification keys by name. Keys can share a name only if their ID is empty or anyID. A keyring is
// immutable once in use.
type keyring map[keyName][]jwt.VerificationKey

// has reports whether there is a key with this name. A nil *keyring has none.
func (r *keyring) has(name keyName) bool { return r != nil && len(r.get(name)) > 0 }

// get returns the keys with the given name, falling back to those that match any kid.
func (r keyring) get(name keyName) []jwt.VerificationKey {
	if keys := r[name]; len(keys) > 0 {
		return keys
	}
	return r[keyName{anyID, name.algorithm}]
}

// newKeyring returns the keys from the secrets and a key set, and why any keys were ignored. Its error lists every
// invalid key.
func newKeyring(secrets [][]byte, jwks []byte) (r keyring, ignored []error, err error) {
	r = keyring{}
	var errs []error
	for i, secret := range secrets {
		if err := r.addSecret(keyName{algorithm: hs256}, secret); err != nil {
			errs = append(errs, fmt.Errorf("secret %d of %d: %w", i+1, len(secrets), err))
		}
	}

	if jwks != nil {
		var invalid []error
		ignored, invalid = r.addSet(jwks)
		errs = append(errs, invalid...)
	}
	return r, ignored, errors.Join(errs...)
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

// keySets is a snapshot of a Verifier's key sets. Each new set has a new pointer, so comparing snapshots shows whether
// a cached result is still valid.
type keySets struct {
	configured, published *keyring
	issuers               *issuerTable
}

// find returns the keys with the given name. A configured key takes precedence over a published one with the same ID.
// If the ID is empty, it returns the matching keys from both sets.
func (s keySets) find(name keyName) []jwt.VerificationKey {
	keys := (*s.configured)[name]
	if s.published == nil || (len(keys) > 0 && name.id != "") {
		return keys
	}
	return append(slices.Clip(keys), (*s.published)[name]...)
}
