package proxy

import (
	"bufio"
	"errors"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"
	"go.opentelemetry.io/otel/propagation"

	"github.com/project-locks/gateway/internal/edge/clientconn"
	"github.com/project-locks/gateway/internal/edge/upstream"
	"github.com/project-locks/gateway/middleware"
)

// exchange is one forwarded request and its response. It ends with the handler or, if the server streams the
// body after that, when the response has been sent. After Close, its memory may serve another exchange.
type exchange struct {
	proxy            *Proxy
	client           *fasthttp.RequestCtx
	clientConn       net.Conn
	record           *middleware.Record
	hops             []netip.Addr // the client first; see clientconn.Hops
	fromTrustedProxy bool
	isHTTP11         bool // the client understands interim responses
	route            *route
	kind             kind
	trace            propagation.MapCarrier // headers for the upstream; nil without tracing
	slots            *slots                 // nil until the exchange has one of them

	conn     *upstream.Conn
	request  []byte // as sent to the upstream: the head and, if it's small, the body
	headSize int    // of the request, in bytes; 0: it isn't built yet
	logsIn   bool   // the request authenticates its connection
	*buffers        // nil until a response is expected
	response response
	upload   *upload     // nil if the request has no body, or was sent with it
	begun    bool        // some of the request was sent, in any attempt
	sent     atomic.Bool // the request was sent to its end
	received bool        // the response was read to its end

	mu    sync.Mutex
	cause error  // why it was cancelled
	abort func() // interrupts whatever the exchange waits for

	// What the supervisor needs to know; see supervisor.go.
	index      int          // in the list of all exchanges
	supervised bool         // the supervisor may still look at it
	started    time.Time    // as in the record, which may belong to another request when the supervisor looks
	deadline   atomic.Int64 // for the response, in nanoseconds since start; 0: none
	halfClosed atomic.Bool  // the client stopped sending before the response began
	streaming  atomic.Bool  // the response goes on after the handler; set after halfClosed
	open       atomic.Pointer[stream]
	writing    sync.Mutex // held while writing to the client
	nextPoll   time.Time
}

func (p *Proxy) newExchange(client *fasthttp.RequestCtx, r *middleware.Record, route *route) *exchange {
	x := unusedExchanges.Get().(*exchange) //nolint:errcheck,forcetypeassert // the pool has nothing else
	x.proxy, x.client, x.clientConn, x.record, x.started = p, client, client.Conn(), r, r.Time
	x.route, x.kind, x.isHTTP11 = route, kindOf(client, r), client.Request.Header.IsHTTP11()
	x.hops = clientconn.Hops(x.hops, client, p.settings.TrustedProxies)
	x.fromTrustedProxy = p.settings.TrustedProxies.Contains(x.hops[len(x.hops)-1])
	x.expectResponse()
	p.exchanges.add(x)
	return x
}

// run sends the request, and passes the response to the server.
func (x *exchange) run() error {
	defer func() {
		if !x.streaming.Load() {
			x.end() // before the response is sent: a client that doesn't read it must not keep others waiting
		}
	}()
	err := x.acquireSlot()
	if err == nil {
		err = x.send()
	}
	x.writing.Lock() // for good: the server is about to respond
	if x.kind == kindUpload && (x.upload == nil || !x.upload.isComplete()) {
		x.client.SetConnectionClose() // the rest of the body would look like the next request
	}
	if err != nil {
		err = x.problem(err)
		x.judgeInstance(err)
		return err
	}
	x.judgeInstance(nil)
	return x.respond()
}

// judgeInstance tells the pool how the instance has done. If the client or a fence ended the exchange, it can't tell.
func (x *exchange) judgeInstance(err error) {
	if x.conn == nil {
		return
	}
	status := x.response.status
	if err != nil {
		problem, ok := errors.AsType[*middleware.Problem](err)
		isUpstreamsFault := ok && (problem.Code == middleware.CodeUpstream || problem.Code == middleware.CodeUpstreamTimeout)
		if !isUpstreamsFault {
			return
		}
		status = problem.Status
	}
	x.conn.Outcome = upstream.Succeeded
	if status >= fiber.StatusInternalServerError {
		x.conn.Outcome = upstream.Failed
	}
}

// acquireSlot waits until the exchange may use the upstream.
func (x *exchange) acquireSlot() error {
	slots := x.route.service.slots[x.kind]
	if !slots.acquire(x.hops[0], x.onCancel) {
		x.proxy.withoutSlot[x.kind].Add(1)
		return errNoSlot
	}
	x.slots = slots
	return nil
}

// hijack takes over the client's connection when the handler has returned: it sends the head of the
// response, and lets serve do the rest.
func (x *exchange) hijack(serve func(client net.Conn)) {
	head := slices.Clone(x.client.Response.Header.Header())
	x.startStreaming()
	x.client.HijackSetNoResponse(true) // or the server may decide not to hand over the connection
	x.client.Hijack(func(client net.Conn) {
		defer x.end()
		_ = client.SetWriteDeadline(time.Now().Add(x.proxy.bodyIdleTimeout)) // if it fails, writing does too
		if _, err := client.Write(head); err == nil {
			serve(client)
		}
	})
}

// cancel ends the exchange early. Whatever it waits for then fails.
func (x *exchange) cancel(cause error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.cause == nil {
		x.cause = cause
		if x.abort != nil {
			x.abort()
		}
	}
}

// onCancel sets the function with which cancel interrupts the exchange. If the exchange was cancelled
// already, it returns the cause.
func (x *exchange) onCancel(abort func()) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.abort = abort
	return x.cause
}

// cancelled returns why the exchange was cancelled, or nil.
func (x *exchange) cancelled() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.cause
}

// end frees everything that others may be waiting for. When it returns, the request is no longer read.
func (x *exchange) end() {
	cancelled := x.onCancel(nil) != nil // a later cancel must not hit the connection's next user
	x.proxy.exchanges.remove(x)
	if x.conn != nil {
		x.route.service.pool.Release(x.conn, !cancelled && x.isReusable())
	}
	if x.upload != nil {
		x.upload.stop()
	}
	if x.slots != nil {
		x.slots.release(x.hops[0])
	}
	x.client.SetUserValue(exchangeKey{}, x) // the server calls Close when it no longer needs the response
}

// isReusable reports whether another exchange can use the connection: everything was sent and
// received, nothing is left, and the upstream doesn't remember a user.
func (x *exchange) isReusable() bool {
	return x.sent.Load() && x.received && x.response.keepAlive && x.reader.Buffered() == 0 && !x.logsIn
}

const (
	usualRequest = 4 << 10  // bytes; the memory of larger ones isn't kept
	readerSize   = 16 << 10 // bytes; a response that fits is read in one piece
)

// buffers have room for the beginning of a response. Most exchanges take them when it arrives, so few are in use
// at a time, and they stay in the processor's cache.
type buffers struct {
	reader  *bufio.Reader
	headers [12]header // they point into the reader's buffer
}

var (
	unusedExchanges = sync.Pool{New: func() any { return new(exchange) }}
	unusedBuffers   = sync.Pool{New: func() any { return &buffers{reader: bufio.NewReaderSize(nil, readerSize)} }}
)

type exchangeKey struct{}

// Close lets other exchanges use the memory.
func (x *exchange) Close() error {
	if b := x.buffers; b != nil && b.reader.Size() == readerSize {
		x.buffers = nil
		b.reader.Reset(nil)
		unusedBuffers.Put(b)
	}
	if !x.supervised && cap(x.request) <= usualRequest {
		*x = exchange{request: x.request, hops: x.hops}
		unusedExchanges.Put(x)
	}
	return nil
}
