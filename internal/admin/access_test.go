package admin

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/credential/password"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestAdmin_LogsWrongPasswords(t *testing.T) {
	log := &testkit.Log{}
	config := Config{Passwords: &password.Set{}, Logger: slog.New(slog.NewTextHandler(log, nil))}
	if err := config.Passwords.Load([]byte("right")); err != nil {
		t.Fatal(err)
	}
	for _, sent := range []string{"", "right", "guess"} {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/policy", nil)
		if sent != "" {
			r.SetBasicAuth(sent, sent)
		}
		config.checkPassword(http.NotFoundHandler()).ServeHTTP(httptest.NewRecorder(), r)
	}
	if log.Count("wrong admin password", "192.0.2.1") != 1 || log.Count("guess") != 0 {
		t.Errorf("after one wrong password: got log %q, want one entry with the client's address and without the password", log)
	}
}

func TestAdmin_WithoutAPasswordServesOnlyThisMachine(t *testing.T) {
	const all, own, loopback = "[::]:9090", "10.0.0.1:9090", "127.0.0.1:9090"
	for _, test := range []struct {
		name            string
		bound, to, from string
		header          string
		isHTTP10        bool
		want            int
	}{
		{name: "loopback", bound: loopback, to: loopback, from: "127.0.0.1", want: http.StatusOK},
		{name: "kubectl port-forward", bound: all, to: loopback, from: "127.0.0.1", want: http.StatusOK},
		{name: "IPv6 loopback", bound: all, to: "[::1]:9090", from: "::1", want: http.StatusOK},
		{name: "local command, listener on one interface", bound: own, to: own, from: "10.0.0.1", want: http.StatusOK},

		{name: "neighbor", bound: own, to: own, from: "10.0.0.2", want: http.StatusForbidden},
		{name: "Docker's published port", bound: all, to: "172.17.0.2:9090", from: "172.17.0.1", want: http.StatusForbidden},
		{name: "relay from the container's address", bound: all, to: own, from: "10.0.0.1", want: http.StatusForbidden},
		{name: "sidecar with a loopback source", bound: all, to: own, from: "127.0.0.6", want: http.StatusForbidden},
		{name: "neighbor translated to loopback", bound: loopback, to: loopback, from: "10.0.0.2", want: http.StatusForbidden},
		{name: "neighbor claims to be local", bound: all, to: own, from: "10.0.0.2", header: "X-Forwarded-For", want: http.StatusForbidden},
		{name: "local proxy", bound: loopback, to: loopback, from: "127.0.0.1", header: "X-Forwarded-For", want: http.StatusForbidden},
		{name: "local proxy with Forwarded", bound: loopback, to: loopback, from: "127.0.0.1", header: "forwarded", want: http.StatusForbidden},
		{name: "local nginx at its defaults", bound: loopback, to: loopback, from: "127.0.0.1", isHTTP10: true, want: http.StatusForbidden},
	} {
		t.Run(test.name, func(t *testing.T) {
			address := func(text string) net.Addr { return net.TCPAddrFromAddrPort(netip.MustParseAddrPort(text)) }
			r := httptest.NewRequestWithContext(context.WithValue(t.Context(), http.LocalAddrContextKey, address(test.to)), http.MethodGet, "/audit", nil)
			r.RemoteAddr = net.JoinHostPort(test.from, "4711")
			if test.header != "" {
				r.Header.Set(test.header, "127.0.0.1")
			}
			if test.isHTTP10 {
				r.ProtoMinor = 0
			}

			got := httptest.NewRecorder()
			Config{Listener: address(test.bound)}.checkAccess(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})).ServeHTTP(got, r)
			if namesSetting := strings.Contains(got.Body.String(), "GATEWAY_ADMIN_PASSWORD"); got.Code != test.want || namesSetting == (test.want == http.StatusOK) {
				t.Errorf("%+v: got %d %s, want %d, and the setting's name in a refusal", test, got.Code, got.Body, test.want)
			}
		})
	}
}

func TestAdmin_ExemptsOnlySearchFromOriginCheck(t *testing.T) {
	for path, want := range map[string]int{
		"/":                        http.StatusOK,
		"/requests":                http.StatusOK,
		"/requests/7":              http.StatusForbidden,
		"/projects/p/locks/a/free": http.StatusForbidden,
	} {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/ops"+path, nil)
		r.Header.Set("Origin", "http://proxy.example")
		response := httptest.NewRecorder()

		http.StripPrefix("/ops", checkOrigin(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))).ServeHTTP(response, r)
		if response.Code != want {
			t.Errorf("POST %s from another origin: got status %d, want %d", path, response.Code, want)
		}
	}
}
