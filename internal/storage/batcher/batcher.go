// Package batcher groups concurrent store calls, so that they share one commit or round trip.
package batcher

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// Batcher groups concurrent Decide calls so that they share one commit or round trip. It never delays a call to fill a
// batch: a lone call runs immediately, and calls that arrive in the meantime form the next batch.
type Batcher struct {
	queue   chan *Call
	closing chan struct{} // closed to stop the workers
	workers sync.WaitGroup
	once    sync.Once

	batches, calls atomic.Uint64 // total batches and calls run so far
}

// Stats holds a Batcher's counters.
type Stats struct {
	Batches uint64 // number of batches that have run
	Calls   uint64 // number of calls that have run
	Waiting int    // calls in the queue
}

// Call is a single Decide call in a batch.
type Call struct {
	Charge   ratelimit.Charge
	Command  lockcore.Command
	Decision store.Decision
	Err      error

	// taken is set once, either by the worker that runs the call or by the caller if it gives up first.
	taken atomic.Bool
	done  chan struct{}
}

const (
	batchSize = 512  // maximum calls per batch
	queueSize = 4096 // queue capacity; Decide blocks when the queue is full
)

var errClosed = fmt.Errorf("%w: store is closed", store.ErrNotApplied)

// New starts workers that each run one batch at a time. The run function must set Decision or Err on every call
// in its batch.
func New(workers int, run func([]*Call)) *Batcher {
	return NewGrowing(workers, func(calls []*Call, _ Grow) { run(calls) })
}

// Grow adds queued calls to the running batch and returns them. It stops at the first call for which accept returns
// false, and that call starts the next batch.
type Grow func(accept func(*Call) bool) []*Call

// NewGrowing is like New, but lets a batch that had to wait pick up calls that arrived in the meantime.
func NewGrowing(workers int, run func([]*Call, Grow)) *Batcher {
	b := &Batcher{queue: make(chan *Call, queueSize), closing: make(chan struct{})}
	for range workers {
		b.workers.Go(func() { b.work(run) })
	}
	return b
}

// Decide runs a call in the next batch. If ctx is done while the call is still in
// the queue, the call is never run and the error is ErrNotApplied.
func (b *Batcher) Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	call := &Call{Charge: charge, Command: command, done: make(chan struct{})}
	select {
	case b.queue <- call:
	case <-ctx.Done():
		return store.Decision{}, notApplied(ctx)
	case <-b.closing:
		return store.Decision{}, errClosed
	}

	select {
	case <-call.done:
		return call.Decision, call.Err
	case <-ctx.Done():
	case <-b.closing:
	}

	// The caller is giving up. If no worker has taken the call yet, take it here so that it never runs.
	if call.taken.CompareAndSwap(false, true) {
		return store.Decision{}, notApplied(ctx)
	}

	// A worker is already running the call.
	select {
	case <-call.done:
		return call.Decision, call.Err
	case <-ctx.Done():
		return store.Decision{}, fmt.Errorf("%w: timed out", store.ErrUnknown)
	}
}

// notApplied returns the error for a call that never ran because ctx was done or the Batcher was closed.
func notApplied(ctx context.Context) error {
	if ctx.Err() == nil {
		return errClosed
	}
	return fmt.Errorf("%w: timed out in the queue", store.ErrNotApplied)
}

// Close waits for running batches and fails all other calls.
func (b *Batcher) Close() {
	b.once.Do(func() { close(b.closing) })
	b.workers.Wait()
}

// work is a worker's main loop. It waits for a call, runs the queued calls as one batch and wakes their callers.
func (b *Batcher) work(run func([]*Call, Grow)) {
	w := worker{queue: b.queue, batch: make([]*Call, 0, batchSize)}
	for w.wait(b.closing) {
		if calls := w.grow(func(*Call) bool { return true }); len(calls) > 0 {
			run(calls, w.grow)
			b.batches.Add(1)
			b.calls.Add(uint64(len(w.batch)))
		}
		w.finish()
	}
}

// worker forms one batch at a time.
type worker struct {
	queue <-chan *Call
	next  *Call // a call that has been dequeued but isn't in a batch yet
	batch []*Call
}

// wait blocks until a call is available. It returns false if the Batcher is closed first.
func (w *worker) wait(closing <-chan struct{}) bool {
	if w.next == nil {
		select {
		case w.next = <-w.queue:
		case <-closing:
		}
	}
	return w.next != nil
}

// poll reports whether a call is available, without blocking.
func (w *worker) poll() bool {
	if w.next == nil {
		select {
		case w.next = <-w.queue:
		default:
		}
	}
	return w.next != nil
}

// grow implements Grow. It drops calls whose callers have stopped waiting.
func (w *worker) grow(accept func(*Call) bool) []*Call {
	start := len(w.batch)
	for ; len(w.batch) < batchSize && w.poll() && accept(w.next); w.next = nil {
		if w.next.taken.CompareAndSwap(false, true) {
			w.batch = append(w.batch, w.next)
		}
	}
	return slices.Clip(w.batch[start:])
}

// finish wakes the batch's callers and resets the batch.
func (w *worker) finish() {
	for _, call := range w.batch {
		close(call.done)
	}
	clear(w.batch)
	w.batch = w.batch[:0]
}

// Stats returns the current counts.
func (b *Batcher) Stats() Stats {
	return Stats{Batches: b.batches.Load(), Calls: b.calls.Load(), Waiting: len(b.queue)}
}
