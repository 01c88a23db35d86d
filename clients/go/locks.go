package locks

import (
	"context"
	"crypto/rand"
	"fmt"
)

// WithLock waits for a lock, runs work while it holds the lock, and releases it.
//
// The context passed to work ends with ctx, or when the lock is lost. In that case, work has to stop
// at once, and WithLock returns an error that matches [ErrLost], even if work returned nil.
// Otherwise it returns the error of work.
//
// If WithLock doesn't get the lock, it returns an error without running work: a [*HeldError] if
// another worker still holds the lock, or an [*Error] if the gateway refuses the request. While the
// gateway is unavailable, WithLock keeps trying: limit that with ctx or [Wait]. Errors that waiting
// can't cure, such as an untrusted certificate or [ErrNested], are returned at once.
func (c *Client) WithLock(ctx context.Context, key string, work func(context.Context, *Lease) error, opts ...Option) (err error) {
	a, err := c.acquire(ctx, key, opts)
	if err != nil {
		return err
	}

	a.start(ctx)
	defer func() { err = a.releaseAfter(ctx, err) }()
	return a.do(work)
}

// Acquire waits for a lock like [Client.WithLock], and holds it until you call [Lease.Release]. The
// lease continues when ctx ends.
func (c *Client) Acquire(ctx context.Context, key string, opts ...Option) (*Lease, error) {
	a, err := c.acquire(ctx, key, opts)
	if err != nil {
		return nil, err
	}

	a.start(context.WithoutCancel(ctx))
	a.startTimeout()
	return a.Lease, nil
}

// newUUID returns a random UUID.
func newUUID() string {
	var b [16]byte
	_, _ = rand.Read(b[:])  // never fails
	b[6] = b[6]&0x0f | 0x40 // version 4
	b[8] = b[8]&0x3f | 0x80 // variant of RFC 9562
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}
