package redisconn

import (
	"context"
	"crypto/tls"
	"net"
	"time"

	"github.com/project-locks/gateway/internal/edge/socket"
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
		return socket.New(c), nil
	}
}
