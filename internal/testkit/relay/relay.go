// Package relay provides TCP proxies that make a local server behave like a hosted one. They add latency, simulate DNS
// changes, or hide Redis's memory limit.
package relay

import (
	"bytes"
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"
)

// Distant returns the address of a proxy for server that adds the given latency to every round trip.
func Distant(t testing.TB, server string, roundTrip time.Duration) string {
	t.Helper()
	return NewLink(t, server, roundTrip).Addr
}

// Link is a proxy with adjustable latency.
type Link struct {
	Addr      string
	roundTrip atomic.Int64
}

// NewLink returns a Link that adds the given latency to every round trip.
func NewLink(t testing.TB, server string, roundTrip time.Duration) *Link {
	t.Helper()
	l := &Link{}
	l.SetRoundTrip(roundTrip)
	l.Addr = start(t, func() string { return server }, func() time.Duration { return time.Duration(l.roundTrip.Load()) / 2 }, unchanged)
	return l
}

// SetRoundTrip changes the added latency, including for open connections.
func (l *Link) SetRoundTrip(d time.Duration) { l.roundTrip.Store(int64(d)) }

// HideLimit returns the address of a Redis proxy that hides maxmemory and maxmemory_policy from INFO replies.
func HideLimit(t testing.TB, server string) string {
	t.Helper()
	return start(t, func() string { return server }, noDelay, func(reply []byte) []byte {
		return bytes.ReplaceAll(reply, []byte("\nmaxmemory"), []byte("\nsomething")) // same length, so the reply's length prefix stays valid
	})
}

// Name is a proxy that behaves like a DNS name: when its target changes, open connections stay on the old server.
type Name struct {
	Addr   string
	server atomic.Pointer[string]
}

// NewName returns a Name that points to server.
func NewName(t testing.TB, server string) *Name {
	t.Helper()
	n := &Name{}
	n.MoveTo(server)
	n.Addr = start(t, func() string { return *n.server.Load() }, noDelay, unchanged)
	return n
}

// MoveTo routes new connections to server.
func (n *Name) MoveTo(server string) { n.server.Store(&server) }

func noDelay() time.Duration { return 0 }

func unchanged(data []byte) []byte { return data }

func start(t testing.TB, server func() string, delay func() time.Duration, rewrite func([]byte) []byte) string {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })

	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return // the test has ended
			}

			upstream, err := new(net.Dialer).DialContext(context.Background(), "tcp", server())
			if err != nil {
				_ = client.Close()
				continue
			}

			go forward(upstream, client, delay, unchanged)
			go forward(client, upstream, delay, rewrite)
		}
	}()
	return listener.Addr().String()
}

type packet struct {
	data []byte
	due  time.Time
}

// forward copies data from one connection to the other until the source is closed. Like a real network, it keeps
// accepting new data while earlier data is delayed.
func forward(to, from net.Conn, delay func() time.Duration, rewrite func([]byte) []byte) {
	inFlight := make(chan packet, 1024)
	defer close(inFlight)

	go func() {
		for p := range inFlight {
			time.Sleep(time.Until(p.due))
			_, _ = to.Write(p.data) // the goroutine copying the other way notices if this connection closed
		}
		_ = to.Close()
	}()

	buffer := make([]byte, 64<<10)
	for {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		inFlight <- packet{rewrite(bytes.Clone(buffer[:n])), time.Now().Add(delay())}
	}
}
