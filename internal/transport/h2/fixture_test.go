package h2

import (
	"context"
	"log/slog"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/net/http2"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/h2test"
)

const unreadTimeout = 30 * time.Second

// served is the server side of an in-memory connection. The test handles its streams in place of the HTTP server.
type served struct {
	conn    *Conn
	streams chan *Stream
	ended   chan struct{}

	isRetired atomic.Bool
}

// serve returns the server's side of a connection, and the client's end.
func serve(t testing.TB) (*served, net.Conn) {
	client, server := net.Pipe()
	s := &served{streams: make(chan *Stream, 1000), ended: make(chan struct{})}
	s.conn = NewConn(server, nil, Config{
		MaxStreams: 128, MaxHeaderBytes: 32 << 10, IdleTimeout: time.Hour, UnreadTimeout: unreadTimeout,
		Logger: slog.New(slog.DiscardHandler), IsRetired: s.isRetired.Load, OnStalled: func(string) {},
		Accept: func(_ context.Context, stream *Stream) bool {
			s.streams <- stream
			return true
		},
	})

	go func() {
		s.conn.Serve()
		_ = server.Close()
		close(s.ended)
	}()
	t.Cleanup(func() {
		_ = client.Close()
		_ = server.Close()
		testkit.Receive(t, s.ended, "the end of the connection")
	})
	return s, client
}

func connect(t testing.TB, settings ...http2.Setting) (*served, *h2test.Client) {
	s, conn := serve(t)
	return s, h2test.New(t, conn, settings...)
}

func (s *served) hasEnded() bool {
	select {
	case <-s.ended:
		return true
	default:
		return false
	}
}
