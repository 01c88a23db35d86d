package e2e

import (
	"crypto/tls"
	"errors"
	"io"
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/certtest"
)

// handshake opens a new TLS connection and returns the negotiated state.
func handshake(t *testing.T, g *harness.Gateway, config *tls.Config) (tls.ConnectionState, error) {
	t.Helper()
	config.RootCAs, config.ServerName = g.Roots, "gateway.example"
	conn := tls.Client(harness.Connect(t, g), config)
	err := conn.HandshakeContext(t.Context())
	return conn.ConnectionState(), err
}

func TestTLS_NegotiatesOnlySupportedProtocols(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	g := fixture.StartTLS(t, project, certtest.Valid(t))
	g.Client(t, project).Acquire("key", uuid.New(), 60).Granted(http.StatusCreated)
	g.WantAdmin("/readyz", http.StatusOK, "") // without TLS
	for name, c := range map[string]struct {
		config *tls.Config
		works  bool
	}{
		"TLS 1.1":            {&tls.Config{MinVersion: tls.VersionTLS11, MaxVersion: tls.VersionTLS11}, false}, //nolint:gosec // must fail
		"TLS 1.2":            {&tls.Config{MinVersion: tls.VersionTLS12, MaxVersion: tls.VersionTLS12}, true},  //nolint:gosec // still supported
		"HTTP/2 or HTTP/1.1": {&tls.Config{NextProtos: []string{"h2", "http/1.1"}}, true},
		"HTTP/2 only":        {&tls.Config{NextProtos: []string{"h2"}}, false},
	} {
		state, err := handshake(t, g, c.config)
		if (err == nil) != c.works || state.NegotiatedProtocol == "h2" {
			t.Errorf("handshake with %s: got protocol %q, error %v; want success: %t, and never h2", name, state.NegotiatedProtocol, err, c.works)
		}
	}
}

func TestTLS_ReloadsCertificate(t *testing.T) {
	t.Parallel()
	project, first, second := uuid.New(), certtest.Valid(t), certtest.Valid(t)
	g := fixture.StartTLS(t, project, first, second)
	serial := func() string {
		state, err := handshake(t, g, &tls.Config{MinVersion: tls.VersionTLS12})
		if err != nil {
			t.Fatal(err)
		}
		return certtest.Serial(state.PeerCertificates[0])
	}
	reconnecting := g.Client(t, project)
	reconnecting.HTTP.Transport.(*http.Transport).DisableKeepAlives = true //nolint:errcheck // ClientWith made it
	defer readContinuously(t, g.Client(t, project))()
	defer readContinuously(t, reconnecting)()

	fixture.InstallCertificate(t, g, second)
	testkit.Eventually(t, "the new certificate is used", func() bool { return serial() == second.Serial })
	fixture.InstallCertificate(t, g, certtest.Pair{Cert: first.Cert, Key: second.Key})
	testkit.Eventually(t, "the invalid certificate is logged", func() bool { return hasLoggedError(g, "tls.crt") })
	if got := serial(); got != second.Serial {
		t.Errorf("after an invalid renewal the certificate is %s, want %s", got, second.Serial)
	}
}

func TestTLS_ClosesConnectionsWithoutHandshake(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	g := fixture.StartTLS(t, project, certtest.Valid(t))
	cases := harness.Together(t)
	defer cases.Wait()
	for name, text := range map[string]string{
		"silence": "", "an incomplete handshake": "\x16\x03\x01\x02\x00\x01", "plain HTTP": "GET /locks/key HTTP/1.1\r\nHost: gateway\r\n\r\n",
	} {
		cases.Run(name, func(t *testing.T) {
			conn := harness.Connect(t, g)
			if _, err := io.WriteString(conn, text); err != nil {
				t.Fatal(err)
			}
			got, err := io.ReadAll(conn)
			if errors.Is(err, os.ErrDeadlineExceeded) || err != nil && !errors.Is(err, syscall.ECONNRESET) || strings.Contains(string(got), "HTTP/1.1 2") {
				t.Errorf("reading without a handshake: got %q, %v; want a closed connection", got, err)
			}
		})
	}
}
