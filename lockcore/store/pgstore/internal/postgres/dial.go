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

// connectSteps is about the most round trips that connecting takes, with TLS and a password.
const connectSteps = 10

// limitEachStep gives one attempt a time limit for each response, instead of for all of them together. That way a dead
// address is skipped just as quickly, and a distant one gets the time that it needs. forLast applies if no other is left.
func limitEachStep(c *pgconn.Config, usual, forLast time.Duration) {
	c.ConnectTimeout = connectSteps * forLast
	addresses := watchLookups(c)

	c.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		// After a timeout with TLS, pgx tries the same address again without TLS. Fail that at once, instead of waiting
		// twice.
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

// dialedConn is a connection whose reads have a timeout until it's established.
type dialedConn struct {
	net.Conn // nil if dialing has failed
	address  string
	timeout  time.Duration // time limit for each read until the connection is established

	mu          sync.Mutex // pgx may read in the background
	established bool
	timedOut    bool
}

func (c *dialedConn) Read(p []byte) (int, error) {
	c.mu.Lock()
	limited := !c.established
	if limited {
		_ = c.SetReadDeadline(time.Now().Add(c.timeout)) // fails only if Read does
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

// NetConn lets package socket reach the connection.
func (c *dialedConn) NetConn() net.Conn { return c.Conn }

func (c *dialedConn) hasTimedOut() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.timedOut
}

// establish removes the timeout that a connection's reads have while it connects. From now on, the context of each call
// limits them.
func establish(conn *pgconn.PgConn) error {
	c, _ := socket.Unwrap[*dialedConn](conn.Conn()) // limitEachStep has wrapped every connection
	c.mu.Lock()
	defer c.mu.Unlock()
	c.established = true
	return c.SetReadDeadline(time.Time{})
}
