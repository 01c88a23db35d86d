package auth

import (
	"cmp"
	"encoding/json"
	"errors"
	"strings"

	"github.com/golang-jwt/jwt/v5"
)

// token is an unverified JWT whose header has been parsed.
type token struct {
	text       string // the JWT, without the credential's prefix
	prefixKind Kind   // kind implied by the prefix; empty if there is none
	key        keyName
}

// readToken strips the credential's prefix and reads the key ID and algorithm from the JWT header. It doesn't verify the token.
func (v *Verifier) readToken(credential string) (t token, err error) {
	t.text, t.prefixKind = cutPrefix(credential)
	// Refuse line breaks: base64 decoders skip them, so one token would have many valid encodings.
	if strings.Count(t.text, ".") != 2 || strings.ContainsAny(t.text, "\r\n") {
		return t, refuse(malformed)
	}

	h, err := v.readHeader(t.text)
	if err != nil {
		return t, err
	}

	// An empty t.key.id means that the header has no kid. To keep "kid": "" distinct from that, represent it as anyID.
	t.key.algorithm = canonicalAlgorithm(h.Algorithm)
	if h.KeyID != nil {
		t.key.id = cmp.Or(*h.KeyID, anyID)
	}
	return t, nil
}

// peek decodes a token's payload without verifying it and reports whether it succeeded. Lenient decoding is safe here
// because readClaims later refuses any payload with an ambiguous known field.
func (v *Verifier) peek(t token, into any) bool {
	payload, err := v.parser.DecodeSegment(strings.Split(t.text, ".")[1])
	return err == nil && json.Unmarshal(payload, into) == nil
}

// issuerOf returns the listed issuer that matches the token's iss, or nil.
func (v *Verifier) issuerOf(t token, issuers *issuerTable) *listedIssuer {
	var named struct {
		Issuer string `json:"iss"`
	}
	if len(issuers.list) == 0 || !v.peek(t, &named) {
		return nil
	}
	return issuers.byName[named.Issuer]
}

// withClaimedProject takes the refusal from a failed key lookup and adds the token's unverified project ID to it. If a
// later fetch may still find the key, it returns the refusal unchanged.
func (v *Verifier) withClaimedProject(t token, err error) error {
	var c struct {
		Project projectID `json:"project_id"`
	}
	refusal, ok := errors.AsType[*Refusal](err)
	if !ok || refusal.Unavailable || !v.peek(t, &c) {
		return err
	}
	return &Refusal{Reason: refusal.Reason, ClaimedProject: c.Project.UUID}
}

// hasExpired reports whether the token's unverified exp has passed. No key can make such a token valid, so it must not
// cause a fetch.
func (v *Verifier) hasExpired(t token) bool {
	var c struct {
		ExpiresAt date `json:"exp"`
	}
	return v.peek(t, &c) && Principal{ExpiresAt: c.ExpiresAt.Time}.Expired(v.now())
}

// readClaims parses the payload, and verifies the signature, exp and nbf. It refuses a token as expired only if
// the signature is valid.
func (v *Verifier) readClaims(t token, keys []jwt.VerificationKey, into jwt.Claims) error {
	_, err := v.parser.ParseWithClaims(t.text, into, func(*jwt.Token) (any, error) { return jwt.VerificationKeySet{Keys: keys}, nil })
	if err != nil {
		return refusalFor(err)
	}
	return nil
}

type header struct {
	Algorithm string          `json:"alg"`
	KeyID     *string         `json:"kid"` // nil if the header has no kid
	Type      string          `json:"typ"` // any string is accepted, unless it marks a refresh token
	Critical  json.RawMessage `json:"crit"`
}

var headerMembers = membersOf[header]()

// readHeader parses the header strictly. The JWT library parses the header again later. Refusing ambiguous JSON here
// ensures that the library sees the same values.
func (v *Verifier) readHeader(token string) (header, error) {
	segment, _, _ := strings.Cut(token, ".")
	data, err := v.parser.DecodeSegment(segment)
	if err != nil {
		return header{}, refuse(malformed)
	}

	var h header
	if err := unmarshalStrict(data, headerMembers, &h); err != nil {
		return header{}, refuse("the credential's header " + err.Error())
	}
	if h.Critical != nil {
		return header{}, refuse("the credential's header has a 'crit' field, but JWT extensions aren't supported")
	}
	if refreshType.MatchString(h.Type) {
		return header{}, refuse(onlyForRefresh)
	}
	return h, nil
}

// cutPrefix strips the credential's prefix, if any, and returns the token and the kind that the prefix implies. A bare
// JWT can't start with "sk-" or "ak-", because neither decodes to JSON.
func cutPrefix(credential string) (token string, prefixKind Kind) {
	for kind, prefix := range prefixes {
		if token, ok := strings.CutPrefix(credential, prefix); ok {
			return token, kind
		}
	}
	return credential, ""
}
