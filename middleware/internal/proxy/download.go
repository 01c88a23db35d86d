package proxy

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"runtime/debug"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// download is a response body on its way to the client. fasthttp sends it after the handler has returned.
type download struct {
	io.Reader // the body, as it arrives from the upstream

	x    *exchange
	to   io.Writer // where the body is written
	pace pace
}

// stream arranges for the response's body to be sent to the client as it arrives, after the handler has returned.
func (x *exchange) stream() {
	r := &x.response
	x.openBody()
	d := &download{Reader: &x.body, x: x, pace: pace{limit: x.sendTimeout()}}

	if r.length < 0 && !x.isHTTP11 {
		// HTTP/1.0 has no chunked encoding, so signal the end of the body by closing the client connection.
		x.client.SetConnectionClose()
		x.hijack(func(client net.Conn) {
			// Hijacking clears the read deadline, but an upload that is still reading from the client needs one.
			_ = client.SetReadDeadline(time.Now().Add(x.proxy.bodyIdleTimeout)) // if this fails, so does the next write
			if _, err := d.WriteTo(client); err != nil {
				clientconn.Reset(x.clientConn) // a normal close would make the truncated body look complete
			}
		})
		return
	}

	length := int(r.length)
	if x.compresses {
		length = -1
	}

	x.startStreaming()
	x.client.Response.ImmediateHeaderFlush = true
	x.client.Response.SetBodyStream(d, length)
}

var _ fasthttp.BodyWriterTo = (*download)(nil)

// SupportsBodyWriteTo tells fasthttp to send the body by calling WriteTo.
func (*download) SupportsBodyWriteTo() bool { return true }

// WriteTo sends each part of the body as it arrives.
//
// A chunked body is written to w, which fasthttp flushes after every chunk. A fixed-length body is written directly to
// the client connection, because w would hold back up to 4 KiB of it. Bypassing w is safe because fasthttp has already
// flushed the headers.
func (d *download) WriteTo(w io.Writer) (total int64, err error) {
	defer func() {
		// Turn a panic into an error. fasthttp would also recover from the panic, but it wouldn't stop a running upload
		// soon enough.
		if value := recover(); value != nil {
			err = fmt.Errorf("panic: %v\n%s", value, debug.Stack())
			cmp.Or(d.x.proxy.Logger, slog.Default()).Error("failed to send a response", "error", err)
			d.x.ending.Interrupted = true
		}
	}()

	switch {
	case d.x.compresses:
		d.to = newGzipWriter(w)
	case d.x.response.length >= 0:
		d.to = d.x.clientConn
	default:
		d.to = w
	}

	for err == nil {
		var n int
		n, err = d.copyPart()
		total += int64(n)
	}
	if err == io.EOF { //nolint:errorlint // as in io.Copy: a failed write may wrap that error
		err = d.complete(total)
	}
	d.x.lifetime.SetEndedBy(eventcode.ByAPI, "") // no-op if the client or the gateway ended it first

	if err == nil || d.x.endsNormally() {
		err = d.beginWrite() // set a deadline for the final chunk, which fasthttp has yet to write
	}
	if compressed, ok := d.to.(*gzipWriter); ok && err == nil {
		err = compressed.Close()
	}
	if isWriteFailure(err) {
		d.x.clientSeemsGone.Store(true)
	}
	d.x.ending.Interrupted = err != nil && !d.clientHungUp(err)

	return total, err
}

// copyPart waits for the next part of the body and sends it. It returns io.EOF with or after the last part.
func (d *download) copyPart() (int, error) {
	d.x.awaitPart()

	buffer := transferBuffers.Get().(*transferBuffer) //nolint:errcheck,forcetypeassert // the pool has nothing else
	defer transferBuffers.Put(buffer)

	n, err := d.Read(buffer[:])
	if n > 0 {
		if sent, failure := d.Write(buffer[:n]); failure != nil {
			return sent, failure
		}
	}
	return n, err
}

// clientHungUp reports whether the client disconnected during a response of unknown length. That's the normal way
// for an event stream to end.
func (d *download) clientHungUp(err error) bool {
	left := errors.Is(d.x.lifetime.Err(), errClientLeft) || d.x.isAbandoned() || isWriteFailure(err)
	return left && d.x.response.length < 0
}

// isWriteFailure reports whether err comes from writing to a client that has disconnected.
func isWriteFailure(err error) bool {
	failed, ok := errors.AsType[*net.OpError](err)
	return ok && failed.Op == "write" && !failed.Timeout()
}

// Write sends part of the body. It fails if the client has disconnected or is too slow.
func (d *download) Write(part []byte) (int, error) {
	n, err := d.send(part)
	d.x.writingSince.Store(0)
	d.x.toClient.add(d.x, n)
	if d.x.bill.costFollows() {
		d.x.bill.stalled += time.Since(d.pace.started)
	}
	if err != nil {
		d.x.noteFailedWrite(eventcode.ByClient, err)
	}

	// A timeout resets an HTTP/2 stream, so the supervisor may already have recorded it as a plain disconnect.
	if errors.Is(err, os.ErrDeadlineExceeded) && !d.x.isAbandoned() {
		d.x.sendTimedOut.Store(true)
	}
	return n, err
}

func (d *download) send(part []byte) (n int, err error) {
	// Order matters: send sets the deadline and then checks isAbandoned, while handleDisconnect marks the exchange
	// abandoned and then expires the deadline. This ensures that no write blocks after a disconnect.
	if err = d.beginWrite(); err != nil {
		return 0, err
	}
	if d.x.isAbandoned() {
		return 0, errClientLeft
	}

	if n, err = d.to.Write(part); err != nil {
		// Count the whole part as sent. fasthttp reports 0 bytes for a failed chunk, but the client may have read
		// everything except the final CRLF.
		return len(part), err
	}
	return n, d.pace.add(n)
}

// beginWrite sets the deadline for the next write and records its start time for interruptIfStalled.
func (d *download) beginWrite() error {
	err := d.pace.extend(d.x.clientConn.SetWriteDeadline)
	d.x.writingSince.Store(int64(d.pace.started.Sub(processStart)))
	return err
}

// complete is called after the last part of the body. It reads the trailers and returns an error if the body was truncated.
func (d *download) complete(total int64) (err error) {
	switch r := &d.x.response; {
	case r.chunked:
		err = d.x.readTrailers()
	case r.length >= 0 && total != r.length:
		err = io.ErrUnexpectedEOF
	case r.length < 0 && d.x.upload != nil:
		// The EOF may be hiding a connection reset, in which case the body may be truncated. The OS reports a reset
		// only once, and the upload goroutine may have been the one to receive it. Stop the upload and check.
		d.x.conn.Abort()
		if d.x.upload.stop(); d.x.upload.reset {
			err = io.ErrUnexpectedEOF
		}
	}

	d.x.received = err == nil
	return err
}

// Close ends the exchange. fasthttp calls it after the last part, or after an error.
func (d *download) Close() error {
	d.x.end()
	request.DropLargeBuffers(d.x.client)
	return nil
}
