package upstream

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/project-locks/gateway/internal/testkit"
)

// Two addresses on which containers listen.
const (
	firstAddress  = "127.0.0.2"
	secondAddress = "127.0.0.3"
)

// mockDNS is a name server that gives the same response for every name in its domain.
type mockDNS struct {
	net.PacketConn

	mu      sync.Mutex
	state   dnsState
	address string
	domain  string   // if set, names outside it don't exist
	outside dnsState // the state for names with dots, which Docker forwards; listed has no effect
	queries int      // IPv4 queries since the last call to set
	onQuery func()   // called with mu held before each IPv4 response; may be nil
}

func startMockDNS(t *testing.T, address string) *mockDNS {
	conn, err := new(net.ListenConfig).ListenPacket(t.Context(), "udp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })

	s := &mockDNS{PacketConn: conn, address: firstAddress, outside: listed}
	go func() {
		for query := make([]byte, 1500); ; {
			size, client, err := conn.ReadFrom(query)
			if err != nil {
				return
			}
			if response := s.respond(query[:size]); response != nil {
				_, _ = conn.WriteTo(response, client)
			}
		}
	}()
	return s
}

func (s *mockDNS) respond(query []byte) []byte {
	var m dnsmessage.Message
	if m.Unpack(query) != nil {
		return nil
	}
	m.Response, m.RecursionAvailable = true, true
	question := m.Questions[0]

	s.mu.Lock()
	defer s.mu.Unlock()
	if question.Type == dnsmessage.TypeA {
		s.queries++
		if s.onQuery != nil {
			s.onQuery()
		}
	}

	state := s.state
	if s.outside != listed && strings.Count(question.Name.String(), ".") > 1 {
		state = s.outside
	}

	switch {
	case state == silent:
		return nil
	case state == failing:
		m.RCode = dnsmessage.RCodeServerFailure
	case state == deleted, !strings.HasSuffix(question.Name.String(), s.domain+"."):
		m.RCode = dnsmessage.RCodeNameError
	case question.Type == dnsmessage.TypeA:
		m.Answers = []dnsmessage.Resource{{
			Header: dnsmessage.ResourceHeader{Name: question.Name, Class: question.Class},
			Body:   &dnsmessage.AResource{A: netip.MustParseAddr(s.address).As4()},
		}}
	}
	response, _ := m.Pack()
	return response
}

func (s *mockDNS) set(state dnsState, address string, onQuery func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state, s.address, s.onQuery, s.queries = state, address, onQuery, 0
}

// isolate reruns the test in its own network, whose name server is at the given IP address and where every address
// accepts connections on port 80. It reports whether the caller is in that network.
func isolate(t *testing.T, nameServer, searchDomain string, ndots int) bool {
	if !testkit.InNetworkNamespace(t) {
		return false
	}

	config := filepath.Join(t.TempDir(), "resolv.conf")
	text := fmt.Sprintf("nameserver %s\nsearch %s\noptions ndots:%d\n", nameServer, searchDomain, ndots)
	if err := os.WriteFile(config, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	testkit.Mount(t, config, "/etc/resolv.conf")

	listener, err := net.Listen("tcp4", ":80") //nolint:gosec // the namespace has only a loopback interface
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go func() {
				_, _ = io.Copy(io.Discard, conn)
				_ = conn.Close()
			}()
		}
	}()
	return true
}

// reached returns the IP address of a new connection from p, or the error.
func reached(ctx context.Context, p *Pool) string {
	c, err := p.Connect(ctx)
	if err != nil {
		return err.Error()
	}
	defer p.Release(c, false)
	ip, _, _ := net.SplitHostPort(c.RemoteAddr().String())
	return ip
}

// usedPool returns a pool that has already connected to the host at firstAddress.
func usedPool(t *testing.T, s *mockDNS, host string) *Pool {
	t.Helper()
	s.set(listed, firstAddress, nil)
	p := NewDescriptors(10).NewPool(URL{Scheme: "http", Host: host})
	t.Cleanup(p.Close)
	if got := reached(t.Context(), p); got != firstAddress {
		t.Fatalf("the first connection to %s: got %q, want %s", host, got, firstAddress)
	}
	return p
}

func TestDocker_ConnectsOnlyToTheNamedContainer(t *testing.T) {
	t.Parallel()
	if !isolate(t, "127.0.0.11", ".", 0) {
		return
	}

	for name, state := range map[string]dnsState{"no such host": deleted, "failure": failing, "silence": silent} {
		t.Run(name+" drops the address until the container is back", func(t *testing.T) {
			s := startMockDNS(t, "127.0.0.11:53")
			p := usedPool(t, s, "api")
			s.set(state, "", func() {
				if s.queries > 2 || (state == silent && s.queries > 1) { // the resolver asks twice after a failure
					s.state, s.address = listed, secondAddress
				}
			})
			if got := reached(t.Context(), p); got != secondAddress {
				t.Errorf("got %q, want the request to wait for %s", got, secondAddress)
			}
		})
	}

	t.Run("the address changes hands during the dial", func(t *testing.T) {
		s := startMockDNS(t, "127.0.0.11:53")
		p := usedPool(t, s, "api")
		p.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
			s.set(listed, secondAddress, nil)
			return new(net.Dialer).DialContext(ctx, network, address)
		}
		if got := reached(t.Context(), p); got != secondAddress {
			t.Errorf("got %q, want %s", got, secondAddress)
		}
	})

	t.Run("the container stays down", func(t *testing.T) {
		s := startMockDNS(t, "127.0.0.11:53")
		p := usedPool(t, s, "api")
		s.set(deleted, "", nil)
		_, err := p.Connect(t.Context())
		if _, isDNS := errors.AsType[*net.DNSError](err); !isDNS {
			t.Errorf("got error %v, want a DNS error", err)
		}
	})

	t.Run("a closed port and a canceled request keep the address", func(t *testing.T) {
		s := startMockDNS(t, "127.0.0.11:53")
		p := usedPool(t, s, "api")
		ctx, cancel := context.WithCancel(t.Context())
		s.set(silent, "", cancel)
		reached(ctx, p)

		_ = s.Close()
		if got := reached(t.Context(), p); got != firstAddress {
			t.Errorf("got %q, want %s", got, firstAddress)
		}
	})

	t.Run("a name with dots keeps its address", func(t *testing.T) {
		s := startMockDNS(t, "127.0.0.11:53")
		p := usedPool(t, s, "api.example")
		s.set(failing, "", nil)
		if got := reached(t.Context(), p); got != firstAddress {
			t.Errorf("got %q, want %s", got, firstAddress)
		}
	})
}

func TestDocker_OtherNameServersAreNotAskedToConfirm(t *testing.T) {
	t.Parallel()
	if !isolate(t, "127.0.0.12", ".", 0) {
		return
	}

	s := startMockDNS(t, "127.0.0.12:53")
	p := usedPool(t, s, "api")
	s.set(failing, "", nil)
	if got := reached(t.Context(), p); got != firstAddress {
		t.Errorf("while DNS is failing: got %q, want %s", got, firstAddress)
	}
}

func TestDocker_NameFromASearchDomainKeepsItsAddress(t *testing.T) {
	t.Parallel()
	if !isolate(t, "127.0.0.11", "corp.example", 0) {
		return
	}

	s := startMockDNS(t, "127.0.0.11:53")
	s.mu.Lock()
	s.domain = "corp.example" // Docker forwards these names to the host's name servers
	s.mu.Unlock()

	p := usedPool(t, s, "api")
	s.set(failing, "", nil)
	if got := reached(t.Context(), p); got != firstAddress {
		t.Errorf("while DNS is failing: got %q, want %s", got, firstAddress)
	}
}

func TestDocker_ConfirmsAContainerWhileOutsideDNSIsSilent(t *testing.T) {
	t.Parallel()
	if !isolate(t, "127.0.0.11", "corp.example", 2) {
		return
	}

	s := startMockDNS(t, "127.0.0.11:53")
	setOutside := func(state dnsState) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.outside = state
	}

	for _, host := range []string{"api", "api."} {
		setOutside(deleted)
		p := usedPool(t, s, host)
		setOutside(silent)
		if got := reached(t.Context(), p); got != firstAddress {
			t.Errorf("connecting to %q: got %q, want %s", host, got, firstAddress)
		}
	}
}
