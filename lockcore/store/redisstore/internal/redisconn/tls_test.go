package redisconn

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/certtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// startTLS starts a server that requires a client certificate. The server's certificate is valid for gateway.example
// and 127.0.0.1.
func startTLS(t *testing.T) (server *redistest.Server, addr string, config *tls.Config) {
	t.Helper()
	pair, file, addr := certtest.Valid(t), filepath.Join(t.TempDir(), "pair.pem"), redistest.FreeAddr(t)
	must(t, os.WriteFile(file, []byte(pair.Cert+pair.Key), 0o600))
	certificate, err := tls.LoadX509KeyPair(file, file)
	must(t, err)
	config = &tls.Config{RootCAs: x509.NewCertPool(), Certificates: []tls.Certificate{certificate}}
	config.RootCAs.AddCert(certificate.Leaf)
	_, port, _ := net.SplitHostPort(addr)
	return redistest.Start(t, "--tls-port", port, "--tls-cert-file", file, "--tls-key-file", file, "--tls-ca-cert-file", file), addr, config
}

func TestTLS_ClosedIdleConnectionDoesNotFailRequest(t *testing.T) {
	testkit.LinuxOnly(t, "on other systems, the unread TLS alert hides that the connection is closed")
	t.Parallel()
	server, addr, config := startTLS(t)
	client, err := Open(Config{URL: "rediss://" + addr, TLS: config, Timeout: timeout, PoolSize: 1})
	must(t, err)
	defer client.Close() //nolint:errcheck // nothing to lose
	for range 3 {
		must(t, client.Ping(t.Context()).Err())
		must(t, client.Ping(t.Context()).Err())
		must(t, server.Client(t).ClientKillByFilter(t.Context(), "type", "normal").Err())
	}
	if dials := client.PoolStats().Misses; dials != 3 {
		t.Errorf("the client opened %d connections, want 3", dials)
	}
}

func TestTLS_AcceptsCertificateForNodeOrURLHost(t *testing.T) {
	t.Parallel()
	_, addr, config := startTLS(t)
	for _, c := range []struct {
		urlHost, announced string // used only for verification; every connection goes to addr
		roots              *x509.CertPool
		want               string
	}{
		{"gateway.example", "192.0.2.1", config.RootCAs, "<nil>"},
		{"gateway.example", "node.example", config.RootCAs, "<nil>"},
		{"other.example", "127.0.0.1", config.RootCAs, "<nil>"},
		{"other.example", "gateway.example", config.RootCAs, "<nil>"},
		{"other.example", "192.0.2.1", config.RootCAs, "not other.example"},
		{"other.example", "other.example", config.RootCAs, "not other.example"},
		{"gateway.example", "192.0.2.1", nil, "set GATEWAY_REDIS_TLS_CA"},
		{"gateway.example", "gateway.example", nil, "set GATEWAY_REDIS_TLS_CA"},
		{"gateway.example", "192.0.2.1", x509.NewCertPool(), "restart the gateway"},
		{"gateway.example", "gateway.example", x509.NewCertPool(), "restart the gateway"},
	} {
		plain, err := dialer(nil, timeout)(t.Context(), "tcp", addr)
		must(t, err)
		config.ServerName, config.RootCAs = c.urlHost, c.roots
		if _, err := handshake(t.Context(), plain, forNode(config, c.announced+":6379")); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("handshake with URL host %s and announced host %s: got error %v, want %s", c.urlHost, c.announced, err, c.want)
		}
		_ = plain.Close()
	}
}

// A CA that is renewed with the same key still matches the server's certificate, so the error is that it has expired.
func TestExplainCA_MentionsRestartOnlyIfTheCAExpired(t *testing.T) {
	t.Parallel()
	for _, isCA := range []bool{true, false} {
		expired := x509.CertificateInvalidError{Cert: &x509.Certificate{IsCA: isCA}, Reason: x509.Expired}
		err := explainCA(&tls.CertificateVerificationError{Err: expired}, &tls.Config{RootCAs: x509.NewCertPool()})
		if got := strings.Contains(err.Error(), "restart the gateway"); got != isCA {
			t.Errorf("expired certificate with IsCA=%t: got %q, want a restart to be mentioned only for a CA", isCA, err)
		}
	}
}

func TestTLS_RejectsTLSConfigWithPlaintextURL(t *testing.T) {
	t.Parallel()
	if _, err := Open(Config{URL: "redis://127.0.0.1:1", TLS: &tls.Config{}}); !strings.Contains(fmt.Sprint(err), "rediss://") {
		t.Errorf("Open with a TLS config and a redis:// URL: got error %v, want one that mentions rediss://", err)
	}
}
