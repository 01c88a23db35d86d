package autotls

import (
	"bufio"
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
	for _, c := range []struct{ line, host, withDomains, withFiles string }{ // an empty location stands for 400
		{"GET /a%2Fb?c=d%20e", "www.test", "https://www.test/a%2Fb?c=d%20e", "https://www.test/a%2Fb?c=d%20e"},
		{"POST /locks/key", "WWW.test.:8080", "https://www.test/locks/key", "https://www.test/locks/key"},
		{"GET //other.test/", "api.test", "https://api.test//other.test/", "https://api.test//other.test/"},
		{"GET /", "other.test", "https://api.test/", "https://other.test/"},
		{"GET /", "192.0.2.1:80", "https://api.test/", "https://192.0.2.1/"},
		{"GET /", "[2001:db8::1]", "https://api.test/", "https://[2001:db8::1]/"},
		{"GET /", "[2001:db8::1]:80", "https://api.test/", "https://[2001:db8::1]/"},
		{"GET http://www.test:80/a?b", "other.test", "https://www.test/a?b", "https://www.test/a?b"},
		{"GET http://www.test", "www.test", "https://www.test/", "https://www.test/"},
		{"GET /", "", "https://api.test/", ""},
		{"GET /", "api.test@other.test", "https://api.test/", ""},
		{"GET /", "a..test", "https://api.test/", ""},
		{"OPTIONS *", "api.test", "", ""},
		{"CONNECT other.test:443", "other.test:443", "", ""},
		{"GET /.well-known/acme-challenge/<b>", "api.test", "https://api.test/.well-known/acme-challenge/<b>", "https://api.test/.well-known/acme-challenge/<b>"},
	} {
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
