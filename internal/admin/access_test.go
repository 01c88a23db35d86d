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

	"github.com/valyala/fasthttp"
	"github.com/valyala/fasthttp/fasthttpadaptor"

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

		{name: "app on a bare port", bound: ":3001", to: own, from: "10.0.0.2", want: http.StatusForbidden},
		{name: "app that hides the connection", from: "127.0.0.1", want: http.StatusForbidden},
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
			ctx := context.WithValue(t.Context(), http.ServerContextKey, &http.Server{Addr: test.bound}) //nolint:gosec // never serves
			if test.to != "" {
				ctx = context.WithValue(ctx, http.LocalAddrContextKey, net.TCPAddrFromAddrPort(netip.MustParseAddrPort(test.to)))
			}
			r := httptest.NewRequestWithContext(ctx, http.MethodGet, "/audit", nil)
			r.RemoteAddr = net.JoinHostPort(test.from, "4711")
			if test.header != "" {
				r.Header.Set(test.header, "127.0.0.1")
			}
			if test.isHTTP10 {
				r.ProtoMinor = 0
			}

			got := httptest.NewRecorder()
			Config{}.checkAccess(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})).ServeHTTP(got, r)
			if namesSetting := strings.Contains(got.Body.String(), "GATEWAY_ADMIN_PASSWORD"); got.Code != test.want || namesSetting == (test.want == http.StatusOK) {
				t.Errorf("%+v: got %d %s, want %d, and the setting's name in a refusal", test, got.Code, got.Body, test.want)
			}
		})
	}
}

func TestAdmin_WithoutAPasswordServesOnlyThisMachineInAFiberApp(t *testing.T) {
	handler := fasthttpadaptor.NewFastHTTPHandler(http.StripPrefix("/console", Config{}.checkAccess(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))))
	for _, test := range []struct {
		name, to, from, protocol string
		want                     int
	}{
		{name: "loopback", to: "127.0.0.1:3000", from: "127.0.0.1:4711", protocol: "HTTP/1.1", want: http.StatusOK},
		{name: "app.Test", to: "0.0.0.0:0", from: "0.0.0.0:0", protocol: "HTTP/1.1", want: http.StatusOK},
		{name: "customer", to: "10.0.0.1:3000", from: "203.0.113.9:4711", protocol: "HTTP/1.1", want: http.StatusForbidden},
		{name: "customer through the net/http adaptor", to: "0.0.0.0:0", from: "203.0.113.9:4711", protocol: "HTTP/1.1", want: http.StatusForbidden},
		{name: "local nginx at its defaults", to: "127.0.0.1:3000", from: "127.0.0.1:4711", protocol: "HTTP/1.0", want: http.StatusForbidden},
	} {
		t.Run(test.name, func(t *testing.T) {
			var c fasthttp.RequestCtx
			c.Init2(addressedConn{to: test.to, from: test.from}, nil, false)
			c.Request.SetRequestURI("/console/audit")
			c.Request.Header.SetProtocol(test.protocol)

			if handler(&c); c.Response.StatusCode() != test.want {
				t.Errorf("%+v: got %d %s", test, c.Response.StatusCode(), c.Response.Body())
			}
		})
	}
}

// addressedConn is a connection that has only its addresses.
type addressedConn struct {
	net.Conn
	to, from string
}

func (c addressedConn) LocalAddr() net.Addr {
	return net.TCPAddrFromAddrPort(netip.MustParseAddrPort(c.to))
}
func (c addressedConn) RemoteAddr() net.Addr {
	return net.TCPAddrFromAddrPort(netip.MustParseAddrPort(c.from))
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
