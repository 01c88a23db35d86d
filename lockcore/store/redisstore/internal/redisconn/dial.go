package redisconn

import (
	"context"
	"crypto/tls"
	"net"
	"syscall"
	"time"

	"github.com/project-locks/gateway/internal/transport/socket"
)

// dialer returns a dial function that stops when its context is done. The one of go-redis doesn't stop if it uses TLS.
func dialer(secure *tls.Config, timeout time.Duration) func(context.Context, string, string) (net.Conn, error) {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		c, err := new(net.Dialer).DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}

		// After a timeout, closing the connection must discard a command that is still unsent. Otherwise the system
		// might deliver it after a retry has succeeded and the client has released the lock.
		socket.ResetOnClose(c)

		if secure != nil {
			return handshake(ctx, c, forNode(secure, address))
		}
		return plainConn{socket.New(c)}, nil
	}
}

// plainConn is a connection without TLS. go-redis checks a connection before each use, with a system call that wakes
// Go's monitor thread. So plainConn looks first, in a cheaper way, and shows the socket only if there is something to find.
type plainConn struct{ net.Conn }

func (c plainConn) SyscallConn() (syscall.RawConn, error) {
	if raw, ok := c.Conn.(syscall.Conn); ok && socket.Readable(c.Conn) {
		return raw.SyscallConn()
	}
	return opaqueConn{}, nil
}
