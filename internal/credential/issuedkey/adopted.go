package issuedkey

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"strings"
)

// The length of an adopted key, in bytes.
const (
	MinAdopted = 16      // a shorter key could be guessed, and the gateway doesn't limit attempts
	MaxAdopted = 8 << 10 // the limit of every credential
)

// AdoptedMark stands in place of the last four characters of an adopted key, and is all that sets it apart in the
// registry. 0.7.0 keeps it when it rewrites a key, but would drop a new member.
const AdoptedMark = "****"

// Form is what a credential looks like, which decides who checks it. The registry learns only the hash of an adopted key.
// If the hash decided, a manager could take a signed credential over, or revive a revoked one.
type Form int

// The forms.
const (
	Adoptable Form = iota // may be an adopted key, or else a platform token
	Issued                // begins like an issued key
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

// isToken reports whether a credential has three parts, of which the first is JSON in base64. That is true of all that
// package auth can verify, but not of keys that only have two dots.
func isToken(credential []byte) bool {
	if bytes.Count(credential, []byte(".")) != 2 {
		return false
	}
	if bytes.HasPrefix(credential, []byte(ServicePrefix)) || bytes.HasPrefix(credential, []byte(AnonPrefix)) {
		credential = credential[len(ServicePrefix):]
	}
	if bytes.HasPrefix(credential, []byte("eyJ")) { // nearly every token begins so, and is spared the decoding
		return true
	}

	header, _, _ := bytes.Cut(credential, []byte("."))
	decoded, err := base64.RawURLEncoding.AppendDecode(nil, header)
	return err == nil && json.Valid(decoded) && bytes.Contains(decoded, []byte("{"))
}

var toBase64URL = strings.NewReplacer("+", "-", "/", "_")

// ParseHash reads a hash in hex, also after PostgreSQL's \x, or in any kind of base64. The error doesn't quote the text,
// which may be a key, and is worded to follow its name.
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
