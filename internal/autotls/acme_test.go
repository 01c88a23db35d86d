package autotls

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
)

// stubAuthority is a CA that implements just enough ACME to test what Debian's Pebble can't: renewal advice, rate limits
// and bad responses. The end-to-end tests use Pebble.
type stubAuthority struct {
	acmeAuthority

	mu       sync.Mutex
	replaces string // the "replaces" field of the last order
}

// startStub starts a CA on loopback. Each handler in overrides replaces the default handler for its path.
func startStub(t *testing.T, givesAdvice bool, overrides map[string]http.HandlerFunc) *stubAuthority {
	a := &stubAuthority{}
	var chain []byte
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		a.mu.Lock()
		defer a.mu.Unlock()
		base := "https://" + r.Host
		w.Header().Set("Replay-Nonce", "nonce")
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Location", base+"/created")

		path := strings.Split(r.URL.Path, "/")[1]
		if handler := overrides[path]; handler != nil {
			handler(w, r)
			return
		}

		switch payload := payloadOf(r); path {
		case "directory":
			urls := map[string]string{"newNonce": base + "/nonce", "newAccount": base + "/account", "newOrder": base + "/order"}
			if givesAdvice {
				urls["renewalInfo"] = base + "/advice"
			}
			_ = json.NewEncoder(w).Encode(urls)
		case "account":
			fmt.Fprint(w, `{"status":"valid"}`)
		case "order":
			a.replaces = payload.Replaces
			fmt.Fprintf(w, `{"status":"ready","finalize":"%s/finalize"}`, base) //nolint:gosec // no browser reads it
		case "finalize":
			chain = sign(t, payload.CSR)
			fmt.Fprintf(w, `{"status":"valid","certificate":"%s/chain"}`, base) //nolint:gosec // no browser reads it
		case "chain":
			w.Header().Set("Content-Type", "application/pem-certificate-chain")
			_, _ = w.Write(chain)
		case "advice":
			w.Header().Set("Retry-After", "7200")
			fmt.Fprint(w, `{"suggestedWindow":{"start":"2030-01-01T00:00:00Z","end":"2030-01-03T00:00:00Z"}}`)
		}
	}))
	t.Cleanup(server.Close)

	// The ACME client caches directories by their URL, and a later server may get the same port.
	a.directory = server.URL + "/directory/" + uuid.NewString()
	a.newTransport = server.Client().Transport.(*http.Transport).Clone //nolint:errcheck // httptest made it
	return a
}

func payloadOf(r *http.Request) (payload struct{ Replaces, CSR string }) {
	var signed struct{ Payload string }
	_ = json.NewDecoder(r.Body).Decode(&signed) // not every request has a payload
	text, _ := base64.RawURLEncoding.DecodeString(signed.Payload)
	_ = json.Unmarshal(text, &payload)
	return payload
}

func sign(t *testing.T, encodedCSR string) []byte {
	der, _ := base64.RawURLEncoding.DecodeString(encodedCSR)
	csr, err := x509.ParseCertificateRequest(der)
	if err != nil {
		t.Error(err)
		return nil
	}

	template := &x509.Certificate{DNSNames: csr.DNSNames, NotBefore: time.Now(), NotAfter: time.Now().Add(day), AuthorityKeyId: []byte{1}}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, csr.PublicKey, issuedKey)
	if err != nil {
		t.Error(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})
}

func refuse(status int, kind, retryAfter string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.Header().Set("Retry-After", retryAfter)
		w.WriteHeader(status)
		fmt.Fprintf(w, `{"type":"urn:ietf:params:acme:error:%s","detail":"the reason"}`, kind)
	}
}

func send(body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, body) }
}

func TestACME_UsesRenewalAdviceIfAvailable(t *testing.T) {
	for _, givesAdvice := range []bool{true, false} {
		a := startStub(t, givesAdvice, nil)
		request := orderRequest{name: api, accountKey: newKey()}
		for range 2 {
			chainAndKey, err := a.order(t.Context(), request)
			must(t, err)
			request.replaces, err = checkOrdered(api, chainAndKey)
			must(t, err)
		}

		a.mu.Lock()
		if (a.replaces != "") != givesAdvice {
			t.Errorf("CA gives advice: %v; the renewal has replaces=%q, want it set if and only if the CA gives advice", givesAdvice, a.replaces)
		}
		a.mu.Unlock()

		got, err := a.advise(t.Context(), request.replaces)
		isInWindow := got.start.Year() == 2030 && !got.renewAt.Before(got.start) && got.renewAt.Before(got.end)
		if givesAdvice && (err != nil || !isInWindow || time.Until(got.askAt).Round(time.Hour) != 2*time.Hour) {
			t.Errorf("got the advice %+v, %v; want a time in the window, and the next request in two hours", got, err)
		}
		if !givesAdvice && !errors.Is(err, errors.ErrUnsupported) {
			t.Errorf("asking an authority that gives no advice: %v, want ErrUnsupported", err)
		}
	}
}

func TestACME_ExplainsFailedOrders(t *testing.T) {
	inThreeHours := time.Now().Add(3 * time.Hour).UTC().Format(http.TimeFormat)
	for name, c := range map[string]struct {
		path            string
		handler         http.HandlerFunc
		words           string
		retryAfter      time.Duration
		replacesAccount bool
	}{
		"429 with seconds":            {"order", refuse(429, "rateLimited", "7200"), "the reason", 2 * time.Hour, false},
		"429 with a date":             {"account", refuse(429, "rateLimited", inThreeHours), "the reason", 3 * time.Hour, false},
		"429 with a huge Retry-After": {"order", refuse(429, "rateLimited", strings.Repeat("9", 30)), "the reason", day, false},
		"429 without a time":          {"order", refuse(429, "rateLimited", "soon"), "the reason", 0, false},
		"a refused account":           {"account", refuse(403, "unauthorized", ""), "the reason", 0, true},
		"a deactivated account":       {"account", send(`{"status":"deactivated"}`), "deactivated", 0, true},
		"a refused name":              {"order", refuse(403, "unauthorized", "7200"), "the reason", 0, false},
		"a huge response":             {"order", send(strings.Repeat(" ", 1<<20)), "larger than 65536 bytes", 0, false},
		"no directory":                {"directory", send("{}"), "GATEWAY_ACME_URL", 0, false},
	} {
		a := startStub(t, false, map[string]http.HandlerFunc{c.path: c.handler})
		_, err := a.order(t.Context(), orderRequest{name: api, accountKey: newKey()})
		if err == nil {
			t.Fatalf("%s: the order succeeded, want an error", name)
		}

		limited, _ := errors.AsType[rateLimitError](err)
		isRefused := errors.Is(err, errAccountRefused)
		if !strings.Contains(err.Error(), c.words) || limited.retryAfter.Round(time.Hour) != c.retryAfter || isRefused != c.replacesAccount {
			t.Errorf("%s: got %q, a wait of %v, and a new account: %v; want %q, %v and %v",
				name, err, limited.retryAfter, isRefused, c.words, c.retryAfter, c.replacesAccount)
		}
	}
}

func TestCheckDestination_KeepsTestsAwayFromPublicAuthorities(t *testing.T) {
	const public = "https://acme-v02.api.letsencrypt.org/directory" // only parsed
	for _, c := range []struct {
		url, name         string
		isTest, isAllowed bool
	}{
		{public, "api.company.com", false, true},
		{public, "myexample.com", false, true},
		{public, "api.company.com", true, false},
		{public, "api.example.com", false, false},
		{public, "example.org", false, false},
		{"https://acme-staging-v02.api.LetsEncrypt.org/directory", "api.test", false, false},
		{"https://ca.internal/directory", "api.internal", false, true},
		{"https://ca.internal/directory", "api.internal", true, false},
		{"https://127.0.0.1:14000/dir", "api.test", true, true},
		{"https://localhost:14000/dir", "api.test", true, true},
		{"http://127.0.0.1:14000/dir", "api.test", false, false},
	} {
		to, err := url.Parse(c.url)
		must(t, err)
		if err := checkDestination(to, []string{c.name}, c.isTest); (err == nil) != c.isAllowed {
			t.Errorf("a request to %s about %s, in a test: %v: got %v, want it allowed: %v", c.url, c.name, c.isTest, err, c.isAllowed)
		}
	}
}

func TestSession_ChecksTheDestinationBeforeItConnects(t *testing.T) {
	transport := &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) {
		t.Error("the session tried to connect, want it to refuse first")
		return nil, errRefused
	}}

	request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, directory, nil)
	if _, err := (&session{transport: transport}).RoundTrip(request); err == nil || !strings.Contains(err.Error(), "Go test") {
		t.Errorf("a test's request to another machine: %v, want a refusal", err)
	}
}
