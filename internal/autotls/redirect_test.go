package autotls

import (
	"bufio"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func respond(t *testing.T, handler http.Handler, line, host string) *httptest.ResponseRecorder {
	t.Helper()
	request, err := http.ReadRequest(bufio.NewReader(strings.NewReader(line + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n")))
	must(t, err)

	response := httptest.NewRecorder()
	handler.ServeHTTP(response, request)
	return response
}

func TestRedirect_ChoosesTheHost(t *testing.T) {
	withDomains := New(Config{Names: []string{"api.test", "www.test"}})
	for _, c := range []struct {
		name                   string
		line, host             string
		withDomains, withFiles string // the expected Location, or empty for a 400 response
	}{
		{
			name: "escaped path and query",
			line: "GET /a%2Fb?c=d%20e", host: "www.test",
			withDomains: "https://www.test/a%2Fb?c=d%20e", withFiles: "https://www.test/a%2Fb?c=d%20e",
		},
		{
			name: "host with capitals, a trailing dot and a port",
			line: "POST /locks/key", host: "WWW.test.:8080",
			withDomains: "https://www.test/locks/key", withFiles: "https://www.test/locks/key",
		},
		{
			name: "path that looks like a host",
			line: "GET //other.test/", host: "api.test",
			withDomains: "https://api.test//other.test/", withFiles: "https://api.test//other.test/",
		},
		{
			name: "unlisted host",
			line: "GET /", host: "other.test",
			withDomains: "https://api.test/", withFiles: "https://other.test/",
		},
		{
			name: "IPv4 address",
			line: "GET /", host: "192.0.2.1:80",
			withDomains: "https://api.test/", withFiles: "https://192.0.2.1/",
		},
		{
			name: "IPv6 address",
			line: "GET /", host: "[2001:db8::1]",
			withDomains: "https://api.test/", withFiles: "https://[2001:db8::1]/",
		},
		{
			name: "IPv6 address with a port",
			line: "GET /", host: "[2001:db8::1]:80",
			withDomains: "https://api.test/", withFiles: "https://[2001:db8::1]/",
		},
		{
			name: "absolute URL overrides the Host header",
			line: "GET http://www.test:80/a?b", host: "other.test",
			withDomains: "https://www.test/a?b", withFiles: "https://www.test/a?b",
		},
		{
			name: "absolute URL without a path",
			line: "GET http://www.test", host: "www.test",
			withDomains: "https://www.test/", withFiles: "https://www.test/",
		},
		{
			name:        "empty host",
			line:        "GET /",
			withDomains: "https://api.test/",
		},
		{
			name: "host with user info",
			line: "GET /", host: "api.test@other.test",
			withDomains: "https://api.test/",
		},
		{
			name: "host with an empty label",
			line: "GET /", host: "a..test",
			withDomains: "https://api.test/",
		},
		{
			name: "asterisk target",
			line: "OPTIONS *", host: "api.test",
		},
		{
			name: "CONNECT",
			line: "CONNECT other.test:443", host: "other.test:443",
		},
		{
			name: "unknown ACME challenge",
			line: "GET /.well-known/acme-challenge/<b>", host: "api.test",
			withDomains: "https://api.test/.well-known/acme-challenge/<b>", withFiles: "https://api.test/.well-known/acme-challenge/<b>",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			for i, handler := range []http.Handler{withDomains, http.HandlerFunc(Redirect)} {
				want := []string{c.withDomains, c.withFiles}[i]
				wantStatus := http.StatusPermanentRedirect
				if want == "" {
					wantStatus = http.StatusBadRequest
				}

				if got := respond(t, handler, c.line, c.host); got.Code != wantStatus || got.Header().Get("Location") != want {
					t.Errorf("%s at %q, with files: %v: got %d %q, want %d %q", c.line, c.host, i == 1, got.Code, got.Header().Get("Location"), wantStatus, want)
				}
			}
		})
	}
}

func TestRedirect_RefusesACredential(t *testing.T) {
	for _, handler := range []http.Handler{New(Config{Names: []string{"api.test"}}), http.HandlerFunc(Redirect)} {
		request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://api.test/orders", nil)
		request.Header.Set("Authorization", "Bearer hunter2")
		got := httptest.NewRecorder()
		handler.ServeHTTP(got, request)

		var refusal struct{ Error string }
		must(t, json.Unmarshal(got.Body.Bytes(), &refusal))
		if got.Code != http.StatusForbidden || got.Header().Get("Location") != "" || !strings.Contains(refusal.Error, "https://") {
			t.Errorf("%T with Authorization: got %d %v %s, want 403 with advice to use https://, and no redirect", handler, got.Code, got.Header(), got.Body)
		}
	}
}

func TestChallenge_IsOnlyForTheGatewaysNames(t *testing.T) {
	const path = "/.well-known/acme-challenge/"
	m := New(Config{Names: []string{"api.test", "www.test"}})
	m.current.Store(&snapshot{thumbprint: "account"})

	for _, c := range []struct{ host, target, want string }{
		{"api.test", path + "a-b_1", "a-b_1.account"},
		{"WWW.test.:443", path + "token?from=cdn", "token.account"},
		{"customer.test", path + "token", ""},
		{"", path + "token", ""},
		{"api.test", path, ""},
		{"api.test", path + "<b>", ""},
		{"api.test", path + "token/../../../admin", ""},
		{"api.test", "/.well-known/jwks.json", ""},
	} {
		if got := m.Challenge(c.host, c.target); got != c.want {
			t.Errorf("%s at %q gets the response %q, want %q", c.target, c.host, got, c.want)
		}
	}
}
