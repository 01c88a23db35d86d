package auth

import (
	"errors"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/golang-jwt/jwt/v5"
	"github.com/google/uuid"
)

// Grant holds the claims of a new credential. Most fields may be empty.
type Grant struct {
	Kind        Kind
	Project     uuid.UUID // required, except for a platform token
	Permissions []string  // nil grants nothing, and "*" everything but the registry API
	KeyID       string
	UserID      string
	Issuer      string
	Audience    string
	IssuedAt    time.Time // rounded down to whole seconds, as is ExpiresAt
	ExpiresAt   time.Time // zero means never; required for a user access token
}

// Mint signs a credential with HS256 and adds the prefix for its kind. It
// returns an error if a Verifier with this secret would refuse the credential at
// g.IssuedAt.
func Mint(secret []byte, g Grant) (string, error) {
	if !utf8.ValidString(strings.Join(append([]string{g.KeyID, g.UserID}, g.Permissions...), "\n")) {
		return "", errors.New("key id, user id and permissions must be valid UTF-8")
	}

	// Creating the verifier validates the secret. The verifier is then used below to check the signed credential.
	v, err := NewVerifier(Config{
		Secrets:  [][]byte{secret},
		Issuer:   g.Issuer,
		Audience: g.Audience,
		Now:      func() time.Time { return g.IssuedAt },
	})
	if err != nil {
		return "", err
	}

	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, g.claims()).SignedString(secret)
	if err != nil {
		return "", err
	}

	credential := prefixes[g.Kind] + token
	if _, err := v.Verify(credential); err != nil {
		return "", err
	}
	return credential, nil
}

func (g Grant) claims() *claims {
	c := &claims{
		Role:        g.Kind,
		Project:     projectID{g.Project},
		Permissions: g.Permissions,
		standardClaims: standardClaims{
			KeyID:     g.KeyID,
			UserID:    g.UserID,
			Issuer:    g.Issuer,
			ExpiresAt: date{jwt.NumericDate{Time: g.ExpiresAt}},
			IssuedAt:  date{jwt.NumericDate{Time: g.IssuedAt}},
		},
	}
	if c.hasAllByDefault() {
		c.Permissions = []string{}
	}
	if g.Audience != "" {
		c.Audience = jwt.ClaimStrings{g.Audience}
	}
	return c
}
