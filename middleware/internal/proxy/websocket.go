package proxy

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"sync"
	"time"

	"github.com/project-locks/gateway/internal/audit/eventcode"
)

// WebSocket close codes that the gateway sends, from RFC 6455.
const (
	closeGoingAway       = 1001
	closePolicyViolation = 1008
)

// closeTimeout is how long the client and upstream have to finish a WebSocket close that the gateway started.
const closeTimeout = time.Second

// webSocket relays a WebSocket. The gateway doesn't allow upgrades to other protocols: with h2c, for example, a client
// could tunnel unchecked requests to the upstream.
type webSocket struct {
	x       *exchange
	closing sync.Once

	fromClient frameReader
	received   int64 // bytes from the client

	mu         sync.Mutex // held while writing to the client
	frame      frameReader
	sent       sentBytes
	closeFrame []byte // set when the gateway closes the WebSocket
	closed     bool   // true once closeFrame has been sent
}

// upgrade handles a 101 response by hijacking the client connection and relaying the WebSocket.
func (x *exchange) upgrade() error {
	if x.kind != kindWebSocket || !bytes.EqualFold(x.response.upgrade, []byte("websocket")) {
		return upstreamUnavailable("The upstream switched to a protocol the client did not request.", errors.New("unexpected status 101"))
	}

	x.beginSubscription()
	x.setHeaders()
	s := x.newStream(&webSocket{x: x})
	x.hijack(func(client net.Conn) {
		x.openStream.Store(s) // from here on, a recheck or a shutdown may close the WebSocket
		s.webSocket.relay(client)
	})
	return nil
}

// relay copies in both directions until one side closes.
//
// The client parameter is fasthttp's wrapper for the hijacked connection. Reads go through it because it may hold
// buffered data. Writes go directly to the underlying connection, because w.close may still write after fasthttp has
// recycled the wrapper.
func (w *webSocket) relay(client net.Conn) {
	// Messages may have arrived together with the 101. Copy them, because the reader's buffer goes back to its pool.
	early, _ := w.x.reader.Peek(w.x.reader.Buffered()) // can't fail: the bytes are buffered
	api := io.MultiReader(bytes.NewReader(bytes.Clone(early)), w.x.conn)
	w.x.shrink()

	var other sync.WaitGroup
	other.Go(func() { w.copy(w.x.conn, client, w.writeToAPI, sides{eventcode.ByClient, eventcode.ByAPI}) })
	w.copy(w.x.clientConn, api, w.writeToClient, sides{eventcode.ByAPI, eventcode.ByClient})
	other.Wait()

	w.mu.Lock() // w.close may still be writing the close frame
	defer w.mu.Unlock()
	w.x.toClient = w.sent
	w.x.ending.Received = w.received
}

// sides identifies the sender and receiver for one direction of the relay, using ended_by values.
type sides struct{ sender, receiver string }

// Relay buffer sizes per direction, in bytes. A buffer starts small because there are many connections and most
// messages are short. It doubles whenever a read fills it.
const (
	firstRelayBuffer = 512
	maxRelayBuffer   = 4 << 10
)

// copy relays one direction until an error occurs, then ends the other direction too. Each write has a deadline because
// a blocked write would keep the gateway from noticing that the sender disconnected.
func (w *webSocket) copy(to net.Conn, from io.Reader, write func([]byte) (int, error), of sides) {
	defer w.abort()

	timeout := w.x.proxy.bodyIdleTimeout
	if of.receiver == eventcode.ByClient {
		timeout = w.x.sendTimeout()
	}

	buffer := make([]byte, firstRelayBuffer)
	for {
		n, err := from.Read(buffer)
		if n > 0 {
			_ = to.SetWriteDeadline(time.Now().Add(timeout)) // if this fails, so does the next write
			if _, err := write(buffer[:n]); err != nil {
				w.x.noteFailedWrite(of.receiver, err)
				return
			}
		}
		if err != nil {
			w.x.lifetime.SetEndedBy(of.sender, "")
			return
		}

		if n == len(buffer) && n < maxRelayBuffer {
			buffer = make([]byte, 2*n)
		}
	}
}

// abort closes both connections.
func (w *webSocket) abort() {
	w.x.conn.Abort()
	_ = w.x.clientConn.Close() // it may be closed already
}

// writeToAPI forwards the client's bytes to the upstream. If they contain a close frame, it records that the client
// ended the WebSocket. Otherwise the upstream would appear to have ended it, since the upstream reacts by closing its
// connection first.
func (w *webSocket) writeToAPI(b []byte) (int, error) {
	for end := 0; end < len(b); {
		end += w.fromClient.advance(b[end:])
	}
	if w.fromClient.hasClosed {
		w.x.lifetime.SetEndedBy(eventcode.ByClient, "")
	}

	w.received += int64(len(b))
	return w.x.conn.Write(b)
}

// writeToClient forwards the upstream's bytes to the client. Once the gateway starts closing the WebSocket, it forwards
// only the rest of the current frame and then sends the close frame.
func (w *webSocket) writeToClient(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if w.closed {
		return len(b), nil // discard anything the upstream sends after the gateway's close frame
	}

	// Track the frame boundaries in b. If closing, stop at the end of the current frame.
	end := w.frame.advance(b)
	for w.closeFrame == nil && end < len(b) {
		end += w.frame.advance(b[end:])
	}
	if w.frame.hasClosed {
		w.x.lifetime.SetEndedBy(eventcode.ByAPI, "")
	}

	n, err := w.x.clientConn.Write(b[:end])
	w.sent.add(w.x, n)
	if err != nil || w.closeFrame == nil {
		return n, err
	}
	return len(b), w.sendClose()
}

// sendClose sends the gateway's close frame, unless another frame is being sent.
func (w *webSocket) sendClose() error {
	if !w.frame.atBoundary() {
		return nil
	}

	w.closed = true
	n, err := w.x.clientConn.Write(w.closeFrame)
	w.sent.add(w.x, n)
	return err
}

// close sends the client a close frame with the reason. The client's reply reaches the upstream, which then closes
// the connection. If it doesn't, the gateway closes both connections after closeTimeout. Only the first call has an
// effect, and no call blocks.
func (w *webSocket) close(code uint16, reason string) {
	w.closing.Do(func() {
		time.AfterFunc(closeTimeout, w.abort) // also unblocks a stuck write
		go func() {
			w.mu.Lock()
			defer w.mu.Unlock()

			// The previous write deadline may have passed, so set a new one.
			_ = w.x.clientConn.SetWriteDeadline(time.Now().Add(closeTimeout))

			// A close frame consists of 0x88, the payload length, a two-byte status code and the reason.
			w.closeFrame = binary.BigEndian.AppendUint16([]byte{0x88, byte(2 + len(reason))}, code) //nolint:gosec // reasons are short
			w.closeFrame = append(w.closeFrame, reason...)
			_ = w.sendClose() // the client may have disconnected
		}()
	})
}

// frameReader tracks frame boundaries in one direction. The gateway uses it to avoid inserting its close frame in the
// middle of another frame and to tell which side closed first.
type frameReader struct {
	header  []byte // frame header bytes seen so far; at most 10
	payload uint64 // bytes remaining in the current frame

	hasClosed bool // true once a close frame has begun
}

// A frame's first byte holds the opcode. Its second byte holds the mask bit, which is set on client frames.
const (
	opcodeBits  = 0x0f
	opcodeClose = 8
	maskedBit   = 0x80
	maskSize    = 4 // size in bytes of the masking key that precedes the payload
)

func (f *frameReader) atBoundary() bool { return len(f.header) == 0 && f.payload == 0 }

// advance consumes b up to the end of the current frame, or all of b if the frame is longer. It returns the number of
// bytes consumed.
func (f *frameReader) advance(b []byte) (end int) {
	// Between frames, accumulate the next header byte by byte until the payload length is known.
	for f.payload == 0 && end < len(b) {
		f.header = append(f.header, b[end])
		end++
		if len(f.header) < 2 {
			continue
		}

		// The second byte holds the length, or says that it follows in 2 or 8 bytes.
		switch length := f.header[1] & 0x7f; {
		case length < 126:
			f.payload = uint64(length)
		case length == 126 && len(f.header) == 4:
			f.payload = uint64(binary.BigEndian.Uint16(f.header[2:]))
		case length == 127 && len(f.header) == 10:
			f.payload = binary.BigEndian.Uint64(f.header[2:])
		default:
			continue // the header is still incomplete
		}

		if f.header[0]&opcodeBits == opcodeClose {
			f.hasClosed = true
		}
		if f.header[1]&maskedBit != 0 {
			f.payload += maskSize
		}

		if f.header = f.header[:0]; f.payload == 0 {
			return end
		}
	}

	// Skip as much of the payload as b contains.
	n := min(f.payload, uint64(len(b)-end)) //nolint:gosec // end is at most len(b)
	f.payload -= n
	return end + int(n) //nolint:gosec // n is at most len(b)
}
