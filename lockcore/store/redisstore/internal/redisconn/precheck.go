package redisconn

import (
	"context"
	"errors"
	"net"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9"
)

var (
	errUnsent       = errors.New("the connection is unusable, so nothing was sent")
	errNoConnection = errors.New("the server closed the connection, or another connection to it timed out")
)

// precheck is a hook that checks idle connections before they're used, which go-redis doesn't do on Windows. A bad
// connection then fails before anything is written, and the command is retried on the next one.
//
// Without the hook, each closed connection would fail a request and each unresponsive one would cost a timeout. The
// gateway might then not reach Redis until the recovery pause was over.
type precheck struct{ poolSize int }

func (p precheck) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, command redis.Cmder) error {
		return p.skipUnusable(func() error { return next(ctx, command) }, command)
	}
}

func (p precheck) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, commands []redis.Cmder) error {
		return p.skipUnusable(func() error { return next(ctx, commands) }, commands...)
	}
}

// skipUnusable retries send until it gets a usable connection. go-redis discards each connection that fails.
func (p precheck) skipUnusable(send func() error, commands ...redis.Cmder) error {
	for range p.poolSize + 1 {
		if err := send(); !errors.Is(err, errUnsent) {
			return err
		}
		setErrors(commands, nil)
	}

	// Don't return errUnsent. These may be connection setup commands, nested inside a pipeline's call to this hook, and
	// errUnsent would make that outer call retry. The cluster client also retries after a failed setup, so the pipeline
	// would run twice.
	setErrors(commands, errNoConnection)
	return errNoConnection
}

func setErrors(commands []redis.Cmder, err error) {
	for _, command := range commands {
		command.SetErr(err)
	}
}

func (precheck) DialHook(next redis.DialHook) redis.DialHook {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		c, err := next(ctx, network, address)
		if raw, ok := c.(syscall.Conn); ok {
			return &precheckedConn{Conn: c, raw: raw}, nil
		}
		return c, err
	}
}

// precheckedConn checks the connection before each use. It doesn't implement syscall.Conn, so go-redis treats it the
// same on every platform and it can be tested on Linux.
type precheckedConn struct {
	net.Conn
	raw     syscall.Conn
	wasUsed bool
}

// SetWriteDeadline performs the check, since go-redis calls it just before encoding a command or pipeline.
func (c *precheckedConn) SetWriteDeadline(deadline time.Time) error {
	// Don't check a new connection: any pending data may be the server's reason for refusing it.
	if c.wasUsed {
		if raw, err := c.raw.SyscallConn(); err != nil || raw != (opaqueConn{}) {
			return errUnsent
		}
	}

	c.wasUsed = true
	return c.Conn.SetWriteDeadline(deadline)
}
