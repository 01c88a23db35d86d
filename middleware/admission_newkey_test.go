package middleware

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
)

// withStaleKeySet returns credentials whose key set could be fetched only once, so that any other key may be new.
func withStaleKeySet(t *testing.T) *auth.Cache {
	var fetches atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if fetches.Add(1) > 1 {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		fmt.Fprint(w, `{"keys": [{"kty": "OKP", "crv": "Ed25519", "kid": "old", "x": "11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}]}`)
	}))
	t.Cleanup(server.Close)

	keys, err := auth.OpenKeyURL(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = keys.Close() })

	verifier, err := auth.NewVerifier(auth.Config{KeyURL: keys, Now: time.Now})
	if err != nil {
		t.Fatal(err)
	}
	cache, err := auth.NewCache(verifier, time.Now)
	if err != nil {
		t.Fatal(err)
	}
	return cache
}

func TestNewKey_MadeUpRenewalsCantTakeTheListenersLastPlaces(t *testing.T) {
	encode := func(s string) string { return base64.RawURLEncoding.EncodeToString([]byte(s)) }
	token := encode(`{"alg":"EdDSA","kid":"made-up"}`) + "." + encode("{}") + "." + encode(strings.Repeat("x", 64))

	f := newFixture(t, released)
	f.locks.Credentials = withStaleKeySet(t)
	testkit.Eventually(t, "the token's key may be new", func() bool {
		_, err := f.locks.Credentials.Verify([]byte(token))
		refusal, _ := errors.AsType[*auth.Refusal](err)
		return refusal != nil && refusal.NewKey
	})
	f.locks.awaitingKeys.Store(maxAwaitingKeys / 8)

	c := &fasthttp.RequestCtx{}
	c.Init2(lastPlace(), nil, false)
	c.Request.Header.SetMethod(http.MethodPatch)
	c.Request.Header.SetRequestURI("/locks/a/lease")
	c.Request.Header.Set("Authorization", "Bearer "+token)
	c.Request.Header.Set(HeaderLockToken, uuid.NewString())

	began := time.Now()
	f.app.Handler() // prepares the routes
	f.app.Server().Handler(c)
	if status, took := c.Response.StatusCode(), time.Since(began); status != http.StatusServiceUnavailable || took >= renewPatience {
		t.Errorf("a further renewal with an unknown key got %d after %v, want 503 without a wait", status, took)
	}
}
