package registry

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/project-locks/gateway/internal/registry/changes"
)

const (
	followInterval = time.Second

	// unknownKeyPause is the minimum interval between reads triggered by unknown keys, which anyone can send.
	unknownKeyPause = 100 * time.Millisecond

	// stalledRead is how long a read may run before it's reported as a problem. Waiting for the read to time out could
	// take too long, because a revocation must take effect within ten seconds.
	stalledRead = 5 * time.Second

	// startWait is how long a gateway waits for the initial load before it starts serving anyway.
	startWait = 10 * time.Second
)

// follower lets other goroutines request a read and wait for it.
type follower struct {
	next        atomic.Pointer[round] // the read that starts next
	calls       chan struct{}         // requests an immediate read
	unknownKeys chan struct{}         // requests a read after unknownKeyPause
	waitingKeys atomic.Int64          // number of requests waiting because their key is unknown
	searchSem   chan struct{}         // semaphore held while a search borrows the follower's connection

	stop    context.CancelFunc
	stopped chan struct{}
}

// round is one read of the database, or one check of the receipts.
type round struct {
	done chan struct{}
	err  error // set before done is closed
}

func newRound() *round { return &round{done: make(chan struct{})} }

// Follow loads the registry and keeps it up to date until Close. If the database is unavailable, Follow returns anyway
// and retries in the background.
func Follow(storage changes.Storage, config Config) *Registry {
	ctx, stop := context.WithCancel(context.Background())
	r := newRegistry(storage, config)
	r.follower = &follower{
		calls: make(chan struct{}, 1), unknownKeys: make(chan struct{}, 1), searchSem: make(chan struct{}, 1),
		stop: stop, stopped: make(chan struct{}),
	}

	first := newRound()
	r.follower.next.Store(first)
	go r.follow(ctx)

	select {
	case <-first.done:
	case <-time.After(startWait):
	}
	return r
}

// Close stops following. It doesn't close the storage.
func (r *Registry) Close() error {
	r.follower.stop()
	<-r.follower.stopped
	return nil
}

func (r *Registry) follow(ctx context.Context) {
	defer close(r.follower.stopped)

	var reviewed time.Time
	for ctx.Err() == nil {
		started := time.Now()
		current := r.follower.next.Swap(newRound())
		r.recordReadStart(started)
		current.err = r.read(ctx)
		if ctx.Err() == nil {
			r.recordRead(current.err)
		}

		// r.review is slow with a large policy file, so throttle it when a burst of API calls triggers many reads.
		if time.Since(reviewed) >= followInterval/2 {
			r.review()
			reviewed = started
		}
		close(current.done)

		r.follower.pause(ctx, started)
	}
}

// pause waits until the next read is due. The previous one began at started.
func (f *follower) pause(ctx context.Context, started time.Time) {
	due := time.NewTimer(time.Until(started.Add(followInterval)))
	defer due.Stop()

	for {
		select {
		case <-f.unknownKeys:
			due.Reset(time.Until(started.Add(unknownKeyPause)))
		case <-f.calls:
			return
		case <-due.C:
			return
		case <-ctx.Done():
			return
		}
	}
}

func (r *Registry) recordReadStart(started time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.readingSince = started
}

// readFailure returns why the state may be outdated, or nil. The caller holds the mutex.
func (r *Registry) readFailure() error {
	isStalled := !r.readingSince.IsZero() && time.Since(r.readingSince) > stalledRead
	if r.failure == nil && isStalled {
		return errSlowRead
	}
	return r.failure
}

// recordRead records the result of a read and logs when an outage starts or ends.
func (r *Registry) recordRead(err error) {
	r.mu.Lock()
	before := r.failure
	r.failure = err
	r.readingSince = time.Time{}
	r.mu.Unlock()

	switch {
	case err != nil && before == nil:
		r.config.Logger.Error("the registry can't be read", "error", err)
	case err == nil && before != nil:
		r.config.Logger.Info("the registry can be read again")
	}
}

var errSlowRead = errors.New("the database didn't respond in time")

// await requests a read and returns the result of the next one to start.
func (f *follower) await(ctx context.Context, ask chan<- struct{}, timeout time.Duration) error {
	return f.next.Load().await(ctx, ask, timeout)
}

// await waits for the round, which must not have started yet, and returns its result. It first signals the ask channel
// to request the round, unless ask is nil.
func (next *round) await(ctx context.Context, ask chan<- struct{}, timeout time.Duration) error {
	select {
	case ask <- struct{}{}:
	default: // a request is already pending
	}

	select {
	case <-next.done:
		return next.err
	case <-time.After(timeout):
		return errSlowRead
	case <-ctx.Done():
		return errSlowRead
	}
}

// CatchUp blocks until the Registry has read every change committed before the call.
func (r *Registry) CatchUp(ctx context.Context) (err error) {
	if r.follower == nil {
		err = r.read(ctx)
	} else {
		err = r.follower.await(ctx, r.follower.calls, r.config.Timeout)
	}

	if err != nil {
		return fmt.Errorf("the registry can't be read: %w", err)
	}
	return nil
}
