package h2

import (
	"net"
	"sync"
	"time"

	"golang.org/x/net/http2"
)

const (
	// framesPerWrite is how many frames are read while one write waits for the client.
	framesPerWrite = 64

	// A connection is closed if this many checks in a row find a stream without a handler. A gateway that is short of CPU
	// time can take seconds to start a handler, or to end a stream after it.
	stuckChecks = 20

	// refusedChecks applies instead if x/net has begun a response of its own. Then the client is the cause, and a lock's renewal
	// may be waiting behind that stream. One check wouldn't do, because the process may have been frozen.
	refusedChecks = 3

	checkPause = 500 * time.Millisecond
)

// pacedConn stops reading from a client that doesn't read the answers which x/net gives by itself. Those are errors for
// requests that it refuses, and acknowledgements of frames like PING. x/net has no hook for them, and would keep several MB
// for each connection, without a time limit. So pacedConn follows the frame headers in both directions.
type pacedConn struct {
	*wire
	onStuck func() // closes the connection

	in         frameScanner
	framesRead int

	writing chan struct{} // has a value during a write
	out     frameScanner

	mu          sync.Mutex
	open        map[uint32]struct{} // the streams that the client has opened, and that neither side has ended
	handled     int                 // how many of those have a handler
	accepted    int                 // how many of those Config.Accept has taken
	unhandled   uint32              // the newest stream, until a handler starts
	refused     uint32              // the last stream to which x/net has responded by itself
	hasGoneAway bool                // true after GOAWAY, when x/net ignores new streams
	changed     chan struct{}       // wakes a paused read
	checking    bool                // true while a call of check is due
	stuckFor    int                 // number of checks since all open streams last had a handler
}

func newPacedConn(w *wire, onStuck func()) *pacedConn {
	return &pacedConn{
		wire: w, onStuck: onStuck, in: frameScanner{left: len(http2.ClientPreface)},
		writing: make(chan struct{}, 1), open: map[uint32]struct{}{}, changed: make(chan struct{}, 1),
	}
}

// Read implements net.Conn. It never reads past a frame's header, so x/net has all earlier frames when it pauses.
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

// awaitWrite waits until the current write has ended, if there is one.
func (c *pacedConn) awaitWrite() {
	c.writing <- struct{}{}
	<-c.writing
}

// awaitOpening lets the client open a stream when all its open ones are accepted. That usually takes only until the handler
// of its last stream has started. It returns false if the connection ends first.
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

// count changes the numbers of handled and of accepted streams. It does nothing if c is nil.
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

// update makes a change under the mutex, and wakes a paused read.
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

// watch makes sure that check runs for as long as a stream has no handler.
func (c *pacedConn) watch() {
	isFinishing := c.hasGoneAway && c.handled > 0 // a stream that has crossed the GOAWAY stays open, and must not end the others
	switch {
	case len(c.open) <= c.handled, isFinishing, c.isShut.Load():
		c.stuckFor = 0
	case !c.checking:
		c.checking = true
		time.AfterFunc(checkPause, c.check)
	}
}

// check closes a connection whose client holds up one of x/net's own responses with flow control. A write that waits has its
// own timeout, because the client may only be slow.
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
