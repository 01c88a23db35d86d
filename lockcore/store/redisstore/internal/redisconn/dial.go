package redisconn

import (
	"context"
	"crypto/tls"
	"net"
	"syscall"
	"time"

	"github.com/project-locks/gateway/internal/transport/socket"
)

// dialer returns a dial function that honors context cancellation, which the go-redis default doesn't do with TLS.
func dialer(secure *tls.Config, timeout time.Duration) func(context.Context, string, string) (net.Conn, error) {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		c, err := new(net.Dialer).DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}

		// Closing the connection after a timeout must discard any unsent command. Otherwise the kernel might deliver it
		// after a retry has succeeded and the client has released the lock.
		socket.ResetOnClose(c)

		if secure != nil {
			return handshake(ctx, c, forNode(secure, address))
		}
		return plainConn{socket.New(c)}, nil
	}
}

// plainConn is a connection without TLS. go-redis checks a connection before each use with a system call that wakes the
// Go runtime's sysmon thread. To avoid that, plainConn does a cheaper check first and exposes the socket only if it is
// readable.
type plainConn struct{ net.Conn }

func (c plainConn) SyscallConn() (syscall.RawConn, error) {
	if raw, ok := c.Conn.(syscall.Conn); ok && socket.Readable(c.Conn) {
		return raw.SyscallConn()
	}
	return opaqueConn{}, nil
}
