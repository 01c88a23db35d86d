package auth

import (
	"cmp"
	"encoding/json"
	"errors"
	"strings"

	"github.com/golang-jwt/jwt/v5"
)

// token is a JWT whose header has been read. Nothing about it is verified.
type token struct {
	text       string // the JWT, without the credential's prefix
	prefixKind Kind   // the kind that the prefix stands for; empty without a prefix
	key        keyName
}

// readToken removes a credential's prefix, and reads from the JWT's header which key it names. It verifies nothing.
func (v *Verifier) readToken(credential string) (t token, err error) {
	t.text, t.prefixKind = cutPrefix(credential)
	// Refuse line breaks: Base64 decoders skip them, so one token would have many spellings.
	if strings.Count(t.text, ".") != 2 || strings.ContainsAny(t.text, "\r\n") {
		return t, refuse(malformed)
	}

	h, err := v.readHeader(t.text)
	if err != nil {
		return t, err
	}

	// An empty kid fits only the keys with anyID, because an empty id stands for a token that has no kid.
	t.key.algorithm = canonicalAlgorithm(h.Algorithm)
	if h.KeyID != nil {
		t.key.id = cmp.Or(*h.KeyID, anyID)
	}
	return t, nil
}

// peek decodes a token's payload without verifying it, and reports whether it could. It may be lenient, because
// readClaims later refuses a payload in which a known member is ambiguous.
func (v *Verifier) peek(t token, into any) bool {
	payload, err := v.parser.DecodeSegment(strings.Split(t.text, ".")[1])
	return err == nil && json.Unmarshal(payload, into) == nil
}

// issuerOf returns the issuer that the token names, or nil if it isn't listed.
func (v *Verifier) issuerOf(t token, issuers *issuerTable) *listedIssuer {
	var named struct {
		Issuer string `json:"iss"`
	}
	if len(issuers.list) == 0 || !v.peek(t, &named) {
		return nil
	}
	return issuers.byName[named.Issuer]
}

// withClaimedProject adds the token's unverified project to the refusal for its key, unless that key may still turn up.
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
	return v.peek(t, &c) && Principal{ExpiresAt: c.ExpiresAt.Time}.Expired((*v.now)())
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
	Type      string          `json:"typ"` // any string is accepted
	Critical  json.RawMessage `json:"crit"`
}

var headerMembers = membersOf[header]()

// readHeader parses the header strictly. The JWT library parses it again, but can't read it differently once it has
// passed these checks.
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
		return header{}, refuse("the credential requires an extension (crit), and none is supported")
	}
	return h, nil
}

// cutPrefix returns the token, and the kind that its prefix stands for, if any.
// A JWT can't start with a prefix: "sk-" and "ak-" don't decode to JSON.
func cutPrefix(credential string) (token string, prefixKind Kind) {
	for kind, prefix := range prefixes {
		if token, ok := strings.CutPrefix(credential, prefix); ok {
			return token, kind
		}
	}
	return credential, ""
}
