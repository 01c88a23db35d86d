package admission

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

func TestAuthorization_ExplainsMalformedHeaderWithValidKey(t *testing.T) {
	verifier, err := auth.NewVerifier(auth.Config{Secrets: [][]byte{requesttest.Secret}})
	if err != nil {
		t.Fatal(err)
	}
	credentials, err := auth.NewCache(verifier, time.Now)
	if err != nil {
		t.Fatal(err)
	}
	signed, err := auth.Mint(requesttest.Secret, auth.Grant{Kind: auth.ServiceRole, Project: uuid.New(), IssuedAt: time.Now(), Permissions: []string{"*"}})
	if err != nil {
		t.Fatal(err)
	}
	a := &Admission{Credentials: credentials, Policy: func() *policy.Policy { return nil }}

	// outcomes returns the error that an Authorization value causes on a lock endpoint, a protected route and an open route.
	outcomes := func(value string) (lock, required, open string) {
		c := &fasthttp.RequestCtx{}
		c.Request.Header.Set(fiber.HeaderAuthorization, value)
		identify := func(route policy.Route) string {
			request.SetRecord(c, &request.Record{})
			request.RecordOf(c).Has.Authorization = true
			return fmt.Sprint(a.Identify(c, request.RecordOf(c), route))
		}

		required = identify(policy.Route{Auth: configs.ProxyAuthRequired})
		open = identify(policy.Route{Auth: configs.ProxyAuthOptional})
		_, err := a.Authenticate(c)
		return fmt.Sprint(err), required, open
	}

	const passes = "<nil>"
	if lock, required, open := outcomes("Bearer  " + signed); lock != passes || required != passes || open != passes {
		t.Errorf("a key after two spaces got %s, %s and %s; want it accepted", lock, required, open)
	}

	basic := func(login string) string { return "Basic " + base64.StdEncoding.EncodeToString([]byte(login)) }
	for _, key := range []string{signed, issuedkey.New(issuedkey.ServicePrefix)} {
		for _, c := range []struct {
			value, want  string
			passesIfOpen bool // the API may use another scheme itself
		}{
			{`Bearer "` + key + `"`, "in quotes", false},
			{`Bearer '` + key + `'`, "in quotes", false},
			{`"Bearer ` + key + `"`, "in quotes", false},
			{"Bearer <" + key + ">", "angle brackets", false},
			{"Bearer Bearer " + key, "an extra 'Bearer'", false},
			{"Bearer $LOCKS_KEY", "unexpanded variable", false},
			{"Bearer: " + key, "accept 'Bearer:'", false},
			{key, "isn't formatted correctly", false},
			{"Token " + key, "accept 'Token'", true},
			{"Api-Key " + key, "accept 'Api-Key'", true},
			{key + " x", "isn't formatted correctly", true},
			{basic(key + ":"), "Basic authentication", true},
			{basic("api:" + key), "Basic authentication", true},
		} {
			lock, required, open := outcomes(c.value)
			if !strings.Contains(lock, c.want) || required != lock || strings.Contains(lock, key[12:24]) {
				t.Errorf("%s: got %q for a lock and %q for a route; want %q, without the key", c.value, lock, required, c.want)
			}
			if (open == passes) != c.passesIfOpen {
				t.Errorf("%s: an open route gave %s, want it to pass: %t", c.value, open, c.passesIfOpen)
			}
		}
	}

	// Only the lock endpoints may ask for a service-role key, because an API's client may be a browser.
	for _, value := range []string{"Bearer", "undefined"} {
		lock, required, open := outcomes(value)
		if !strings.Contains(lock, "service-role key") || !strings.Contains(required, "your API key or access token") || open != required {
			t.Errorf("%s: got %q for a lock, %q for a route and %q for an open route; "+
				"want the lock to ask for a service-role key and both routes for a project credential",
				value, lock, required, open)
		}
	}

	if lock, required, open := outcomes(""); lock == passes || !strings.Contains(required, "is missing") || open != passes {
		t.Errorf("an empty header got %q for a lock, %q for a route and %q for an open route; want it treated as a missing one",
			lock, required, open)
	}

	if _, required, open := outcomes(basic("user:password")); !strings.Contains(required, "is missing") || open != passes {
		t.Errorf("the API's own login got %q, and %q on an open route; want a missing-credential error and no error", required, open)
	}
}

func TestAuthorization_NeverRecommendsBearerForBoundToken(t *testing.T) {
	signed, err := auth.Mint(requesttest.Secret, auth.Grant{Kind: auth.ServiceRole, Project: uuid.New(), IssuedAt: time.Now(), Permissions: []string{"*"}})
	if err != nil {
		t.Fatal(err)
	}

	// refusal returns the error for a request that has no credential in any place that the route reads.
	refusal := func(value string, route policy.Route) error {
		c := &fasthttp.RequestCtx{}
		c.Request.Header.Set(fiber.HeaderAuthorization, value)
		request.SetRecord(c, &request.Record{Has: request.Headers{Authorization: true}})
		route.Auth = configs.ProxyAuthRequired
		return new(Admission).Identify(c, request.RecordOf(c), route)
	}
	check := func(value, where string, err error, want string) {
		t.Helper()
		if got := fmt.Sprint(err); strings.Contains(got, "Bearer") || !strings.Contains(got, want) {
			t.Errorf("%.30s on %s: got %q, want %q and no mention of Bearer", value, where, got, want)
		}
	}

	for _, scheme := range []string{"DPoP", "dpop", "PoP", "mtls_pop", "GNAP"} {
		for _, value := range []string{scheme + " " + signed, scheme + " an-opaque-token"} {
			c := &fasthttp.RequestCtx{}
			c.Request.Header.Set(fiber.HeaderAuthorization, value)
			_, err := Bearer(c)
			check(value, "a lock endpoint", err, scheme)
			check(value, "a route", refusal(value, policy.Route{}), scheme)
			check(value, "a route with key_header", refusal(value, policy.Route{KeyHeader: "X-Api-Key"}), scheme)
		}
	}

	for _, value := range []string{"DPoP", signed, "Token " + signed} {
		check(value, "a DPoP route", refusal(value, policy.Route{KeyScheme: "DPoP"}), "Authorization: DPoP")
	}
}
