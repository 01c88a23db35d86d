package proxy_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/google/uuid"
)

func TestKeys_BoundTokenNeedsTheDPoPSchemeOnADPoPRoute(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(http.ResponseWriter, *http.Request) {}))
	g.setPolicy("routes: {/: {auth: required}, /dpop: {key_scheme: DPoP, key_header: X-Key}}")

	tokenWith := func(confirmation map[string]string) string {
		claims := jwt.MapClaims{"role": "authenticated", "project_id": uuid.NewString(), "exp": time.Now().Add(time.Hour).Unix(), "cnf": confirmation}
		token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString(secret)
		if err != nil {
			t.Fatal(err)
		}
		return token
	}
	bound := tokenWith(map[string]string{"jkt": "thumbprint"})

	for name, c := range map[string]struct {
		target, header string
		status         int
	}{
		"as DPoP":              {"/dpop", "Authorization: dpop  " + bound, 200},
		"as Bearer":            {"/dpop", "Authorization: Bearer " + bound, 401},
		"in key_header":        {"/dpop", "X-Key: " + bound, 401},
		"in a stream's query":  {"/dpop?access_token=" + bound, "Accept: text/event-stream", 401},
		"unbound, as Bearer":   {"/dpop", "Authorization: Bearer " + tokenWith(nil), 200},
		"a route without DPoP": {"/other", "Authorization: Bearer " + bound, 200},
	} {
		if got := g.get(c.target, c.header); got.StatusCode != c.status {
			t.Errorf("%s: got %d %s, want %d", name, got.StatusCode, got.body, c.status)
		}
	}
}
