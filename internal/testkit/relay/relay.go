// Package relay makes a local server look like a hosted one: far away, behind a name that moves, or hiding its memory
// limit.
package relay

import (
	"bytes"
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"
)

// Distant returns an address at which every round trip to the server takes longer.
func Distant(t testing.TB, server string, roundTrip time.Duration) string {
	t.Helper()
	return NewLink(t, server, roundTrip).Addr
}

// Link is the way to a server whose distance can change.
type Link struct {
	Addr      string
	roundTrip atomic.Int64
}

// NewLink returns a link that adds this time to every round trip.
func NewLink(t testing.TB, server string, roundTrip time.Duration) *Link {
	t.Helper()
	l := &Link{}
	l.SetRoundTrip(roundTrip)
	l.Addr = start(t, func() string { return server }, func() time.Duration { return time.Duration(l.roundTrip.Load()) / 2 }, unchanged)
	return l
}

// SetRoundTrip changes the distance, also for the connections that are open.
func (l *Link) SetRoundTrip(d time.Duration) { l.roundTrip.Store(int64(d)) }

// HideLimit returns an address at which the INFO of a Redis has neither maxmemory nor its policy.
func HideLimit(t testing.TB, server string) string {
	t.Helper()
	return start(t, func() string { return server }, noDelay, func(reply []byte) []byte {
		return bytes.ReplaceAll(reply, []byte("\nmaxmemory"), []byte("\nsomething")) // keeps the length, which the reply's header states
	})
}

// Name is an address that behaves like a name in DNS: when it moves, open connections stay with their server.
type Name struct {
	Addr   string
	server atomic.Pointer[string]
}

// NewName returns a name that leads to a server.
func NewName(t testing.TB, server string) *Name {
	t.Helper()
	n := &Name{}
	n.MoveTo(server)
	n.Addr = start(t, func() string { return *n.server.Load() }, noDelay, unchanged)
	return n
}

// MoveTo leads new connections to another server.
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

// forward copies data until from is closed. It keeps reading while earlier data is delayed, as a network does.
func forward(to, from net.Conn, delay func() time.Duration, rewrite func([]byte) []byte) {
	inFlight := make(chan packet, 1024)
	defer close(inFlight)

	go func() {
		for p := range inFlight {
			time.Sleep(time.Until(p.due))
			_, _ = to.Write(p.data) // the other direction notices a closed connection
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
