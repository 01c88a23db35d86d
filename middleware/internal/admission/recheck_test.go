package admission

import (
	"crypto/ed25519"
	"encoding/base64"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// During a flood of made-up key IDs, the gateway can't tell whether an unknown key is new. The stream must end anyway.
func TestRecheck_EndsAStreamWhoseKeyIsNotInTheSet(t *testing.T) {
	public, private, _ := ed25519.GenerateKey(nil)
	served := make(chan struct{}, 1)
	served <- struct{}{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		select {
		case <-served:
			fmt.Fprintf(w, `{"keys":[{"kty":"OKP","crv":"Ed25519","kid":"other","x":%q}]}`, base64.RawURLEncoding.EncodeToString(public))
		default:
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	defer server.Close()
	keys, err := auth.OpenKeyURL(server.URL, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer keys.Close() //nolint:errcheck // never fails
	testkit.Eventually(t, "the set is fetched", func() bool { return keys.Status().Keys == 1 })
	verifier, _ := auth.NewVerifier(auth.Config{KeyURL: keys})
	cache, _ := auth.NewCache(verifier, time.Now)

	token := jwt.New(jwt.SigningMethodEdDSA)
	token.Header["kid"] = "earlier"
	credential, _ := token.SignedString(private)
	r := &request.Record{Caller: request.Caller{Principal: auth.Principal{Kind: auth.ServiceRole, Project: uuid.New()}}, Credential: []byte(credential)}
	a := &Admission{Credentials: cache, Policy: func() *policy.Policy { return nil }}
	if reason, _ := a.RecheckResponse(r)(policy.Route{Auth: "required"}); reason != "credential no longer accepted" {
		t.Errorf("rechecking a token with an unknown key: got reason %q, want \"credential no longer accepted\"", reason)
	}
}
