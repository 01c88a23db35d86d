package clientconn

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
)

const (
	balancer = "10.0.0.1"
	visitor  = "203.0.113.7"
	request  = "POST / HTTP/1.1\r\n\r\n" // begins with the same letter as a PROXY header

	v1          = "PROXY TCP4 203.0.113.7 192.0.2.1 50000 80\r\n"
	v2Signature = "\r\n\r\n\x00\r\nQUIT\n"
	v2Addresses = "\xcb\x00\x71\x07" + "\xc0\x00\x02\x01" + "\xc3\x50" + "\x01\xbb" // as in v1, but to port 443
	v2          = v2Signature + "\x21\x11\x00\x0c" + v2Addresses
)

// scriptedConn is a connection that reads its incoming data from sent.
type scriptedConn struct {
	fakeConn
	sent io.Reader
}

func (c scriptedConn) Read(p []byte) (int, error) { return c.sent.Read(p) }

func behindBalancer(use HeaderUse, limit int) *Listener {
	l := Limit(nil, limit)
	l.ProxyProtocol = ProxyProtocol{From: configs.Networks{netip.MustParsePrefix("10.0.0.0/24")}, Use: use}
	return l
}

// receive simulates a peer that connects and sends data. It returns the connection and everything the server read.
func receive(t *testing.T, l *Listener, peer string, sent io.Reader) (*Conn, string) {
	t.Helper()
	pipe, _ := net.Pipe()
	c := l.newConn(scriptedConn{fakeConn{pipe, &net.TCPAddr{IP: net.ParseIP(peer)}}, sent})
	if !l.admit(c) {
		t.Fatalf("the listener refused %s before it sent anything", peer)
	}

	got, err := io.ReadAll(c)
	if err != nil {
		t.Fatalf("reading from %s: %v", peer, err)
	}
	return c, string(got)
}

func TestProxyProtocol_HeaderSetsAddressAndScheme(t *testing.T) {
	for name, test := range map[string]struct{ header, want string }{
		"version 1":      {v1, "http " + visitor},
		"IPv6":           {"PROXY TCP6 2001:db8::7 2001:db8::1 50000 443\r\n", "https 2001:db8::7"},
		"mapped IPv4":    {"PROXY TCP6 ::ffff:203.0.113.7 ::1 443 80\r\n", "http " + visitor},
		"UNKNOWN":        {"PROXY UNKNOWN\r\n", "http " + balancer},
		"version 2":      {v2, "https " + visitor},
		"with extension": {v2Signature + "\x21\x11\x00\x11" + v2Addresses + "\xea\x00\x02ab", "https " + visitor},
		"LOCAL":          {v2Signature + "\x20\x00\x00\x00", "http " + balancer},
		"LOCAL with IP":  {v2Signature + "\x20\x11\x00\x0c" + v2Addresses, "http " + balancer},
	} {
		c, data := receive(t, behindBalancer(HeaderRequired, 4), balancer, strings.NewReader(test.header+request))

		var ctx fasthttp.RequestCtx
		ctx.Init2(c, nil, false)
		if got := Scheme(&ctx) + " " + Address(&ctx, nil).String(); got != test.want || data != request {
			t.Errorf("%s: got %s and the data %q, want %s and the request", name, got, data, test.want)
		}
	}
}

func TestProxyProtocol_HandlesEachModeAndKindOfPeer(t *testing.T) {
	const invalid = "PROXY TCP4 nobody\r\n"
	for name, test := range map[string]struct {
		use                         HeaderUse
		peer, sent                  string
		wantPeer, wantData, wantLog string
	}{
		"missing": {
			use: HeaderRequired, peer: balancer, sent: request,
			wantPeer: balancer, wantLog: missingHeader,
		},
		"invalid": {
			use: HeaderRequired, peer: balancer, sent: invalid + request,
			wantPeer: balancer, wantLog: invalidHeader,
		},
		"bare connect": {
			use: HeaderRequired, peer: balancer,
			wantPeer: balancer,
		},
		"only a header": {
			use: HeaderRequired, peer: balancer, sent: v2,
			wantPeer: visitor,
		},
		"second header": {
			use: HeaderRequired, peer: balancer, sent: "PROXY UNKNOWN\r\n" + v1,
			wantPeer: balancer, wantData: v1,
		},
		"optional": {
			use: HeaderOptional, peer: balancer, sent: v1 + request,
			wantPeer: visitor, wantData: request,
		},
		"optional, missing": {
			use: HeaderOptional, peer: balancer, sent: request,
			wantPeer: balancer, wantData: request, wantLog: missingOptionalHeader,
		},
		"optional, invalid": {
			use: HeaderOptional, peer: balancer, sent: invalid + request,
			wantPeer: balancer, wantLog: invalidHeader,
		},
		"ignored": {
			use: HeaderIgnored, peer: balancer, sent: v2 + request,
			wantPeer: balancer, wantData: request,
		},
		"ignored, missing": {
			use: HeaderIgnored, peer: balancer, sent: request,
			wantPeer: balancer, wantData: request,
		},
		"unlisted": {
			use: HeaderRequired, peer: "10.0.1.1", sent: request,
			wantPeer: "10.0.1.1", wantData: request,
		},
		"unlisted, private": {
			use: HeaderRequired, peer: "10.0.1.1", sent: v1,
			wantPeer: "10.0.1.1", wantData: v1, wantLog: unexpectedHeader,
		},
		"unlisted, loopback": {
			use: HeaderOptional, peer: "::1", sent: v2,
			wantPeer: "::1", wantData: v2, wantLog: unexpectedHeader,
		},
		"unlisted, public": {
			use: HeaderRequired, peer: "192.0.2.9", sent: v1,
			wantPeer: "192.0.2.9", wantData: v1, wantLog: publicHeader,
		},
		"unlisted, shared": {
			use: HeaderRequired, peer: "100.64.0.9", sent: v2,
			wantPeer: "100.64.0.9", wantData: v2, wantLog: unexpectedHeader,
		},
	} {
		t.Run(name, func(t *testing.T) {
			log := testkit.CaptureLog(t)
			c, data := receive(t, behindBalancer(test.use, 4), test.peer, strings.NewReader(test.sent))

			if peer := addressOf(c.RemoteAddr()).String(); peer != test.wantPeer || data != test.wantData {
				t.Errorf("got %q from %s, want %q from %s", data, peer, test.wantData, test.wantPeer)
			}
			if isLogged := log.Count(test.wantLog, test.peer) > 0; isLogged != (test.wantLog != "") {
				t.Errorf("the log has %q, want %q", log, test.wantLog)
			}
		})
	}
}

func TestProxyProtocol_LogsEachPeerOnceAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := testkit.CaptureLog(t)
		l := behindBalancer(HeaderOptional, 1000)
		for minute := 1; minute <= 2; minute++ {
			for i := range 4 * maxWarnedPeers {
				receive(t, l, fmt.Sprint("10.0.0.", 100+i/2), strings.NewReader(request))
			}

			if one, all := log.Count("10.0.0.101"), log.Count(missingOptionalHeader); one != minute || all != minute*maxWarnedPeers {
				t.Errorf("minute %d: %d warnings about one peer and %d in total, want %[1]d and %[4]d", minute, one, all, minute*maxWarnedPeers)
			}
			time.Sleep(warnPause)
		}
	})
}

func TestProxyProtocol_PublicPeersCannotSuppressOtherWarnings(t *testing.T) {
	log := testkit.CaptureLog(t)
	l := behindBalancer(HeaderRequired, 1000)
	for i := range 2 * maxWarnedPeers {
		receive(t, l, fmt.Sprint("192.0.2.", i), strings.NewReader(v1))
	}
	receive(t, l, "10.0.1.1", strings.NewReader(v1))

	if log.Count(unexpectedHeader) != 1 {
		t.Errorf("after many public peers, the log has %q, want a warning about the private one", log)
	}
}

func TestProxyProtocol_PublicPeersAreNotLoggedWithoutBalancers(t *testing.T) {
	log := testkit.CaptureLog(t)
	l := behindBalancer(HeaderRequired, 4)
	l.ProxyProtocol.From = nil
	receive(t, l, "192.0.2.9", strings.NewReader(v1))

	if log.Count("PROXY") != 0 {
		t.Errorf("the log has %q, want nothing about a public peer", log)
	}
}

func TestProxyProtocol_ConnectionShareIsPerClientNotPerBalancer(t *testing.T) {
	l := behindBalancer(HeaderRequired, 4)
	for range l.share() {
		c, _ := receive(t, l, balancer, strings.NewReader(v1+request))
		BeginRequest(c)
	}

	if _, got := receive(t, l, balancer, strings.NewReader(v1+request)); got != "" {
		t.Errorf("a client over its share sent %q, want its connection closed", got)
	}
	other := strings.Replace(v1, visitor, "203.0.113.8", 1)
	if _, got := receive(t, l, balancer, strings.NewReader(other+request)); got != request {
		t.Errorf("another client of the same balancer sent %q, want its request", got)
	}
}

func TestProxyProtocol_HeaderAndRequestMayArriveLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		l := behindBalancer(HeaderRequired, 4)
		c := l.newConn(fakeConn{server, &net.TCPAddr{IP: net.ParseIP(balancer)}})
		l.admit(c)
		StateChanged(c, fasthttp.StateNew)
		go func() {
			for _, part := range []string{v2, request} {
				time.Sleep(IdleTimeout / 3)
				_, _ = io.WriteString(client, part) // a failure shows up in the read below
			}
		}()

		if got, err := io.ReadAll(c); string(got) != request {
			t.Errorf("got %q and %v, want the request", got, err)
		}
	})
}

func FuzzConnectionStart(f *testing.F) {
	for _, seed := range []string{v1, v2, v1 + v2, "", "PROXY UNKNOWN\r\n", "PROX", v2Signature + "\x21\x31\xff\xff"} {
		f.Add([]byte(seed+request), false)
		f.Add([]byte(seed+request), true)
	}

	f.Fuzz(func(t *testing.T, sent []byte, isOptional bool) {
		l := behindBalancer(HeaderRequired, 8)
		l.Logger = slog.New(slog.DiscardHandler)
		if isOptional {
			l.ProxyProtocol.Use = HeaderOptional
		}

		whole, data := receive(t, l, balancer, bytes.NewReader(sent))
		removed, isSuffix := strings.CutSuffix(string(sent), data)
		hasHeader := strings.HasPrefix(removed, "PROXY ") || strings.HasPrefix(removed, v2Signature)
		isDirect := isOptional && removed == "" && addressOf(whole.RemoteAddr()).String() == balancer
		if !isSuffix || (data != "" && !hasHeader && !isDirect) {
			t.Errorf("the server got %q from %s, want only what follows a header", data, whole.RemoteAddr())
		}

		split, splitData := receive(t, l, balancer, iotest.OneByteReader(bytes.NewReader(sent)))
		if splitData != data || split.client != whole.client {
			t.Errorf("byte by byte, the server got %q from %s, want %q from %s", splitData, split.client, data, whole.client)
		}

		unlisted, unlistedData := receive(t, l, "10.0.1.1", bytes.NewReader(sent))
		if unlistedData != string(sent) || addressOf(unlisted.RemoteAddr()).String() != "10.0.1.1" {
			t.Errorf("an unlisted peer sent %q as %s, want both unchanged", unlistedData, unlisted.RemoteAddr())
		}

		for _, c := range []*Conn{whole, split, unlisted} {
			_ = c.Close() // closing a pipe can't fail
		}
		if len(l.clients) > 0 {
			t.Errorf("after all connections were closed, the listener still tracks %v, want no clients", l.clients)
		}
	})
}
