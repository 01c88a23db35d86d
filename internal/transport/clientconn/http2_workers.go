package clientconn

import (
	"net"
	"sync/atomic"
	"time"
)

const (
	workerIdleTime = time.Second // how long a goroutine waits for another stream

	// maxIdleWorkers caps the number of idle goroutines. Idle goroutines take turns receiving streams, so under steady
	// traffic none of them would time out. Without the cap, every goroutine from an earlier burst would stay alive.
	maxIdleWorkers = 256
)

// workers is a goroutine pool for serving HTTP/2 streams. A fresh goroutine has to grow its stack several times, which
// costs a tenth of a request's CPU time.
type workers struct {
	serve  func(net.Conn) error
	next   chan net.Conn // passes a stream to an idle goroutine
	closed chan struct{}
	idle   atomic.Int32 // number of goroutines waiting for a stream
}

func newWorkers(serve func(net.Conn) error) *workers {
	return &workers{serve: serve, next: make(chan net.Conn), closed: make(chan struct{})}
}

// start serves a stream in the background. It never blocks, and it works even after the pool is closed.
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
		_ = w.serve(stream) // fasthttp responds to any error and closes the stream
		stream = w.await(timer)
	}
}

// await returns the next stream, or nil if the goroutine should exit.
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

// close stops the idle goroutines. Busy ones exit when their streams end. Call it only once. w may be nil.
func (w *workers) close() {
	if w != nil {
		close(w.closed)
	}
}
