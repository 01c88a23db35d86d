// Package asynclog calls a logger in the background, so that a logger that blocks can't delay a lease renewal or a
// policy reload.
//
// It queues calls, because an app's [slog.Handler] hides its writer. For a writer, use package logqueue.
package asynclog

import (
	"sync"
	"time"
)

const (
	maxQueued    = 32 << 10             // enough for the unsaved usage that a shutdown logs, one line per project
	stuckAfter   = time.Second          // Flush gives up on a call that takes longer than this
	pollInterval = 2 * time.Millisecond // time between Flush's checks
)

// Queue runs calls to a logger in order. It drops calls while it's full. It has a goroutine only while calls are
// pending, so it needn't be closed.
type Queue struct {
	// OnLoss reports how many calls were dropped. The queue calls it after catching up.
	OnLoss func(dropped int)

	mu      sync.Mutex
	calls   []func()
	dropped int
	started time.Time // start time of the current call; zero if there is no goroutine
}

// Add queues a call without waiting for it.
func (q *Queue) Add(call func()) {
	q.mu.Lock()
	defer q.mu.Unlock()

	if len(q.calls) == maxQueued {
		q.dropped++
		return
	}

	q.calls = append(q.calls, call)
	if q.started.IsZero() {
		q.started = time.Now()
		go q.run()
	}
}

func (q *Queue) run() {
	for call := q.next(); call != nil; call = q.next() {
		call()
	}
}

// next returns the next call to make, or nil if the goroutine must exit.
func (q *Queue) next() (call func()) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.started = time.Now()
	switch dropped := q.dropped; {
	case len(q.calls) > 0:
		call = q.calls[0]
		q.calls[0] = nil
		q.calls = q.calls[1:]
	case dropped > 0:
		call = func() { q.OnLoss(dropped) }
		q.dropped = 0
	default:
		q.calls = nil
		q.started = time.Time{}
	}
	return call
}

// Flush waits until the queue is empty, the logger is stuck or the limit has passed.
func (q *Queue) Flush(limit time.Duration) {
	for end := time.Now().Add(limit); q.isAdvancing() && time.Now().Before(end); {
		time.Sleep(pollInterval)
	}
}

func (q *Queue) isAdvancing() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return !q.started.IsZero() && time.Since(q.started) < stuckAfter
}
