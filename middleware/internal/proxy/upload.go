package proxy

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/internal/transport/socket"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// hasStreamedBody reports whether the request body is chunked or large, and so is sent to the upstream in parts.
// A small body is sent together with the head.
func hasStreamedBody(c *fasthttp.RequestCtx) bool {
	length := c.Request.Header.ContentLength()
	return c.RequestBodyStream() != nil && (length < 0 || length > request.SmallBody)
}

// upload copies a request body to the upstream in its own goroutine. The handler waits for the response concurrently,
// so the upstream can respond before it has read the whole body.
type upload struct {
	x        *exchange
	left     int64 // bytes remaining; negative for a chunked body
	size     int64 // bytes read so far
	pace     pace
	stopping atomic.Bool   // set by the interrupt method to prevent further reads
	ending   atomic.Bool   // true once the last part is being sent
	reset    bool          // true if the upstream reset the connection
	stopped  chan struct{} // closed when the goroutine exits

	recheckFence func(isLast bool) error // nil unless the route requires a lock and the body isn't buffered
}

// newUpload prepares to read the request body.
func (x *exchange) newUpload() *upload {
	clientconn.RunUpload(x.clientConn)
	return &upload{
		x: x, left: int64(x.client.Request.Header.ContentLength()),
		pace: pace{limit: x.proxy.bodyIdleTimeout}, stopped: make(chan struct{}),
	}
}

// startUpload starts the goroutine that copies the request body to the upstream. If the client stops sending or is too
// slow, that goroutine cancels the exchange.
func (x *exchange) startUpload() {
	u := x.newUpload()
	requiresLock := x.route.Lock.Value != "" || x.hasNewLock
	if requiresLock && x.record.Has.Fence && x.buffer == nil {
		u.recheckFence = x.proxy.admission.FollowFence(x.record)
	}
	x.upload = u

	send := u.copy
	if x.buffer != nil {
		send = u.sendBuffer
	}

	go func() {
		defer close(u.stopped)
		switch err := send(); {
		case err == nil:
			socket.UndoResetOnClose(x.conn.Conn) // a reset would discard the data that is still in transit
			x.sent.Store(true)
		case socket.IsError(err, syscall.ECONNRESET):
			u.reset = true
		case u.stopping.Load(): // u.stop caused the error
		case errors.Is(err, errIncompleteBody), errors.Is(err, os.ErrDeadlineExceeded):
			x.handleFailedUpload(err)
		}
		// Other errors need no action: either the gateway aborted the upload, or the upstream stopped
		// reading and its response will say why.
	}()
}

// stop interrupts the upload and waits until it is no longer reading the request body, which fasthttp is about to reuse.
func (u *upload) stop() {
	u.interrupt()
	<-u.stopped
}

// interrupt makes the current read and all later ones fail.
func (u *upload) interrupt() {
	u.stopping.Store(true)
	// A deadline in the past interrupts a read. Setting it fails only on a closed connection, where no read can block.
	_ = u.x.client.SetReadDeadline(time.Unix(1, 0))
}

// isComplete reports whether the whole body was sent. The response can arrive just before the last write returns, so
// it waits a moment for that write.
func (u *upload) isComplete() bool {
	if u.ending.Load() {
		select {
		case <-u.stopped:
		case <-time.After(u.x.proxy.lastPartTimeout): // the upstream may never read the last part
		}
	}
	return u.x.sent.Load()
}

// Each chunk is sent in a single write, including its size prefix and trailing CRLF.
const (
	maxPart     = 32 << 10
	chunkPrefix = len("8000\r\n")
	lastChunk   = "0\r\n\r\n"
)

// transferBuffer is large enough for one part of a body in chunked encoding, followed by the last chunk.
type transferBuffer [chunkPrefix + maxPart + len("\r\n") + len(lastChunk)]byte

var transferBuffers = sync.Pool{New: func() any { return new(transferBuffer) }}

// copy streams the body to the upstream, part by part. A body of unknown length is sent in chunks.
func (u *upload) copy() error {
	buffer := transferBuffers.Get().(*transferBuffer) //nolint:errcheck,forcetypeassert // the pool has nothing else
	defer transferBuffers.Put(buffer)
	for {
		// Leave room before the data, where the frame function will write the chunk size.
		n, err := u.Read(buffer[chunkPrefix : chunkPrefix+maxPart])
		last := errors.Is(err, io.EOF)
		if err != nil && !last {
			return err
		}

		if err := u.checkLease(last); err != nil {
			return err
		}

		part := buffer[chunkPrefix : chunkPrefix+n]
		if u.left < 0 {
			part = frame(buffer, n, last)
		}

		u.ending.Store(last)
		if _, err := u.x.conn.Write(part); err != nil {
			return err
		}
		if last {
			return nil
		}
	}
}

// checkSize adds n to the byte count and aborts the upload if the total exceeds the route's max_body.
//
// The request still counts toward rate limits and usage because it was admitted. If the API has already
// responded, the request is charged as usual. A client that keeps sending for 10 seconds after the 413 has its
// connection reset.
func (u *upload) checkSize(n int) error {
	u.size += int64(n)
	err := admission.PermitBody(u.size, &u.x.route.Effective)
	if err != nil {
		u.x.handleFailedUpload(err)
	}
	return err
}

// checkLease aborts the upload, as checkSize does, unless the client still holds the route's lock. As with a revocation,
// it doesn't wait for the response's cost, because the API would keep waiting for the rest of the body.
func (u *upload) checkLease(isLast bool) error {
	if u.recheckFence == nil {
		return nil
	}

	u.x.deadline.Store(0) // a slow store must not look like an upstream timeout
	defer u.x.expectResponse()

	err := u.recheckFence(isLast)
	if err != nil {
		u.x.lifetime.SetEndedBy(eventcode.ByPolicy, errLeaseUnconfirmed.Error()) // in case the response has begun
		u.x.cancel(fmt.Errorf("%w: %w", errLeaseUnconfirmed, err))
	}
	return err
}

// frame turns the n bytes at buffer[chunkPrefix:] into a chunk, in place. If last is true, it appends the last chunk.
func frame(buffer *transferBuffer, n int, last bool) []byte {
	start, end := chunkPrefix, chunkPrefix+n
	if n > 0 {
		size := fmt.Sprintf("%x\r\n", n)
		start -= len(size)
		copy(buffer[start:], size)
		end += copy(buffer[end:], "\r\n")
	}
	if last {
		end += copy(buffer[end:], lastChunk)
	}
	return buffer[start:end]
}

// Read reads the next part of the body from the client, within the route's max_body. It returns io.EOF together with
// the last part.
func (u *upload) Read(p []byte) (int, error) {
	n, err := u.receive(p)
	if err != nil && !errors.Is(err, io.EOF) {
		return n, err
	}
	return n, cmp.Or(u.checkSize(n), err)
}

// receive is Read without the size check.
func (u *upload) receive(p []byte) (int, error) {
	u.x.deadline.Store(0) // pause the response timeout while waiting for the client

	// Order matters. This method sets the deadline and then checks u.stopping, while u.interrupt sets u.stopping and
	// then expires the deadline. This ensures that no read blocks after u.interrupt is called.
	if err := u.pace.extend(u.x.client.SetReadDeadline); err != nil || u.stopping.Load() {
		return 0, errIncompleteBody
	}

	n, err := u.x.client.RequestBodyStream().Read(p)
	u.x.expectResponse() // the upstream must now accept this part or respond in time

	if slow := u.pace.add(n); slow != nil {
		return n, slow
	}

	if u.left > 0 {
		u.left -= int64(n)
	}
	switch {
	case u.left == 0, u.left < 0 && errors.Is(err, io.EOF):
		return n, io.EOF
	case err == nil, errors.Is(err, os.ErrDeadlineExceeded):
		return n, err
	}
	return n, errIncompleteBody // fasthttp reports a truncated body as io.EOF
}

// pace detects slow clients. A client must average at least minRate bytes per second over the time that the gateway
// spends waiting for it.
type pace struct {
	limit   time.Duration // averaging window, measured in time spent waiting; also the timeout for a single wait
	started time.Time     // when the current wait began
	waited  time.Duration // time spent waiting in the current window
	bytes   int           // bytes transferred in the current window
}

const minRate = 128 // bytes per second

// extend starts timing a client read or write and sets its deadline.
func (p *pace) extend(setDeadline func(time.Time) error) error {
	p.started = time.Now()
	return setDeadline(p.started.Add(p.limit))
}

// add records that the current read or write transferred n bytes. It returns an error if the client is too slow.
func (p *pace) add(n int) error {
	p.waited += time.Since(p.started)
	p.bytes += n
	if p.waited < p.limit {
		return nil
	}

	slow := p.bytes < int(minRate*p.limit.Seconds())
	p.waited = 0
	p.bytes = 0
	if slow {
		return os.ErrDeadlineExceeded
	}
	return nil
}
