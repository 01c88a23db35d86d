package locks

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	// stopTime is how long Shutdown gives canceled work to return and release its lock.
	stopTime = time.Second

	// maxNamedLocks is the maximum number of keys in Shutdown's error.
	maxNamedLocks = 5
)

// ErrClosed means that [Client.Shutdown] was called, or that the gateway in this process is closing, so the call didn't
// get its lock. It's also the [context.Cause] of work that outlasted a shutdown.
var ErrClosed = errors.New("the lock client is shutting down")

// Shutdown prepares for the process to exit without leaving locks held. It ends all waits and refuses new calls with
// [ErrClosed], then waits until every lease is released or lost. Work that holds a lock can still take another one, if it
// passes its context. Detached leases aren't affected.
//
// If ctx is done first, Shutdown cancels the remaining work, gives it a second to return, and returns an error. It never
// releases the lock of work that is still running. If the process then exits, that lock expires after its TTL.
//
// Shutdown is permanent and applies to every copy of the client.
func (c *Client) Shutdown(ctx context.Context) error {
	idle := c.calls.drain()
	select {
	case <-idle:
	case <-ctx.Done():
	}

	canceled := c.calls.cancelAll()
	select {
	case <-idle:
	case <-time.After(stopTime):
	}
	if len(canceled) == 0 {
		return nil
	}

	err := fmt.Errorf("canceled the work under %s: %w", nameLocks(canceled), ctx.Err())
	if held := c.calls.cancelAll(); len(held) > 0 {
		return fmt.Errorf("%w; not released, because the work or its release is still running: %s", err, nameLocks(held))
	}
	return err
}

func nameLocks(keys []string) string {
	slices.Sort(keys)
	keys = slices.Compact(keys)
	if len(keys) <= maxNamedLocks {
		return strings.Join(keys, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(keys[:maxNamedLocks], ", "), len(keys)-maxNamedLocks)
}

// calls tracks the calls that are waiting for a lock or hold one.
type calls struct {
	mu        sync.Mutex
	open      map[*call]struct{}
	idle      chan struct{} // nil until Shutdown begins; closed once no call is open
	isOverdue bool          // true once all work has been canceled
}

// call is one use of a lock, from the start of the wait to the release.
type call struct {
	calls    *calls
	key      string
	isNested bool // true if the caller holds another lock and may need this one to finish

	// These fields are guarded by calls.mu.
	cancel    context.CancelCauseFunc // cancels the wait, and later the work
	isHolding bool
}

// begin starts tracking a call, which cancel interrupts. It returns nil if the client no longer accepts the call.
func (c *calls) begin(ctx context.Context, key string, cancel context.CancelCauseFunc) *call {
	isNested := LeaseFrom(ctx) != nil

	c.mu.Lock()
	defer c.mu.Unlock()
	isDraining := c.idle != nil
	if c.isOverdue || (isDraining && (!isNested || len(c.open) == 0)) {
		return nil
	}

	next := &call{calls: c, key: key, isNested: isNested, cancel: cancel}
	c.open[next] = struct{}{}
	return next
}

// hold records that the call holds its lock and that cancel interrupts its work.
func (c *call) hold(cancel context.CancelCauseFunc) {
	c.calls.mu.Lock()
	defer c.calls.mu.Unlock()

	c.cancel = cancel
	c.isHolding = true
	if c.calls.isOverdue {
		cancel(ErrClosed)
	}
}

// end stops tracking the call. Calling it again has no effect.
func (c *call) end() {
	all := c.calls
	all.mu.Lock()
	defer all.mu.Unlock()
	if _, ok := all.open[c]; !ok {
		return
	}

	delete(all.open, c)
	if all.idle != nil && len(all.open) == 0 {
		close(all.idle)
	}
}

// drain ends the waits and refuses new calls. The channel that it returns is closed once all calls have ended.
func (c *calls) drain() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.idle != nil {
		return c.idle
	}

	c.idle = make(chan struct{})
	if len(c.open) == 0 {
		close(c.idle)
	}
	for call := range c.open {
		if !call.isHolding && !call.isNested {
			call.cancel(ErrClosed)
		}
	}
	return c.idle
}

// cancelAll cancels the open calls and returns the keys that they hold. Leases are still renewed until the work returns.
func (c *calls) cancelAll() (keys []string) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.isOverdue = true
	for call := range c.open {
		call.cancel(ErrClosed)
		if call.isHolding {
			keys = append(keys, call.key)
		}
	}
	return keys
}
