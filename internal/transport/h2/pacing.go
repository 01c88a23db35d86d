package h2

import (
	"net"
	"sync"
	"time"

	"golang.org/x/net/http2"
)

const (
	// framesPerWrite is the maximum number of frames read while a write is blocked on the client.
	framesPerWrite = 64

	// stuckChecks is how many consecutive checks must find a stream without a handler before the connection is closed.
	// The number is high because a CPU-starved gateway can take seconds to start a handler, or to end a stream after
	// its handler returns.
	stuckChecks = 20

	// refusedChecks replaces stuckChecks when x/net has refused a request and started sending the error response. It is
	// lower because the delay is then the client's fault, and a lock renewal may be stuck behind the stream. It is more
	// than 1 because the gateway process may have been paused.
	refusedChecks = 3

	checkPause = 500 * time.Millisecond
)

// pacedConn applies backpressure to a client that keeps sending but doesn't read.
//
// x/net generates some replies itself: errors for refused requests, and acknowledgements of frames such as PING. If the
// client doesn't read them, x/net can hold several MB per connection indefinitely. pacedConn prevents this by pausing
// reads from that client. x/net has no hook for these replies, so pacedConn detects them by tracking the frame headers
// in both directions.
type pacedConn struct {
	*wire
	onStuck func() // closes the connection

	in         frameScanner
	framesRead int

	writing chan struct{} // semaphore held during a write
	out     frameScanner

	mu          sync.Mutex
	open        map[uint32]struct{} // streams that the client has opened and neither side has ended
	handled     int                 // number of open streams with a handler
	accepted    int                 // number of handled streams that Config.Accept has accepted
	unhandled   uint32              // id of the newest stream; 0 once a handler starts
	refused     uint32              // id of the last stream that x/net responded to itself
	hasGoneAway bool                // true after GOAWAY, when x/net ignores new streams
	changed     chan struct{}       // wakes a paused read
	checking    bool                // true while a call to the check method is scheduled
	stuckFor    int                 // number of consecutive checks that found a stream without a handler
}

func newPacedConn(w *wire, onStuck func()) *pacedConn {
	return &pacedConn{
		wire: w, onStuck: onStuck, in: frameScanner{left: len(http2.ClientPreface)},
		writing: make(chan struct{}, 1), open: map[uint32]struct{}{}, changed: make(chan struct{}, 1),
	}
}

// Read implements net.Conn. Each call stops at the end of the current frame header or payload. If Read pauses on a
// frame, x/net has therefore already received all earlier frames.
func (c *pacedConn) Read(p []byte) (int, error) {
	n, err := c.wire.Read(p[:min(len(p), c.in.remaining())])
	_, frame, isHeader := c.in.scan(p[:n])
	if !isHeader {
		return n, err
	}

	c.framesRead++
	if c.framesRead%framesPerWrite == 0 {
		c.awaitWrite()
	}

	if frame.Type == http2.FrameRSTStream {
		c.update(func() { delete(c.open, frame.StreamID) })
	}
	if frame.Type == http2.FrameHeaders && !c.awaitOpening(frame.StreamID) {
		return 0, net.ErrClosed
	}
	return n, err
}

func (c *pacedConn) isWriting() bool { return len(c.writing) > 0 }

// awaitWrite waits for the current write, if any, to finish.
func (c *pacedConn) awaitWrite() {
	c.writing <- struct{}{}
	<-c.writing
}

// awaitOpening holds back a new stream until all open streams have been accepted, which usually just means waiting for
// the previous stream's handler to start. It returns false if the connection closes first.
func (c *pacedConn) awaitOpening(id uint32) bool {
	for !c.tryOpening(id) {
		select {
		case <-c.changed:
		case <-c.closed:
			return false
		}
	}
	return true
}

func (c *pacedConn) tryOpening(id uint32) bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	_, isTrailer := c.open[id]
	if isTrailer || c.hasGoneAway {
		return true
	}
	if len(c.open) > c.accepted {
		return false
	}

	c.open[id] = struct{}{}
	c.unhandled = id
	c.watch()
	return true
}

// Write implements net.Conn.
func (c *pacedConn) Write(p []byte) (int, error) {
	c.writing <- struct{}{}
	defer func() { <-c.writing }()

	n, err := c.wire.Write(p)
	for written := p[:n]; len(written) > 0; {
		rest, frame, isHeader := c.out.scan(written)
		written = rest
		switch {
		case !isHeader:
		case endsStream(frame):
			c.update(func() { delete(c.open, frame.StreamID) })
		case frame.Type == http2.FrameHeaders:
			c.noteResponse(frame.StreamID)
		case frame.Type == http2.FrameGoAway:
			c.update(func() { c.hasGoneAway = true })
		}
	}
	return n, err
}

// noteResponse is called when a response with a body begins.
func (c *pacedConn) noteResponse(id uint32) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if id == c.unhandled {
		c.refused = id
		c.stuckFor = 0
	}
}

func endsStream(frame http2.FrameHeader) bool {
	isLastData := frame.Type == http2.FrameData && frame.Flags.Has(http2.FlagDataEndStream)
	isLastHeaders := frame.Type == http2.FrameHeaders && frame.Flags.Has(http2.FlagHeadersEndStream)
	return isLastData || isLastHeaders || frame.Type == http2.FrameRSTStream
}

// count adds to the handled and accepted stream counts. It does nothing if c is nil.
func (c *pacedConn) count(handled, accepted int) {
	if c != nil {
		c.update(func() {
			c.handled += handled
			c.accepted += accepted
			if handled > 0 {
				c.unhandled = 0
			}
		})
	}
}

// update runs the given function with the mutex held, then wakes any paused read.
func (c *pacedConn) update(change func()) {
	c.mu.Lock()
	change()
	c.watch()
	c.mu.Unlock()

	select {
	case c.changed <- struct{}{}:
	default:
	}
}

// watch schedules a call to c.check if any open stream lacks a handler.
func (c *pacedConn) watch() {
	isFinishing := c.hasGoneAway && c.handled > 0 // a stream that raced with GOAWAY never gets a handler; let the others finish
	switch {
	case len(c.open) <= c.handled, isFinishing, c.isShut.Load():
		c.stuckFor = 0
	case !c.checking:
		c.checking = true
		time.AfterFunc(checkPause, c.check)
	}
}

// check closes the connection if the client is using flow control to stall a response that x/net generated itself. Time
// spent in a blocked socket write doesn't count: the client may just be slow, and that write has its own timeout.
func (c *pacedConn) check() {
	if c.countCheck() {
		c.onStuck()
	}
}

func (c *pacedConn) countCheck() (isStuck bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if !c.isWriting() {
		c.stuckFor++
	}
	c.checking = false
	c.watch()

	if _, isHeldUp := c.open[c.refused]; isHeldUp {
		return c.stuckFor >= refusedChecks
	}
	return c.stuckFor >= stuckChecks
}
