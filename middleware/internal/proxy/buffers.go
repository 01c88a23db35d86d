package proxy

import (
	"bufio"
	"io"
	"sync"
	"time"
)

// A response body passes through two large buffers: the read buffer and a transferBuffer. A gateway may have thousands
// of mostly idle streams, so a chunked body holds only a small buffer while it waits. It borrows the large ones from
// their pools when it has data to forward.

const (
	readerSize     = 16 << 10 // bytes; a response that fits is read in one piece
	idleReaderSize = 1 << 10  // bytes; enough for a typical event

	// bulkIdleTimeout is how long a body keeps the read buffer after a large read. Switching to the small buffer would
	// cost a download an extra system call per read.
	bulkIdleTimeout = time.Second
)

// buffers holds the memory for reading a response. Most exchanges don't take one from the pool until the response
// arrives. As a result, only a few are in use at a time, and those stay in the CPU cache.
type buffers struct {
	reader  *bufio.Reader // owns the read buffer; exchange.reader is a copy of this bufio.Reader
	headers [12]header    // initial space for the parsed headers, which point into the reader's buffer
}

var buffersPool = sync.Pool{New: func() any { return &buffers{reader: bufio.NewReaderSize(nil, readerSize)} }}

// readFrom resets x.reader to read from source. The reader is overwritten in place because the chunked decoder holds a
// pointer to it.
func (x *exchange) readFrom(source io.Reader) {
	if x.buffers == nil {
		x.buffers = buffersPool.Get().(*buffers) //nolint:errcheck,forcetypeassert // the pool has nothing else
	}
	x.reader = *x.buffers.reader
	x.reader.Reset(source)
}

// releaseBuffers releases the read buffer, discarding any unread data. It also clears the response fields that point
// into the buffer, which will be reused for another client's response.
func (x *exchange) releaseBuffers() {
	if x.buffers != nil && x.reader.Size() == readerSize { // skip if the reader grew: the headers would keep its larger buffer alive
		buffersPool.Put(x.buffers)
	}
	x.buffers = nil
	x.reader = bufio.Reader{}

	x.response.reason = nil
	x.response.headers = nil
	x.response.upgrade = nil
}

// shrink frees the memory that an idle stream doesn't need.
func (x *exchange) shrink() {
	x.releaseBuffers()
	x.request = nil
}

// awaitPart blocks until more of a chunked body arrives, holding as little memory as possible. Ignoring errors is safe:
// the next read fails too, and a body that lacks its final chunk is never mistaken for a complete one.
func (x *exchange) awaitPart() {
	b := &x.body
	// If the last read filled a whole transferBuffer, more of the chunk is probably coming. Skip the wait so that the
	// rest is read directly into the next transferBuffer.
	isInLargeChunk := b.lastPart == len(transferBuffer{})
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

	// The first read drains the small buffer. Later reads are larger than that buffer, so bufio bypasses it.
	x.readFrom(b.idleReader)
}

// receivesWithin waits up to limit for data from the upstream and reports whether any arrived.
func (x *exchange) receivesWithin(limit time.Duration) bool {
	_ = x.conn.SetReadDeadline(time.Now().Add(limit)) // if this fails, so does the next read
	_, err := x.reader.Peek(1)
	_ = x.conn.SetReadDeadline(time.Time{})
	return err == nil
}
