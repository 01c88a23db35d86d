package postgres

import (
	"context"
	"errors"
	"net"
	"os"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/project-locks/gateway/internal/transport/socket"
)

// connectSteps is roughly the maximum number of round trips needed to connect with TLS and a password.
const connectSteps = 10

// limitEachStep applies a timeout to each step of a connection attempt instead of to the whole attempt. That way, a
// dead address is skipped quickly, but a distant one has time to complete all the steps. The forLast timeout applies to
// the last remaining address, and the usual timeout applies to the others.
func limitEachStep(c *pgconn.Config, usual, forLast time.Duration) {
	c.ConnectTimeout = connectSteps * forLast
	addresses := watchLookups(c)

	c.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		// After a TLS attempt times out, pgx retries the same address without TLS. Fail the retry immediately to avoid
		// waiting twice.
		if addresses.hasTimedOut(address) {
			return nil, os.ErrDeadlineExceeded
		}

		timeout := forLast
		if addresses.hasAnotherLeft(address) {
			timeout = usual
		}

		conn, err := (&net.Dialer{Timeout: timeout}).DialContext(ctx, network, address)
		dialed := &dialedConn{Conn: conn, address: address, timeout: timeout, timedOut: os.IsTimeout(err)}
		addresses.noteDial(dialed)
		if err != nil {
			return nil, err
		}
		return dialed, nil
	}
}

// dialedConn applies a timeout to each read until the connection is established.
type dialedConn struct {
	net.Conn // nil if the dial failed
	address  string
	timeout  time.Duration // time limit for each read until the connection is established

	mu          sync.Mutex // pgx may read in the background
	deadline    time.Time  // the last value passed to SetDeadline
	established bool
	timedOut    bool
}

// SetDeadline records the deadline so that Read doesn't extend it. pgx cancels a connection attempt by setting an
// expired deadline, and it may do so between two reads.
func (c *dialedConn) SetDeadline(deadline time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.deadline = deadline
	return c.Conn.SetDeadline(deadline)
}

func (c *dialedConn) Read(p []byte) (int, error) {
	c.mu.Lock()
	limited := !c.established
	if limited {
		limit := time.Now().Add(c.timeout)
		if !c.deadline.IsZero() && c.deadline.Before(limit) {
			limit = c.deadline
		}
		_ = c.SetReadDeadline(limit) // if this fails, so will Read
	}
	c.mu.Unlock()

	n, err := c.Conn.Read(p)
	if limited && errors.Is(err, os.ErrDeadlineExceeded) {
		c.mu.Lock()
		c.timedOut = true
		c.mu.Unlock()
	}
	return n, err
}

// NetConn returns the underlying connection, for use by the socket package.
func (c *dialedConn) NetConn() net.Conn { return c.Conn }

func (c *dialedConn) hasTimedOut() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.timedOut
}

// establish clears the read timeout that applies during connection setup. From then on, reads are bounded by each call's context.
func establish(conn *pgconn.PgConn) error {
	c, _ := socket.Unwrap[*dialedConn](conn.Conn()) // limitEachStep wraps every connection
	c.mu.Lock()
	defer c.mu.Unlock()
	c.established = true
	return c.SetReadDeadline(time.Time{})
}
