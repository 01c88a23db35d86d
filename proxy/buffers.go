package proxy

import (
	"bufio"
	"io"
	"sync"
	"time"
)

// A body passes through two large buffers: the reader's, and a transferBuffer. A gateway may have thousands of streams,
// and most of them are quiet most of the time. So a chunked body waits with a small buffer, and takes the large ones from
// their pools only to pass a part on.

const (
	readerSize     = 16 << 10 // bytes; a response that fits is read in one piece
	idleReaderSize = 1 << 10  // bytes; a usual event fits

	// bulkIdleTimeout is how long a body keeps the reader's buffer after a large part. With the small buffer, each part of a
	// download would take another system call.
	bulkIdleTimeout = time.Second
)

// buffers holds the memory for reading a response. Most exchanges take it only when the response arrives,
// so few are in use at a time, and they stay in the processor's cache.
type buffers struct {
	reader  *bufio.Reader // only owns the buffer; the exchange reads with a copy
	headers [12]header    // initial space for the parsed headers, which point into the reader's buffer
}

var buffersPool = sync.Pool{New: func() any { return &buffers{reader: bufio.NewReaderSize(nil, readerSize)} }}

// readFrom gives the exchange an empty reader. The reader keeps its address when its buffer changes, because the decoder
// of a chunked body points to it.
func (x *exchange) readFrom(source io.Reader) {
	if x.buffers == nil {
		x.buffers = buffersPool.Get().(*buffers) //nolint:errcheck,forcetypeassert // the pool has nothing else
	}
	x.reader = *x.buffers.reader
	x.reader.Reset(source)
}

// releaseBuffers discards what the reader has. It also clears the parts of the response that point into the reader's
// buffer, because another client's response will be there next.
func (x *exchange) releaseBuffers() {
	if x.buffers != nil && x.reader.Size() == readerSize { // otherwise the headers would keep an enlarged buffer alive
		buffersPool.Put(x.buffers)
	}
	x.buffers = nil
	x.reader = bufio.Reader{}

	x.response.reason = nil
	x.response.headers = nil
	x.response.upgrade = nil
}

// shrink frees the memory that a quiet stream doesn't need.
func (x *exchange) shrink() {
	x.releaseBuffers()
	x.request = nil
}

// awaitPart waits until the next part of a chunked body begins to arrive, with as little memory as it can. It ignores
// errors: the next read fails too, and a chunked body that ends without its last chunk never looks complete.
func (x *exchange) awaitPart() {
	b := &x.body
	isInLargeChunk := b.lastPart == len(transferBuffer{}) // its rest is read straight into the next transferBuffer
	if !x.response.chunked || x.reader.Buffered() > 0 || isInLargeChunk {
		return
	}
	if b.lastPart >= idleReaderSize && x.receivesWithin(bulkIdleTimeout) {
		return
	}

	if b.idleReader == nil {
		b.idleReader = bufio.NewReaderSize(x.conn, idleReaderSize)
	}
	x.shrink()
	_, _ = b.idleReader.Peek(1)

	// The reader's first read takes all that the small buffer has. Later reads bypass that buffer, because they are larger.
	x.readFrom(b.idleReader)
}

// receivesWithin waits until the reader has a byte, and reports whether that took less than limit.
func (x *exchange) receivesWithin(limit time.Duration) bool {
	_ = x.conn.SetReadDeadline(time.Now().Add(limit)) // if this fails, so does the next read
	_, err := x.reader.Peek(1)
	_ = x.conn.SetReadDeadline(time.Time{})
	return err == nil
}
