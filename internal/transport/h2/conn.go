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

	// Window is the per-stream flow control window: how many body bytes a client may send ahead of the gateway's reads.
	Window = 256 << 10

	// maxFrame is the largest frame that a client may send, in bytes. Each connection keeps a buffer of that size.
	maxFrame = 16 << 10

	// maxTrailers is how many trailers a request may declare. x/net keeps their names in memory, and fasthttp's size
	// limits don't apply to them.
	maxTrailers = 32

	// resetTime is how long the gateway waits for a stream reset to go through before it suspects that the whole
	// connection has stalled.
	resetTime = time.Second
)

// Config describes how one connection is served.
type Config struct {
	MaxStreams     int
	MaxHeaderBytes int           // x/net refuses requests with larger headers, and they aren't audited
	IdleTimeout    time.Duration // how long the connection may stay open without streams
	UnreadTimeout  time.Duration // how long the client may stop reading
	Logger         *slog.Logger

	// IsShared is true for a trusted proxy's connection. It carries the requests of many clients, so it's never paused or
	// closed because of a few streams.
	IsShared bool

	// Accept starts a goroutine that serves the stream and then closes it. Accept may block until ctx is done. If it
	// returns false, the stream is reset.
	Accept func(ctx context.Context, s *Stream) bool

	// IsRetired reports whether to send an advisory GOAWAY after a response, so that the client moves to a new connection.
	IsRetired func() bool

	// OnStalled is called when a stalled stream causes the entire connection to be closed.
	OnStalled func(reason string)
}

// Conn is a client's HTTP/2 connection.
type Conn struct {
	config Config
	wire   *wire
	pacer  *pacedConn // nil for a shared connection

	// Each connection gets its own pair of server objects so that it can be sent GOAWAY individually. x/net can only
	// send GOAWAY to all of a server's connections at once.
	server *http2.Server //nolint:staticcheck // see NewConn
	base   *http.Server

	hasBegun   atomic.Bool // true once x/net has read the preface
	hasStreams atomic.Bool
	mustGoAway atomic.Bool
}

// NewConn prepares to serve conn. The start slice holds any bytes already read from it.
func NewConn(conn net.Conn, start []byte, config Config) *Conn {
	c := &Conn{config: config, wire: newWire(conn, start, config.IsRetired), server: new(http2.Server)} //nolint:staticcheck // see below
	if !config.IsShared {
		c.pacer = newPacedConn(c.wire, func() { c.closeStalled("timed out waiting for a stream to start or end") })
	}

	c.base = &http.Server{ //nolint:gosec // it reads no HTTP/1.1 headers
		Handler: http.HandlerFunc(c.handle),
		HTTP2: &http.HTTP2Config{
			MaxConcurrentStreams:      config.MaxStreams,
			MaxReadFrameSize:          maxFrame,
			WriteByteTimeout:          config.UnreadTimeout,
			MaxReceiveBufferPerStream: Window,
			// Allow a full window for every stream. Otherwise queued uploads could use up the connection's window and
			// block the bodies of other requests.
			MaxReceiveBufferPerConnection: config.MaxStreams * Window,
		},
		MaxHeaderBytes: config.MaxHeaderBytes,
		IdleTimeout:    config.IdleTimeout,
		ErrorLog:       slog.NewLogLogger(config.Logger.Handler(), slog.LevelDebug), // any client can cause these messages
		ConnState:      c.stateChanged,
	}

	// Use x/net because net/http's HTTP/2 server lacks security fixes before Go 1.26.9. The call can only fail if the
	// server has a TLS configuration.
	_ = http2.ConfigureServer(c.base, c.server) //nolint:staticcheck // deprecated in favor of that server
	return c
}

// Serve serves the connection until it ends. The caller must then close it.
func (c *Conn) Serve() {
	var conn net.Conn = c.wire
	if c.pacer != nil {
		conn = c.pacer
	}
	c.server.ServeConn(conn, optionsFor(c.base)) //nolint:staticcheck // see NewConn
}

// GoAway sends the final GOAWAY without blocking. Open streams continue, but new requests are dropped.
func (c *Conn) GoAway() {
	c.mustGoAway.Store(true)
	if c.hasBegun.Load() {
		_ = c.base.Shutdown(context.Background()) // doesn't block, since base has no listeners or connections
	}
}

// HasStreams reports whether x/net has any unfinished streams.
func (c *Conn) HasStreams() bool { return c.hasStreams.Load() }

func (c *Conn) stateChanged(_ net.Conn, state http.ConnState) {
	c.hasStreams.Store(state == http.StateActive)

	isFirst := !c.hasBegun.Swap(true)
	if isFirst && c.mustGoAway.Load() {
		c.GoAway()
	}
}

// handle is the handler that x/net calls. It returns as soon as the stream ends, even if the gateway is still
// processing the request.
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

	// The stream has ended and is no longer counted, so its memory must be freed soon. A blocked write would prevent
	// that. If a write stays blocked, the client has stopped reading altogether, and the only remedy is to close the
	// connection.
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

// closeUnless waits for a cancelled stream's write to finish, and closes the connection if it doesn't. The wait is
// generous in case the gateway is starved of CPU. It ends early if the client is clearly not reading.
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

// wire is the connection passed to x/net. Its Close method interrupts reads and writes but leaves the socket open. The
// caller of Serve can then close the socket gracefully, without losing the end of a response.
type wire struct {
	net.Conn

	start    []byte // bytes already received that x/net hasn't read yet
	closed   chan struct{}
	isShut   atomic.Bool
	advisory advisoryGoAway
}

func newWire(conn net.Conn, start []byte, isRetired func() bool) *wire {
	return &wire{Conn: conn, start: start, closed: make(chan struct{}), advisory: advisoryGoAway{isRetired: isRetired}}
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
	if w.isShut.Load() { // an expired deadline wouldn't stop this write, since x/net sets a new one each time
		return 0, net.ErrClosed
	}

	if w.advisory.isPending() { // if GOAWAY follows this write, send both in one packet
		socket.SetCork(w.Conn, true)
		defer socket.SetCork(w.Conn, false)
	}

	n, err := w.Conn.Write(p)
	w.advisory.observe(p[:n])
	if err == nil && w.advisory.isNext() {
		w.sendAdvisoryGoAway()
	}
	return n, err
}

func (w *wire) sendAdvisoryGoAway() {
	w.advisory.hasGoneAway = true
	if _, err := io.WriteString(w.Conn, advisoryGoAwayFrame); err != nil {
		w.interrupt() // a partial frame leaves the connection unusable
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
		_ = w.SetDeadline(longAgo) // fails only on a closed connection, which has nothing to interrupt
	}
}
