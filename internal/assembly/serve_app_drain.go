package assembly

import (
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/middleware"
)

// Fiber's shutdown cancels c.Context() in all handlers, which fails their queries. So ServeApp first drains the app itself.

const (
	drainPollInterval = 10 * time.Millisecond
	signalTime        = time.Second     // the end of the shutdown timeout that is left for handlers that wait for the cancellation
	firstRequestGrace = 5 * time.Second // how long a new connection may stay silent; fasthttp's shutdown waits as long
)

// appDrain follows an app's connections and handlers.
type appDrain struct {
	conns    sync.Map      // an *appConn for each open net.Conn
	handlers atomic.Int64  // how many are running
	stopping chan struct{} // closed when the drain begins
}

// newAppDrain must be called before server serves.
func newAppDrain(server *fasthttp.Server) *appDrain {
	d := &appDrain{stopping: make(chan struct{})}
	serve, onState := server.Handler, server.ConnState

	server.ConnState = func(conn net.Conn, state fasthttp.ConnState) {
		d.noteState(conn, state)
		if onState != nil {
			onState(conn, state)
		}
	}
	server.Handler = func(c *fasthttp.RequestCtx) {
		d.handlers.Add(1)
		defer d.handlers.Add(-1)

		d.setPhase(c.Conn(), connResponding)
		c.SetUserValue(middleware.StoppingKey{}, d.stopping)
		serve(c)
	}
	return d
}

func (d *appDrain) noteState(conn net.Conn, state fasthttp.ConnState) {
	switch state {
	case fasthttp.StateNew:
		d.conns.Store(conn, &appConn{conn: conn, accepted: time.Now()})
	case fasthttp.StateActive:
		d.setPhase(conn, connReceiving)
	case fasthttp.StateIdle:
		d.setPhase(conn, connIdle)
	case fasthttp.StateHijacked, fasthttp.StateClosed:
		d.conns.Delete(conn)
	}
}

func (d *appDrain) setPhase(conn net.Conn, phase connPhase) {
	if c, ok := d.conns.Load(conn); ok { // app.Test's connections are unknown
		c.(*appConn).setPhase(phase) //nolint:errcheck // the map has nothing else
	}
}

// run sends lock waiters away and waits until no handler is running or about to run, or until the deadline. The listener
// must be closed. It doesn't wait for responses that are being sent, because a stream may end only at Fiber's shutdown.
func (d *appDrain) run(deadline time.Time) {
	close(d.stopping)
	for time.Now().Before(deadline) {
		var expectsRequest bool
		for _, c := range d.conns.Range {
			expectsRequest = c.(*appConn).drain() || expectsRequest //nolint:errcheck // the map has nothing else
		}

		// Check the handlers last, because a request counts as one before its connection stops expecting it.
		if !expectsRequest && d.handlers.Load() == 0 {
			return
		}
		time.Sleep(drainPollInterval)
	}
}

// connPhase is what a connection is doing.
type connPhase int

const (
	connNew connPhase = iota
	connReceiving
	connResponding
	connIdle
)

// appConn is one of an app's connections.
type appConn struct {
	conn     net.Conn
	accepted time.Time

	mu            sync.Mutex
	phase         connPhase
	isInterrupted bool // true while the read deadline is drain's
}

func (c *appConn) setPhase(phase connPhase) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.phase = phase
	if c.isInterrupted { // a request arrived just in time
		c.isInterrupted = false
		_ = c.conn.SetReadDeadline(time.Time{})
	}
}

// drain ends the connection if it's idle, because clients could otherwise keep the app busy. It reports whether a request
// may still reach a handler.
func (c *appConn) drain() (expectsRequest bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	// Unlike Close, a deadline can't lose the response to a request that fasthttp has just read.
	if c.phase == connIdle {
		c.isInterrupted = true
		return c.conn.SetReadDeadline(time.Now()) == nil
	}
	return c.phase == connReceiving || (c.phase == connNew && time.Since(c.accepted) < firstRequestGrace)
}
