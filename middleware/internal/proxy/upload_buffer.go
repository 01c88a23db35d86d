package proxy

import (
	"errors"
	"io"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/internal/transport/socket"
	"github.com/project-locks/gateway/internal/transport/spool"
	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// The gateway reads a large or chunked body into its spool before it acquires any slots. It then replaces the request's
// body with that copy, and forwards the request like any other with a Content-Length. Many servers would otherwise
// treat a chunked body as empty, or an interrupted one as complete.

// checkBufferSpace refuses a request whose Content-Length can't be buffered, before its body is read or requested.
func (p *Proxy) checkBufferSpace(c *fasthttp.RequestCtx, r *request.Record, route *route) error {
	header := &c.Request.Header
	if header.ContentLength() <= request.SmallBody || !apicall.BuffersBody(route.Route, header) {
		return nil
	}
	return apicall.BufferError(p.spool.CheckLength(route.bodyOwner(r), int64(header.ContentLength())), 0)
}

// bodyOwner returns the spool owner for the body of a request to the route.
func (r *route) bodyOwner(record *request.Record) spool.Owner {
	owner := apicall.BodyOwner(record)
	if upstream := r.share(); len(upstream.AllGroups) > 1 {
		owner.Upstream = upstream.Group
	}
	return owner
}

// bufferBody waits for the whole request body, then checks that the request may still be forwarded. It does nothing if
// the body is to be streamed.
func (x *exchange) bufferBody() (err error) {
	// A small body arrives before admission, unless the client waits for 100 Continue.
	followsAdmission := x.kind == kindUpload || x.record.Continued
	if !followsAdmission || !apicall.BuffersBody(x.route.Route, &x.client.Request.Header) {
		return nil
	}

	if x.kind == kindUpload {
		if err := x.receiveBody(); err != nil {
			return err
		}
	}

	if x.route, err = x.proxy.recheckAfterWait(x.client, x.record, x.route); err != nil {
		return err
	}
	x.record.FencedAt = time.Time{} // force a new check, because the last one preceded the end of the body
	return x.proxy.admission.CheckFence(x.client, x.record)
}

// receiveBody replaces the request's body with a copy in the spool.
func (x *exchange) receiveBody() error {
	// Slow clients must not fill the listener, so they have the same limits as requests that are waiting for a slot.
	// A lock holder is exempt, because other clients' slow uploads could otherwise block its writes.
	if !x.record.Has.Fence {
		if err := x.rejectionError(x.entry.Queue(x.route.share(), clientconn.PressureOn(x.clientConn))); err != nil {
			return err
		}
	}

	// Save a chunked request's headers, because fasthttp adds the trailers to them, and later checks must not see those.
	request := &x.client.Request
	var admitted *fasthttp.RequestHeader
	if request.Header.ContentLength() < 0 {
		admitted = new(fasthttp.RequestHeader)
		request.Header.CopyTo(admitted)
	}

	began := x.elapsed()
	x.buffer = x.proxy.spool.NewBody(x.route.bodyOwner(x.record), &fileDescriptor{x: x})
	x.upload = x.newUpload()
	if err := x.upload.fill(x.buffer); err != nil {
		return apicall.BufferError(err, x.elapsed()-began)
	}
	x.upload = nil
	x.times.body += x.elapsed() - began

	if admitted != nil {
		admitted.CopyTo(&request.Header)
	}
	request.SetBodyStream(io.NopCloser(x.buffer), int(x.buffer.Len())) // releaseUpstream closes it, once the upload has stopped
	if !hasStreamedBody(x.client) {
		x.kind = kindRequest
	}
	return nil
}

// fileDescriptor counts a body's temporary file like a connection to the request's upstream. Files therefore never take
// the descriptors that are reserved for lock requests or for other upstreams.
type fileDescriptor struct {
	x     *exchange
	entry shares.Entry
}

var _ spool.Descriptor = (*fileDescriptor)(nil)

func (f *fileDescriptor) Take() bool {
	p := f.x.proxy

	var verdict shares.Verdict
	if f.entry, verdict = p.tally.OpenFile(f.x.route.share()); verdict.Action == shares.Reject {
		return false
	}
	if !p.descriptors.Take() {
		f.entry.Leave()
		return false
	}
	return true
}

func (f *fileDescriptor) Release() {
	f.x.proxy.descriptors.Release()
	f.entry.Leave()
}

// fill reads the whole body into buffer. Unlike copy, it runs on the handler's goroutine.
func (u *upload) fill(buffer *spool.Body) error {
	defer close(u.stopped)
	if err := u.x.lifetime.OnCancel(u.interrupt); err != nil {
		return err
	}

	_, err := buffer.ReadFrom(u)
	return err
}

// sendBuffer sends a buffered body to the upstream. If the temporary file can't be read, it cancels the exchange,
// because the upstream would keep waiting for the rest.
func (u *upload) sendBuffer() error {
	_, err := u.x.buffer.WriteTo(bufferSender{u})
	if errors.Is(err, spool.ErrUnusable) {
		u.x.cancel(upstreamUnavailable("The gateway failed to read the buffered request body, so the upstream received only part of it.", err))
	}
	return err
}

// bufferSender writes the parts of a buffered body to the upstream.
type bufferSender struct{ *upload }

func (s bufferSender) Write(part []byte) (int, error) {
	s.x.expectResponse() // the upstream must accept this part or respond in time
	s.left -= int64(len(part))
	s.ending.Store(s.left == 0)
	return s.x.conn.Write(part)
}

// isSendingBuffer reports whether a buffered body is on its way to an upstream that hasn't responded yet. The
// supervisor ignores a client disconnect during that time, so that the upstream isn't left with part of the body.
func (x *exchange) isSendingBuffer() bool {
	if !x.usesSlots.Load() { // the handler may still change the fields below
		return false
	}

	isBufferedUpload := x.buffer != nil && x.kind == kindUpload
	if !isBufferedUpload || x.streaming.Load() {
		return false
	}
	return !x.sent.Load() || socket.HasUnsent(x.conn.Conn) // x.conn doesn't change once an upload has been sent
}

// hasOutlivedClient reports whether the client disconnected while a buffered body was being sent. The upstream often
// responds as soon as it has read the body, before the supervisor gets to act on the disconnect.
func (x *exchange) hasOutlivedClient() bool {
	isBufferedUpload := x.buffer != nil && x.kind == kindUpload
	return isBufferedUpload && x.sendStarted && (x.clientSeemsGone.Load() || socket.Broken(x.clientConn))
}
