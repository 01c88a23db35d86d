package embedded

import (
	"errors"
	"io"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/apicall"
)

// Fiber reads a request's whole body before any handler runs, unless the host sets StreamRequestBody. A host that does
// so wants a stream, so its bodies are buffered only on routes that set buffer_body.

// bodySize returns the size of a request's body, or a negative number if that isn't known yet.
func bodySize(request *fasthttp.Request) int64 {
	length := request.Header.ContentLength()
	if length == -1 && !request.IsBodyStream() {
		length = len(request.Body())
	}
	return int64(length)
}

func isArriving(request *fasthttp.Request) bool {
	return request.IsBodyStream() && request.Header.ContentLength() != 0
}

// receiveBody applies the route's max_body to a body that has arrived. If the route sets buffer_body, it first waits
// for a streamed body and replaces it with a copy in the spool.
func (g *guardedRequest) receiveBody(route *policy.Route) (waited bool, err error) {
	request := &g.host.Request
	if !isArriving(request) || !route.BufferBody.Value || g.body != nil {
		return false, admission.PermitBody(bodySize(request), route)
	}

	began := time.Now()
	owner, spool := apicall.BodyOwner(g.record), g.first.shared.spool
	buffer := spool.NewBody(owner, nil)
	g.body = &checkedBody{from: request.BodyStream(), route: *route}
	if err = spool.CheckLength(owner, bodySize(request)); err == nil {
		_, err = buffer.ReadFrom(g.body)
	}
	if err != nil {
		g.request.SetConnectionClose() // the rest of the body is unread
		if g.body.isBroken {
			return true, apicall.ErrIncompleteBody
		}
		return true, apicall.BufferProblem(err, time.Since(began))
	}

	g.request.SetUserValue(buffer, buffer) // closes it along with the Record, even if the host never resets its request
	request.SetBodyStream(io.NopCloser(buffer), int(buffer.Len()))
	g.record.FencedAt = time.Time{} // force a new check, because the last one preceded the end of the body
	return true, nil
}

// watchBody makes the handlers' reads of a streamed body fail if it exceeds the route's max_body, or if the client
// loses the route's lock.
func (g *guardedRequest) watchBody() {
	request := &g.host.Request
	length := request.Header.ContentLength()
	needsLock := g.route.Lock.Value != "" && g.record.Has.Fence
	if !isArriving(request) || g.body != nil || (length > 0 && !needsLock) {
		return
	}

	price, identity := g.price, g.appendIdentity(nil)
	g.body = &checkedBody{from: request.BodyStream(), route: g.route.Effective}
	g.body.onEnd = func() { // the trailers have just arrived
		dropReservedTrailers(&request.Header, price)
		setHeaderLines(&request.Header, identity)
	}
	if needsLock {
		g.body.checkLease = g.first.Locks.FollowFence(g.record)
	}
	request.SetBodyStream(g.body, length)
}

// checkedBody reads a streamed request body. The host may read it on any goroutine, even after its handler has
// returned, so it shares nothing with the Record.
type checkedBody struct {
	from       io.Reader
	route      policy.Route
	checkLease func(isLast bool) error // nil unless the route has a lock
	onEnd      func()                  // may be nil

	size     int64
	isBroken bool // true if the client's stream failed
	refused  atomic.Pointer[error]
}

func (b *checkedBody) Read(p []byte) (int, error) {
	if refusal := b.refusal(); refusal != nil {
		return 0, refusal
	}

	n, err := b.from.Read(p)
	b.size += int64(n)
	isLast := errors.Is(err, io.EOF)
	b.isBroken = err != nil && !isLast
	if isLast && b.onEnd != nil {
		b.onEnd()
		b.onEnd = nil
	}

	refusal := admission.PermitBody(b.size, &b.route)
	if refusal == nil && b.checkLease != nil {
		refusal = b.checkLease(isLast)
	}
	if refusal != nil {
		b.refused.Store(&refusal)
		return 0, refusal
	}
	return n, err
}

// refusal returns the error with which the gateway cut off the body, if any. b may be nil.
func (b *checkedBody) refusal() error {
	if b == nil || b.refused.Load() == nil {
		return nil
	}
	return *b.refused.Load()
}
