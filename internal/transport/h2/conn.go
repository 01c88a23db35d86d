package h2

import (
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"golang.org/x/net/http2"

	"github.com/project-locks/gateway/internal/transport/socket"
)

const (
	// Preface is the beginning of every HTTP/2 connection. No HTTP/1.1 request begins with it.
	Preface = "PRI * HTTP/2.0"

	// Window is how many bytes of a request body a client may send before the gateway has read them.
	Window = 256 << 10

	// maxFrame is the largest frame that a client may send, in bytes. Each connection keeps a buffer of that size.
	maxFrame = 16 << 10

	// maxTrailers is how many trailers a request may announce. x/net keeps their names, and the server's limits don't see them.
	maxTrailers = 32

	// resetTime is how long a client may take to accept the reset of a stream that the gateway has closed.
	resetTime = time.Second
)

// Config describes how one connection is served.
type Config struct {
	MaxStreams     int
	MaxHeaderBytes int           // size of a request's headers above which x/net refuses it, without an audit line
	IdleTimeout    time.Duration // how long the connection may have no stream
	UnreadTimeout  time.Duration // how long the client may accept no data
	Logger         *slog.Logger

	// IsShared is true for a trusted proxy's connection. It carries the requests of many clients, so it's never paused or
	// closed because of a few streams.
	IsShared bool

	// Accept starts a goroutine that serves the stream and then closes it. It may wait first, until ctx ends. If it returns
	// false, the stream is reset.
	Accept func(ctx context.Context, s *Stream) bool

	// IsRetired reports whether a response should be followed by a warning GOAWAY, so that the client moves to a new connection.
	IsRetired func() bool

	// OnStalled is called when the connection is closed with all its streams, because one of them makes no progress.
	OnStalled func(reason string)
}

// Conn is a client's HTTP/2 connection.
type Conn struct {
	config Config
	wire   *wire
	pacer  *pacedConn // nil for a shared connection

	// Each connection has its own servers, because x/net can send GOAWAY only on all connections of a server.
	server *http2.Server //nolint:staticcheck // see NewConn
	base   *http.Server

	hasBegun   atomic.Bool // true once x/net has read the preface
	hasStreams atomic.Bool
	mustGoAway atomic.Bool
}

// NewConn prepares to serve conn. start has the bytes that were read from it already.
func NewConn(conn net.Conn, start []byte, config Config) *Conn {
	c := &Conn{config: config, wire: newWire(conn, start, config.IsRetired), server: new(http2.Server)} //nolint:staticcheck // see below
	if !config.IsShared {
		c.pacer = newPacedConn(c.wire, func() { c.closeStalled("a stream has neither started nor ended") })
	}

	c.base = &http.Server{ //nolint:gosec // it reads no HTTP/1.1 headers
		Handler: http.HandlerFunc(c.handle),
		HTTP2: &http.HTTP2Config{
			MaxConcurrentStreams:      config.MaxStreams,
			MaxReadFrameSize:          maxFrame,
			WriteByteTimeout:          config.UnreadTimeout,
			MaxReceiveBufferPerStream: Window,
			// With a smaller window for the connection, uploads that wait would hold up the bodies of other requests.
			MaxReceiveBufferPerConnection: config.MaxStreams * Window,
		},
		MaxHeaderBytes: config.MaxHeaderBytes,
		IdleTimeout:    config.IdleTimeout,
		ErrorLog:       slog.NewLogLogger(config.Logger.Handler(), slog.LevelDebug), // any client can cause these messages
		ConnState:      c.stateChanged,
	}

	// The HTTP/2 server in net/http lacks security fixes before Go 1.26.9. The call fails only for a TLS configuration.
	_ = http2.ConfigureServer(c.base, c.server) //nolint:staticcheck // deprecated in favor of that server
	return c
}

// Serve serves the connection until it has ended. The caller then closes it.
func (c *Conn) Serve() {
	var conn net.Conn = c.wire
	if c.pacer != nil {
		conn = c.pacer
	}
	c.server.ServeConn(conn, optionsFor(c.base)) //nolint:staticcheck // see NewConn
}

// GoAway sends the final GOAWAY. Open streams go on, but further requests are dropped. It doesn't wait.
func (c *Conn) GoAway() {
	c.mustGoAway.Store(true)
	if c.hasBegun.Load() {
		_ = c.base.Shutdown(context.Background()) // has no listener or connection to wait for
	}
}

// HasStreams reports whether x/net has a stream that it hasn't finished.
func (c *Conn) HasStreams() bool { return c.hasStreams.Load() }

func (c *Conn) stateChanged(_ net.Conn, state http.ConnState) {
	c.hasStreams.Store(state == http.StateActive)

	isFirst := !c.hasBegun.Swap(true)
	if isFirst && c.mustGoAway.Load() {
		c.GoAway()
	}
}

// handle is x/net's handler. It returns as soon as the stream has ended, even if the gateway still works on its request.
func (c *Conn) handle(w http.ResponseWriter, r *http.Request) {
	if len(r.Trailer) > maxTrailers {
		panic(http.ErrAbortHandler) // resets the stream
	}

	s := newStream(w, r, c.wire)
	c.pacer.count(1, 0)
	if !c.config.Accept(r.Context(), s) {
		c.pacer.count(-1, 0)
		panic(http.ErrAbortHandler)
	}

	c.pacer.count(0, 1)
	select {
	case <-s.ended:
	case <-r.Context().Done():
	}
	c.pacer.count(-1, -1)

	// The stream no longer counts. If a write still holds its memory, the client reads nothing from the whole connection.
	if !s.IsComplete() && !c.config.IsShared {
		detached := make(chan struct{})
		defer close(detached)
		defer time.AfterFunc(resetTime, func() { c.closeUnless(detached) }).Stop()
	}

	s.detach()
	if !s.IsComplete() {
		panic(http.ErrAbortHandler)
	}
}

// closeUnless closes the connection unless a cancelled stream's write ends first. It waits only while the client isn't the
// cause, because the gateway may be short of CPU time.
func (c *Conn) closeUnless(detached <-chan struct{}) {
	for range stuckChecks {
		if c.pacer.isWriting() && socket.HasUnsent(c.wire.Conn) {
			break
		}

		select {
		case <-detached:
			return
		case <-time.After(checkPause):
		}
	}
	c.closeStalled("a cancelled response is still being written")
}

func (c *Conn) closeStalled(reason string) {
	if !c.wire.isShut.Load() {
		c.wire.interrupt()
		c.config.OnStalled(reason)
	}
}

// wire is the connection that x/net gets. Closing it only interrupts reads and writes, so that its owner can close it
// without losing the end of a response.
type wire struct {
	net.Conn

	start  []byte // bytes that have arrived, but that x/net hasn't read yet
	closed chan struct{}
	isShut atomic.Bool
	notice notice
}

func newWire(conn net.Conn, start []byte, isRetired func() bool) *wire {
	return &wire{Conn: conn, start: start, closed: make(chan struct{}), notice: notice{isRetired: isRetired}}
}

// Read implements net.Conn.
func (w *wire) Read(p []byte) (int, error) {
	switch {
	case w.isShut.Load():
		return 0, io.EOF
	case len(w.start) == 0:
		return w.Conn.Read(p)
	}

	n := copy(p, w.start)
	w.start = w.start[n:]
	return n, nil
}

// Write implements net.Conn.
func (w *wire) Write(p []byte) (int, error) {
	if w.isShut.Load() { // x/net sets a new deadline before each write
		return 0, net.ErrClosed
	}

	n, err := w.Conn.Write(p)
	w.notice.observe(p[:n])
	if err == nil && w.notice.isNext() {
		w.sendNotice()
	}
	return n, err
}

func (w *wire) sendNotice() {
	w.notice.hasGoneAway = true
	if _, err := io.WriteString(w.Conn, noticeFrame); err != nil {
		w.interrupt() // no frame can follow a part of one
	}
}

// Close implements net.Conn.
func (w *wire) Close() error {
	w.interrupt()
	return nil
}

func (w *wire) interrupt() {
	if !w.isShut.Swap(true) {
		close(w.closed)
		_ = w.SetDeadline(longAgo) // fails only on a closed connection, where nothing waits
	}
}
