package lockapi

import (
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

// withStaleKeySet returns a credential cache whose key set can be fetched only once, so any unknown key might be new.
func withStaleKeySet(t *testing.T, now func() time.Time) *auth.Cache {
	var fetches atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if fetches.Add(1) > 1 {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		fmt.Fprint(w, `{"keys": [{"kty": "OKP", "crv": "Ed25519", "kid": "old", "x": "11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}]}`)
	}))
	t.Cleanup(server.Close)

	keys, err := auth.OpenKeyURL(server.URL, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = keys.Close() })

	verifier, err := auth.NewVerifier(auth.Config{KeyURL: keys, Now: now})
	if err != nil {
		t.Fatal(err)
	}
	cache, err := auth.NewCache(verifier, time.Now)
	if err != nil {
		t.Fatal(err)
	}
	return cache
}

func withUnknownKey(claims string) string {
	encode := func(s string) string { return base64.RawURLEncoding.EncodeToString([]byte(s)) }
	return encode(`{"alg":"EdDSA","kid":"made-up"}`) + "." + encode(claims) + "." + encode(strings.Repeat("x", 64))
}

func TestNewKey_LimitsRenewalsWaitingForTheKeySet(t *testing.T) {
	var attempts atomic.Int64
	credentials := withStaleKeySet(t, func() time.Time {
		if attempts.Add(1) > 1000 {
			return time.Now().AddDate(1, 0, 0) // expires the token, because a busy loop would stop the test's clock forever
		}
		return time.Now()
	})
	testkit.Eventually(t, "the token's key may be new", func() bool {
		_, err := credentials.Verify([]byte(withUnknownKey("{}")))
		refusal, _ := errors.AsType[*auth.Refusal](err)
		return refusal != nil && refusal.NewKey
	})

	closed := requesttest.ClosableConn{Conn: requesttest.Pipe(), Socket: &requesttest.ClosableSocket{}}
	closed.Socket.Closed.Store(true)

	for name, c := range map[string]struct {
		method   string
		conn     net.Conn
		others   int64         // renewals that are already waiting
		lifetime time.Duration // of the token
		status   int
		after    time.Duration
	}{
		"the last renewal that may wait":  {"PATCH", requesttest.Pipe(), admission.MaxAwaitingKeys() - 1, time.Hour, 503, admission.RenewPatience},
		"one renewal too many":            {"PATCH", requesttest.Pipe(), admission.MaxAwaitingKeys(), time.Hour, 503, 0},
		"the first at a full listener":    {"PATCH", requesttest.ConnAtCapacity(), 0, time.Hour, 503, admission.RenewPatience},
		"one too many at a full listener": {"PATCH", requesttest.ConnAtCapacity(), max(1, admission.MaxAwaitingKeys()/8), time.Hour, 503, 0},
		"a client that has disconnected":  {"PATCH", closed, 0, time.Hour, 503, 0},
		"a token that expires meanwhile":  {"PATCH", requesttest.Pipe(), 0, time.Second, 401, time.Second},
		"an acquire":                      {"POST", requesttest.Pipe(), 0, time.Hour, 503, 0},
	} {
		testWaiting(t, func(t *testing.T, w *waitingTest) {
			w.Key = withUnknownKey(fmt.Sprintf(`{"exp":%d}`, time.Now().Add(c.lifetime).Unix()))
			w.locks.Credentials = credentials
			w.locks.Patience = admission.NewPatience(nil, 1)
			w.locks.AwaitingKeys.Store(c.others)
			attempts.Store(0)

			if got := <-w.send(c.conn, c.method, uuid.New(), ""); got.status != c.status || got.after != c.after {
				t.Errorf("%s: got %v in %d attempts, want %d after %v", name, got, attempts.Load(), c.status, c.after)
			}
			if got := w.locks.AwaitingKeys.Load(); got != c.others {
				t.Errorf("%s: afterwards, %d renewals count as waiting, want %d", name, got, c.others)
			}
		})
	}
}
