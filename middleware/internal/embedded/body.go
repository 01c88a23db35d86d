package embedded

import (
	"errors"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/transport/spool"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// Fiber reads a request's whole body before any handler runs, unless the host sets StreamRequestBody. The gateway then
// buffers bodies as the proxy does, because Fiber's Body and FormValue hide an interrupted upload from the handlers.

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

// isPrefetched reports whether fasthttp read a whole streamed body before it called the host's handlers.
func isPrefetched(host *fiber.Ctx) bool {
	length := host.Request().Header.ContentLength()
	return length >= 0 && length <= min(request.SmallBody, host.App().Server().MaxRequestBodySize)
}

// receiveBody applies the route's max_body to a body that has arrived. If the route buffers a streamed body, it first
// waits for it and replaces it with a copy in the spool.
func (g *guardedRequest) receiveBody(host *fiber.Ctx, route *policy.Route) (waited bool, err error) {
	request := host.Request()
	if !isArriving(request) || g.body != nil || !apicall.BuffersBody(g.route, &g.request.Request.Header) {
		return false, admission.PermitBody(bodySize(request), route)
	}

	waited = !isPrefetched(host) // a prefetched body arrived before admission, so the checks needn't be repeated
	began := time.Now()
	owner, bodies := apicall.BodyOwner(g.record), g.first.shared.spool
	buffer := bodies.NewBody(owner, nil)
	g.body = newCheckedBody(request, new(*route))
	if err = bodies.CheckLength(owner, bodySize(request)); err == nil {
		_, err = buffer.ReadFrom(g.body)
	}
	g.uploadTime = time.Since(began)

	if g.body.wasReadEarlier(err) {
		g.body = nil // watchBody takes over, so the request fails only if a handler reads the body again
		return false, nil
	}
	if err != nil {
		g.request.SetConnectionClose() // the rest of the body is unread
		if refusal := g.body.refusal(); refusal != nil {
			return waited, refusal
		}
		return waited, apicall.BufferError(err, g.uploadTime)
	}

	buffered := &bufferedBody{body: buffer}
	g.request.SetUserValue(buffered, buffered) // closes it along with the Record, even if the host never resets its request
	request.SetBodyStream(io.NopCloser(buffered), int(buffer.Len()))
	if waited {
		g.record.FencedAt = time.Time{} // force a new check, because the last one preceded the end of the body
	}
	return waited, nil
}

var errBodyDiscarded = errors.New("gateway: the rest of the request body was discarded, because its response has ended")

// bufferedBody is a body in the spool. A streamed response may still be reading it on another goroutine when the
// gateway closes it.
type bufferedBody struct {
	mu          sync.Mutex
	body        *spool.Body
	isDiscarded bool // true if it was closed before its end
}

func (b *bufferedBody) Read(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	if b.isDiscarded {
		return 0, errBodyDiscarded
	}
	return b.body.Read(p)
}

// Close implements io.Closer.
func (b *bufferedBody) Close() error {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.isDiscarded = b.isDiscarded || b.body.Len() > 0
	return b.body.Close()
}

// watchBody makes the handlers' reads of a streamed body fail if it ends early or exceeds the route's max_body, or if
// the client loses the route's lock.
func (g *guardedRequest) watchBody() {
	request := &g.host.Request
	if !isArriving(request) || g.body != nil {
		return
	}

	g.body = newCheckedBody(request, &g.route.Effective)
	if isChunkedStream(request) {
		price, identity := g.price, g.appendIdentity(nil)
		g.body.onEnd = func() { // the trailers have just arrived
			dropReservedTrailers(&request.Header, price)
			setHeaderLines(&request.Header, identity)
		}
	}
	if g.route.Lock.Value != "" && g.record.Has.Fence {
		g.body.checkLease = g.first.Locks.FollowFence(g.record)
	}
	request.SetBodyStream(g.body, request.Header.ContentLength())
}

// checkedBody reads a streamed request body. The host may read it on any goroutine, even after its handler has
// returned, so it shares nothing with the Record.
type checkedBody struct {
	from       io.Reader
	length     int64 // declared size in bytes; negative for a chunked body
	route      *policy.Route
	checkLease func(isLast bool) error // nil unless the route has a lock
	onEnd      func()                  // may be nil

	size    int64 // bytes read so far
	failure atomic.Pointer[bodyFailure]
}

// bodyFailure records why a body can't be read to its end.
type bodyFailure struct {
	forReader error
	forClient error
}

func newCheckedBody(request *fasthttp.Request, route *policy.Route) *checkedBody {
	return &checkedBody{from: request.BodyStream(), length: bodySize(request), route: route}
}

func (b *checkedBody) Read(p []byte) (int, error) {
	if failure := b.failure.Load(); failure != nil {
		return 0, failure.forReader
	}

	n, err := b.from.Read(p)
	b.size += int64(n)
	if errors.Is(err, io.EOF) && b.size < b.length { // fasthttp reports a truncated body as io.EOF
		err = io.ErrUnexpectedEOF
	}

	isLast := errors.Is(err, io.EOF)
	if isLast && b.onEnd != nil {
		b.onEnd()
		b.onEnd = nil
	}

	if refusal := b.check(isLast); refusal != nil {
		b.failure.Store(&bodyFailure{forReader: refusal, forClient: refusal})
		return 0, refusal
	}
	if err != nil && !isLast {
		b.failure.Store(&bodyFailure{forReader: err, forClient: readError(err)})
	}
	return n, err
}

// wasReadEarlier reports whether reading failed with err because the host's middleware had already consumed the body. An
// interrupted body of a known length is never empty, because fasthttp waits for its first bytes before it calls a handler.
func (b *checkedBody) wasReadEarlier(err error) bool {
	return errors.Is(err, io.ErrUnexpectedEOF) && b.length > 0 && b.size == 0
}

// check returns an error if the route doesn't allow what has been read so far.
func (b *checkedBody) check(isLast bool) error {
	if err := admission.PermitBody(b.size, b.route); err != nil || b.checkLease == nil {
		return err
	}
	return b.checkLease(isLast)
}

// readError returns the response for a client whose body couldn't be read, as the proxy does.
func readError(err error) error {
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return fiber.ErrRequestTimeout
	}
	return apicall.ErrIncompleteBody
}

// refusal returns the response for a body that was cut off or broken, if it was. It replaces the handlers' response,
// because Fiber's Body and BodyParser hide read errors from them. b may be nil.
func (b *checkedBody) refusal() error {
	if b == nil {
		return nil
	}
	if failure := b.failure.Load(); failure != nil {
		return failure.forClient
	}
	return nil
}
