// Package addresses tests a host name whose first IP address drops all packets. It's a package of its own because it
// replaces the resolver and the CAs of the whole process.
package addresses

import (
	"context"
	"encoding/binary"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/project-locks/gateway/auth"
)

var dead, live = [4]byte{127, 0, 0, 2}, [4]byte{127, 0, 0, 1}

func TestMain(m *testing.M) {
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		client, server := net.Pipe()
		go serveDNS(server)
		return client, nil
	}}
	m.Run()
}

func TestDeadAddress_KeySetIsFetched(t *testing.T) {
	url := serve(t, `{"keys":[{"kty":"OKP","crv":"Ed25519","kid":"a","x":"wNIkYLocqweyfFUNu0GC08Y7afOv2t8SElXTDJl_lU4"}]}`)

	if err := auth.CheckKeyURL(t.Context(), url); err != nil {
		t.Errorf("fetching the key set: %v; want a success through the second address", err)
	}
}

// serve starts a server that responds with body at the live address, and drops packets at the dead one. It returns a URL
// whose host name resolves to both.
func serve(t *testing.T, body string) string {
	t.Helper()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, body)
	}))
	t.Cleanup(server.Close)

	cas := filepath.Join(t.TempDir(), "cas.pem")
	must(t, os.WriteFile(cas, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600))
	t.Setenv("SSL_CERT_FILE", cas)
	t.Setenv("NO_PROXY", "*")

	port := netip.MustParseAddrPort(server.Listener.Addr().String()).Port()
	dropPackets(t, &syscall.SockaddrInet4{Addr: dead, Port: int(port)})
	return fmt.Sprintf("https://%s:%d", server.Certificate().DNSNames[0], port)
}

// dropPackets listens at the address and fills the backlog, so that the kernel drops further connection attempts.
func dropPackets(t *testing.T, address syscall.Sockaddr) {
	t.Helper()
	newSocket := func() int {
		socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
		must(t, err)
		t.Cleanup(func() { _ = syscall.Close(socket) })
		return socket
	}

	listener := newSocket()
	must(t, syscall.Bind(listener, address))
	must(t, syscall.Listen(listener, 0))
	must(t, syscall.Connect(newSocket(), address))
}

// serveDNS responds to one query in the TCP wire format. Every name resolves to the dead address, then the live one.
func serveDNS(conn net.Conn) {
	defer func() { _ = conn.Close() }()
	query := make([]byte, 512)
	size, err := io.ReadAtLeast(conn, query, 2)
	var message dnsmessage.Message
	if err != nil || message.Unpack(query[2:size]) != nil {
		return
	}

	message.Response = true
	message.Authoritative = true
	if question := message.Questions[0]; question.Type == dnsmessage.TypeA {
		header := dnsmessage.ResourceHeader{Name: question.Name, Class: question.Class}
		for _, ip := range [][4]byte{dead, live} {
			message.Answers = append(message.Answers, dnsmessage.Resource{Header: header, Body: &dnsmessage.AResource{A: ip}})
		}
	}

	// After an error, the look-up fails, and so does the test.
	response, _ := message.Pack()
	length := binary.BigEndian.AppendUint16(nil, uint16(len(response))) //nolint:gosec // it has only two addresses
	_, _ = conn.Write(append(length, response...))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
