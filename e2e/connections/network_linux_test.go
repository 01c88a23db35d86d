package connections

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"log"
	"net"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/wait"
)

const (
	host     = "gateway.test"
	addressA = "127.0.7.1"
	addressB = "127.0.7.2"
)

// network is everything between one worker and the gateway.
type network struct {
	t        *testing.T
	environ  []string    // environment that points a worker at this network
	port     string      // the port of both balancers
	tls      *tls.Config // nil in a scenario without TLS
	gateway  *httputil.ReverseProxy
	a, b     *balancer
	released chan struct{} // signaled when the gateway responds to a release

	// With TLS, these let a gateway serve the balancers' certificate and let the test trust it.
	certificateFile, keyFile string
	trust                    *tls.Config

	mu          sync.Mutex
	name        record
	firstLookup time.Time
	created     time.Time
	events      []string // shown if the test fails
}

func newNetwork(t *testing.T, s scenario, gatewayURL string) *network {
	target, err := url.Parse(gatewayURL)
	must(t, err)
	n := &network{t: t, gateway: httputil.NewSingleHostReverseProxy(target), released: make(chan struct{}, 1), created: time.Now()}
	n.gateway.ErrorLog = n.logger()
	t.Cleanup(n.showEvents)

	// The balancers reuse the name server's port number, so that no other test can take it while they refuse connections.
	names := n.listen(n.serveAddresses)
	_, n.port, _ = net.SplitHostPort(names)
	n.environ = []string{"NAMES_PORT=" + n.port, "DNS_SERVER=" + n.listen(n.serveDNS)}

	scheme := "http"
	if !s.withoutTLS {
		scheme = "https"
		n.useTLS()
	}
	n.environ = append(n.environ, "LOCKS_URL="+scheme+"://"+net.JoinHostPort(host, n.port))
	if s.viaProxy {
		n.useProxy()
	}

	n.a = startBalancer(n, addressA)
	n.b = startBalancer(n, addressB)
	return n
}

// useTLS creates a certificate that the worker trusts. Like most balancers, ours offer HTTP/2.
func (n *network) useTLS() {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(n.t, err)
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: host}, DNSNames: []string{host},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
	}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	must(n.t, err)

	n.tls = &tls.Config{
		Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: key}},
		NextProtos:   []string{"h2", "http/1.1"},
	}

	encoded := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})
	n.certificateFile = harness.WriteFile(n.t, "tls.crt", string(encoded))
	n.environ = append(n.environ, "SSL_CERT_FILE="+n.certificateFile, "SSL_CERT_DIR="+n.t.TempDir(), "NODE_EXTRA_CA_CERTS="+n.certificateFile)
	n.trust = &tls.Config{RootCAs: x509.NewCertPool(), ServerName: host}
	n.trust.RootCAs.AppendCertsFromPEM(encoded)

	private, err := x509.MarshalPKCS8PrivateKey(key)
	must(n.t, err)
	n.keyFile = harness.WriteFile(n.t, "tls.key", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})))
}

// listen serves connections until the test ends, and returns the address.
func (n *network) listen(serve func(net.Conn)) string {
	listener := listenLocally(n.t)
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				serve(conn)
				_ = conn.Close()
			}()
		}
	}()
	return listener.Addr().String()
}

// follow enters the first state immediately and each later one at its scheduled time, measured from zero.
func (n *network) follow(states []state, zero time.Time) {
	n.a.markOld()
	n.enter(states[0])

	var later sync.WaitGroup
	n.t.Cleanup(func() { testkit.Wait(n.t, later.Wait, "the delayed changes to end") })
	later.Go(func() {
		for _, s := range states[1:] {
			if wait.Sleep(n.t.Context(), seconds(s.from)-time.Since(zero)) {
				n.enter(s)
			}
		}
	})
}

func (n *network) enter(s state) {
	n.logEvent("entering the state scheduled for second %d", s.from)
	n.a.setBehavior(s.a)
	n.b.setBehavior(s.b)
	n.setName(s.name)
}

// waitWhile blocks until the condition is false or the test ends.
func (n *network) waitWhile(condition func() bool) {
	for condition() && n.t.Context().Err() == nil {
		time.Sleep(100 * time.Millisecond)
	}
}

func (n *network) logEvent(format string, args ...any) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.events = append(n.events, fmt.Sprintf("%5.1f s  ", time.Since(n.created).Seconds())+fmt.Sprintf(format, args...))
}

// Write records a line of output from the worker or a server as an event.
func (n *network) Write(line []byte) (int, error) {
	n.logEvent("%s", bytes.TrimSpace(line))
	return len(line), nil
}

func (n *network) logger() *log.Logger { return log.New(n, "", 0) }

func (n *network) showEvents() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.t.Failed() {
		n.t.Log("event log:\n" + strings.Join(n.events, "\n"))
	}
}
