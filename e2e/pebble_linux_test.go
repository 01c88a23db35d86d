package e2e

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/certtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

const domain = "api.example.test"

// pebble is Let's Encrypt's test certificate authority. It listens on loopback and resolves every name to 127.0.0.1.
type pebble struct {
	t                   *testing.T
	address, management string
	tls                 certtest.Pair
	trusted             string // path to the certificate that Pebble's own listeners use
	config, nameServer  string

	server harness.Server
	log    *harness.Output
	roots  *x509.CertPool // roots for the certificates it issues; each start adds one
}

// startPebble starts a certificate authority that sends its HTTP challenges to the challenged address.
func startPebble(t *testing.T, challenged string, lifetime time.Duration) *pebble {
	p := &pebble{
		t: t, address: redistest.FreeAddr(t), management: redistest.FreeAddr(t), tls: certtest.Valid(t),
		nameServer: startNameServer(t), roots: x509.NewCertPool(),
	}
	p.trusted = harness.WriteFile(t, "pebble.crt", p.tls.Cert)

	_, port, _ := net.SplitHostPort(challenged)
	p.config = harness.WriteFile(t, "pebble.json", fmt.Sprintf(`{"pebble": {
		"listenAddress": %q, "managementListenAddress": %q, "certificate": %q, "privateKey": %q, "httpPort": %s,
		"certificateValidityPeriod": %d}}`, p.address, p.management, p.trusted, harness.WriteFile(t, "pebble.key", p.tls.Key), port, lifetime/time.Second))
	p.run()
	return p
}

// run starts the process. Accounts and certificates from earlier runs are lost.
func (p *pebble) run() {
	p.log = &harness.Output{}
	cmd := exec.CommandContext(p.t.Context(), testkit.Program(p.t, "pebble"), "-config", p.config, "-dnsserver", p.nameServer) //nolint:gosec // our own arguments
	cmd.Env = []string{"PEBBLE_VA_NOSLEEP=1", "PEBBLE_AUTHZREUSE=0"}
	cmd.Stdout = p.log
	cmd.Stderr = p.log
	p.server = harness.StartServer(p.t, cmd, p.address)

	own := x509.NewCertPool()
	own.AppendCertsFromPEM([]byte(p.tls.Cert))
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: own}, DisableKeepAlives: true}, Timeout: harness.MaxWait}
	testkit.Eventually(p.t, "Pebble serves its root certificate", func() bool {
		response, err := client.Get("https://" + p.management + "/roots/0") //nolint:noctx // the client has a timeout
		if err != nil {
			return false
		}
		defer response.Body.Close() //nolint:errcheck // only read

		root, _ := io.ReadAll(response.Body)
		return p.roots.AppendCertsFromPEM(root)
	})
}

func (p *pebble) kill() {
	p.server.Signal(syscall.SIGKILL)
	p.server.Wait()
}

// use configures a gateway to get its certificates from this authority and store them in a new directory.
func (p *pebble) use(g *harness.Gateway) {
	delete(g.Settings, "GATEWAY_TLS_CERT")
	delete(g.Settings, "GATEWAY_TLS_KEY")
	g.Settings["GATEWAY_DOMAINS"] = domain
	g.Settings["GATEWAY_ACME_URL"] = "https://" + p.address + "/dir"
	g.Settings["GATEWAY_ACME_DIR"] = p.t.TempDir()
	g.Settings["SSL_CERT_FILE"] = p.trusted
	g.Roots = p.roots
}

func (p *pebble) wantIssued(when string, want int) {
	p.t.Helper()
	if got := strings.Count(p.log.String(), "Issued certificate serial"); got != want {
		p.t.Errorf("%s, Pebble has issued %d certificates, want %d:\n%s", when, got, want, p.log)
	}
}

// startNameServer starts a DNS server that resolves every name to 127.0.0.1, and returns its address.
func startNameServer(t *testing.T) string {
	conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })

	go func() {
		for packet := make([]byte, 1500); ; {
			n, from, err := conn.ReadFromUDP(packet)
			if err != nil {
				return
			}
			_, _ = conn.WriteToUDP(resolveToLoopback(packet[:n]), from) // Pebble reports a missing response
		}
	}()
	return conn.LocalAddr().String()
}

func resolveToLoopback(query []byte) []byte {
	var message dnsmessage.Message
	if message.Unpack(query) != nil {
		return nil
	}

	message.Response = true
	for _, question := range message.Questions {
		if question.Type == dnsmessage.TypeA {
			header := dnsmessage.ResourceHeader{Name: question.Name, Class: question.Class}
			message.Answers = append(message.Answers, dnsmessage.Resource{Header: header, Body: &dnsmessage.AResource{A: [4]byte{127, 0, 0, 1}}})
		}
	}
	response, _ := message.Pack() // can't fail for a message that was just unpacked
	return response
}
