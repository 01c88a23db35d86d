package redisconn

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/redis/go-redis/v9"
)

// ErrProtectedMode means that Redis accepts only clients on its own machine. It replaces Redis's message, which has
// 1,000 characters.
var ErrProtectedMode = errors.New("DENIED Redis is running in protected mode, where it accepts only local connections: " +
	"give its default user a password, or write user default off ~* &* +@all and set protected-mode to no")

// refusals is a hook that reports why a server has refused a connection. The server sends the reason and closes the
// connection. go-redis would take that as the reply of an old server that doesn't know HELLO, go on, and fail with
// "broken pipe".
type refusals struct{}

func (refusals) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, command redis.Cmder) error {
		err := next(ctx, command)
		if err == nil || command.Name() != "hello" {
			return err
		}

		switch {
		case redis.HasErrorPrefix(err, "DENIED"):
			return ErrProtectedMode
		case redis.HasErrorPrefix(err, "max number of clients"):
			return fmt.Errorf("%s: raise maxclients of Redis", err.Error()) // not %w: go-redis would ignore an error that wraps a reply
		}
		return err
	}
}

func (refusals) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

// DialHook explains a failed login at the sentinels. The login at the primary comes after the dial, so it can't be the cause.
func (refusals) DialHook(next redis.DialHook) redis.DialHook {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := next(ctx, network, address)
		if redis.IsAuthError(err) {
			return nil, fmt.Errorf("%w; the sentinels have their own login: set sentinel_password in the URL, "+
				"and sentinel_username if they have a user; percent-encode special characters, including +", err)
		}
		return conn, err
	}
}
