package auth_test

import (
	"testing"
	"testing/synctest"

	"github.com/golang-jwt/jwt/v5"
)

func TestVerify_RefusesRefreshTokens(t *testing.T) {
	for _, test := range []struct {
		name, claims string
		isRefresh    bool
	}{
		{name: "Simple JWT", claims: `"token_type":"refresh"`, isRefresh: true},
		{name: "Flask-JWT-Extended", claims: `"fresh":false,"type":"refresh"`, isRefresh: true},
		{name: "Keycloak", claims: `"typ":"Refresh"`, isRefresh: true},
		{name: "Keycloak's offline token", claims: `"typ":"Offline"`, isRefresh: true},
		{name: "OAuth's name", claims: `"token_use":"refresh_token"`, isRefresh: true},
		{name: "camel case", claims: `"tokenType":"refreshToken"`, isRefresh: true},
		{name: "JSON escapes", claims: `"t\u0079pe":"r\u0065fresh"`, isRefresh: true},
		{name: "after a type that isn't a string", claims: `"type":7,"typ":null,"token_type":"refresh"`, isRefresh: true},

		{name: "Simple JWT's access token", claims: `"token_type":"access"`},
		{name: "Simple JWT's sliding token", claims: `"token_type":"sliding","refresh_exp":4102444800`},
		{name: "Flask-JWT-Extended's access token", claims: `"fresh":true,"type":"access"`},
		{name: "Keycloak's access token", claims: `"typ":"Bearer","scope":"openid offline_access"`},
		{name: "an application's own type", claims: `"type":"offline","job":{"type":"refresh"},"name":"refresh"`},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				v, _ := (&issuer{handler: provider(login, setOf(t, "EdDSA"))}).trust(t, usersOf(login))
				own := hs256(t, claimsOf("authenticated", `"aud":"own"`, inAnHour, test.claims))
				issuers := signers()["EdDSA"].sign(t, "key-EdDSA", "{"+test.claims+","+userOf(login)[1:])

				for _, token := range []string{own, issuers} {
					if test.isRefresh {
						refused(t, v, token, "is a refresh token")
					} else {
						accepted(t, v, token)
					}
				}
			})
		})
	}
}

func TestVerify_RefusesRefreshTypeInHeader(t *testing.T) {
	for _, typ := range []string{"rt+jwt", "application/rt+JWT", "refresh+jwt", "refresh"} {
		token := sign(t, jwt.SigningMethodHS256, secret, `{"alg":"HS256","typ":"`+typ+`"}`, serviceWith())
		refused(t, newVerifier(t), token, "is a refresh token")
	}
}
