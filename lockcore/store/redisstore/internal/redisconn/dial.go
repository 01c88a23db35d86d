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

		// Make Close discard any unsent data. Otherwise, the kernel could still deliver a command that timed out, even
		// after a retry has succeeded and the client has released the lock.
		socket.ResetOnClose(c)

		if secure != nil {
			return handshake(ctx, c, forNode(secure, address))
		}
		return plainConn{socket.New(c)}, nil
	}
}

// plainConn is a connection without TLS that makes go-redis's health check cheaper. That check runs before each use,
// and its system call wakes the Go runtime's sysmon thread. To avoid the cost, plainConn first tests whether the socket
// is readable. If it isn't, the connection looks healthy, and go-redis gets a stub to check instead.
type plainConn struct{ net.Conn }

func (c plainConn) SyscallConn() (syscall.RawConn, error) {
	if raw, ok := c.Conn.(syscall.Conn); ok && socket.Readable(c.Conn) {
		return raw.SyscallConn()
	}
	return opaqueConn{}, nil
}
