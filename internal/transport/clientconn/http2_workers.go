package clientconn

import (
	"net"
	"sync/atomic"
	"time"
)

const (
	workerIdleTime = time.Second // how long a goroutine waits for another stream

	// maxIdleWorkers bounds the goroutines that wait. They get streams in turn, so steady traffic would otherwise keep
	// all goroutines of an earlier burst alive.
	maxIdleWorkers = 256
)

// workers serves each HTTP/2 stream in a goroutine, and reuses those goroutines. A new one has to grow its stack several
// times, which takes a tenth of a request's CPU time.
type workers struct {
	serve  func(net.Conn) error
	next   chan net.Conn // passes a stream to an idle goroutine
	closed chan struct{}
	idle   atomic.Int32 // number of goroutines that wait for a stream
}

func newWorkers(serve func(net.Conn) error) *workers {
	return &workers{serve: serve, next: make(chan net.Conn), closed: make(chan struct{})}
}

// start serves a stream in the background. It never waits, and still works after close.
func (w *workers) start(stream net.Conn) {
	select {
	case w.next <- stream:
	default:
		go w.work(stream)
	}
}

func (w *workers) work(stream net.Conn) {
	timer := time.NewTimer(workerIdleTime)
	defer timer.Stop()

	for stream != nil {
		_ = w.serve(stream) // the server has responded to any error, and closes the stream
		stream = w.await(timer)
	}
}

// await returns the next stream, or nil if the goroutine should end.
func (w *workers) await(timer *time.Timer) (stream net.Conn) {
	defer w.idle.Add(-1)
	if w.idle.Add(1) > maxIdleWorkers {
		return nil
	}

	timer.Reset(workerIdleTime)
	select {
	case stream = <-w.next:
	case <-timer.C:
	case <-w.closed:
	}
	return stream
}

// close ends the idle goroutines, and lets the others end with their streams. Call it only once. w may be nil.
func (w *workers) close() {
	if w != nil {
		close(w.closed)
	}
}
