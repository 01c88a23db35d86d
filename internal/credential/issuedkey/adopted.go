package issuedkey

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"strings"
)

// Length limits for adopted keys, in bytes.
const (
	MinAdopted = 16      // a shorter key could be guessed, and the gateway doesn't limit attempts
	MaxAdopted = 8 << 10 // same limit as for any other credential
)

// AdoptedMark identifies an adopted key in the registry. It's stored in the field that normally holds the key's last
// four characters.
const AdoptedMark = "****"

// Form is a credential's format, which determines how the credential is verified.
//
// Keys are adopted by hash, so the registry can't tell what kind of credential it's adopting. If the gateway accepted
// any matching hash regardless of form, a registry manager could take over a signed credential, or revive a revoked
// one, by adopting its hash.
type Form int

// Credential forms.
const (
	Adoptable Form = iota // could be an adopted key or a platform token
	Issued                // starts with an issued key's prefix and marker
	Token                 // a JSON Web Token, with or without a prefix
	TooShort
	TooLong
)

// FormOf returns the form of a credential.
func FormOf(credential []byte) Form {
	switch {
	case Is(credential):
		return Issued
	case isToken(credential):
		return Token
	case len(credential) < MinAdopted:
		return TooShort
	case len(credential) > MaxAdopted:
		return TooLong
	}
	return Adoptable
}

// isToken reports whether credential has three dot-separated parts, the first of which is base64-encoded JSON. Every
// token that the auth package can verify passes this test. A key that just happens to contain two dots doesn't.
func isToken(credential []byte) bool {
	if bytes.Count(credential, []byte(".")) != 2 {
		return false
	}
	if bytes.HasPrefix(credential, []byte(ServicePrefix)) || bytes.HasPrefix(credential, []byte(AnonPrefix)) {
		credential = credential[len(ServicePrefix):]
	}
	if bytes.HasPrefix(credential, []byte("eyJ")) { // fast path: nearly every token starts this way
		return true
	}

	header, _, _ := bytes.Cut(credential, []byte("."))
	decoded, err := base64.RawURLEncoding.AppendDecode(nil, header)
	return err == nil && json.Valid(decoded) && bytes.Contains(decoded, []byte("{"))
}

var toBase64URL = strings.NewReplacer("+", "-", "/", "_")

// ParseHash parses a hash written in hex or in any base64 variant. Hex may have PostgreSQL's \x prefix.
//
// Callers should put a field name in front of the error message. Errors never include the input, which could be a key.
func ParseHash(text string) (Hash, error) {
	decoded, err := hex.DecodeString(strings.TrimPrefix(text, `\x`))
	if err != nil || len(decoded) != len(Hash{}) {
		decoded, err = base64.RawURLEncoding.Strict().DecodeString(toBase64URL.Replace(strings.TrimSuffix(text, "=")))
	}

	switch {
	case err != nil || len(decoded) != len(Hash{}):
		return Hash{}, errors.New("must be the SHA-256 of the key, as 64 hex digits or in base64")
	case Hash(decoded) == HashOf(nil):
		return Hash{}, errors.New("is the hash of an empty string; hash the key itself")
	}
	return Hash(decoded), nil
}
