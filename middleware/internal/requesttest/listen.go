package requesttest

import (
	"bufio"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// Listen serves the app on a TCP port, with TLS if config is set.
func Listen(t *testing.T, app *fiber.App, config *tls.Config) (address string) {
	t.Helper()
	return ListenWithLimit(t, app, config, 100)
}

// ListenWithLimit is like Listen, with a limit on connections.
func ListenWithLimit(t *testing.T, app *fiber.App, config *tls.Config, connections int) (address string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	limited := clientconn.Limit(l, connections)
	limited.Trusted = configs.Networks{netip.MustParsePrefix("127.0.0.1/32")} // loopback stands in for many clients
	limited.TLS = config
	testkit.ServeApp(t, app, limited)
	return l.Addr().String()
}

// Dial returns a connection, and a function that sends text and reads a response.
func Dial(t *testing.T, address string) (net.Conn, func(text string) (*http.Response, string)) {
	t.Helper()
	c, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })

	if err := c.SetDeadline(time.Now().Add(clientconn.RequestTimeout - time.Second)); err != nil { // shorter than the server's timeout
		t.Fatal(err)
	}

	r := bufio.NewReader(c)
	return c, func(text string) (*http.Response, string) {
		t.Helper()
		if _, err := io.WriteString(c, text); err != nil {
			t.Fatal(err)
		}

		method, _, _ := strings.Cut(text, " ")
		response, err := http.ReadResponse(r, &http.Request{Method: method})
		if err != nil {
			t.Fatalf("reading the response to %.100q: %v", text, err)
		}
		defer response.Body.Close() //nolint:errcheck // read to its end
		body, err := io.ReadAll(response.Body)
		if err != nil {
			t.Fatal(err)
		}
		return response, string(body)
	}
}
