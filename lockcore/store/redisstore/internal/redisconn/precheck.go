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
	errNoConnection = errors.New("the server has closed the connection, or another connection to it has timed out")
)

// precheck is a hook for Windows, where go-redis doesn't check an idle connection before it uses it. Each closed
// connection would cost a request there, and each silent one a timeout, so that a gateway could miss the pause of a
// recovery. With this hook, such a connection refuses a command before it's written, and the command takes the next one.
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

// skipUnusable calls send until a connection takes the commands. go-redis drops each one that refuses them.
func (p precheck) skipUnusable(send func() error, commands ...redis.Cmder) error {
	for range p.poolSize + 1 {
		if err := send(); !errors.Is(err, errUnsent) {
			return err
		}
		setErrors(commands, nil)
	}

	// The commands that set up a connection come through this hook too. Their error must not be errUnsent: a cluster's
	// client repeats a pipeline after a failed setup, so if this hook did too, the pipeline would run twice.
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

// precheckedConn checks itself before each use. It isn't a syscall.Conn, so go-redis treats it alike on all systems,
// and it can be tested on Linux.
type precheckedConn struct {
	net.Conn
	raw     syscall.Conn
	wasUsed bool
}

// SetWriteDeadline is what go-redis calls before it encodes a command or a pipeline.
func (c *precheckedConn) SetWriteDeadline(deadline time.Time) error {
	// A new connection isn't checked, because the server may have sent its reason for a refusal.
	if c.wasUsed {
		if raw, err := c.raw.SyscallConn(); err != nil || raw != (opaqueConn{}) {
			return errUnsent
		}
	}

	c.wasUsed = true
	return c.Conn.SetWriteDeadline(deadline)
}
