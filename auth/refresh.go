package auth

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
)

// Many libraries sign refresh tokens with the same key and claims as access tokens. A refresh token lasts much longer,
// and only its issuer knows whether a logout has revoked it, so it must not work as an access token.

const onlyForRefresh = "the credential is a refresh token; exchange it for an access token at its issuer, and send that instead"

// refreshType matches the usual names for a refresh token's type, in a claim or in the header.
var refreshType = regexp.MustCompile(`(?i)^(refresh([-_ ]?token)?|(application/)?(rt|refresh)\+jwt)$`)

// isRefreshToken reports whether a claim marks the token as a refresh token. No standard defines such a claim.
func (c *standardClaims) isRefreshToken() bool {
	var marks struct {
		Typ            string `json:"typ"`        // Keycloak
		Type           string `json:"type"`       // Flask-JWT-Extended
		TokenType      string `json:"token_type"` // Django's Simple JWT
		CamelTokenType string `json:"tokenType"`
		TokenUse       string `json:"token_use"`
	}
	_ = json.Unmarshal(c.payload, &marks) // skips claims that aren't strings, and decodes the others

	isOffline := strings.EqualFold(marks.Typ, "offline") // Keycloak's refresh tokens that outlive the session
	types := []string{marks.Typ, marks.Type, marks.TokenType, marks.CamelTokenType, marks.TokenUse}
	return isOffline || slices.ContainsFunc(types, refreshType.MatchString)
}
