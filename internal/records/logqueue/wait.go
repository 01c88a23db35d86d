package logqueue

import (
	"errors"
	"runtime"
	"time"
)

// LongestWait is the timeout for WriteAndWait.
const LongestWait = 2 * time.Second

var errClosed = errors.New("it is closed")

// waiters represents the WriteAndWait callers whose lines are in one group. They share a timer, which starts when the
// first caller arrives.
type waiters struct {
	timeout *time.Timer
	done    chan struct{}
	err     error // why the group wasn't written in time; set before done is closed
}

// WriteAndWait is like Write, but blocks until the line is written or LongestWait has passed. If it times out, the line
// stays in the queue.
//
// After a timeout, later calls fail immediately and don't queue their lines. This lasts until the log recovers. It
// keeps callers from piling up behind a broken log and saves queue space for other lines.
func (q *Queue) WriteAndWait(line []byte) error {
	w, err := q.addAwaited(line)
	if err != nil {
		return err
	}

	<-w.done
	return w.err
}

func (q *Queue) addAwaited(line []byte) (*waiters, error) {
	q.mu.Lock()
	defer q.mu.Unlock()

	switch {
	case q.closing:
		return nil, errClosed
	case q.isLate:
		return nil, q.err
	case !q.push(line, Normal):
		return nil, errSlow
	}
	q.setDue()

	last := &q.groups[len(q.groups)-1]
	if last.waiters == nil {
		w := &waiters{done: make(chan struct{})}
		w.timeout = time.AfterFunc(LongestWait, func() { q.timeOut(w) })
		last.waiters = w

		select {
		case q.awaited <- struct{}{}:
		default: // a signal is already pending
		}
	}
	return last.waiters, nil
}

// timeOut fails the waiters of a group that hasn't been written in time.
func (q *Queue) timeOut(w *waiters) {
	q.mu.Lock()
	defer q.mu.Unlock()

	if w.timeout == nil { // the group was written just now
		return
	}
	if q.err == nil {
		q.fail(errStuck)
	}
	q.isLate = true
	w.end(q.err)
}

// end releases the waiters if they're still waiting. The caller holds the queue's mutex. w may be nil.
func (w *waiters) end(err error) {
	if w == nil || w.timeout == nil {
		return
	}

	w.timeout.Stop()
	w.timeout = nil
	w.err = err
	close(w.done)
}

// letOthersJoin yields the processor so that other goroutines can add their lines to the next group. It does so only if
// a caller is waiting for that group and the group can still accept lines.
//
// Without the yield, a busy program would make a system call for nearly every line. Sleeping would batch lines too, but
// would delay the waiting caller too much.
func (q *Queue) letOthersJoin() {
	q.mu.Lock()
	isOpen := len(q.groups) == 1 && q.groups[0].waiters != nil
	q.mu.Unlock()

	if isOpen {
		runtime.Gosched()
	}
}
