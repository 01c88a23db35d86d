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

	"github.com/project-locks/gateway/internal/audit/streamend"
	"github.com/project-locks/gateway/internal/edge/hooks"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/internal/transport/spool"
	"github.com/project-locks/gateway/internal/transport/upstream"
	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/proxy/lifetime"
	"github.com/project-locks/gateway/middleware/internal/proxy/slots"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// exchange is one forwarded request and its response. It ends when the handler returns or, if the body is streamed
// afterward, when the response has been sent. After Close, its memory may be reused for another exchange.
//
// It goes through these states, and can fail in any of them:
//
//	waiting     buffering the body or queued for slots; the route can still change until usesSlots is set
//	sending     part of the request (sendStarted) or all of it (sent) has been written to the upstream
//	responding  the response head has arrived; if streaming is set, the body is sent after the handler returns
//	ended       the connection and slots have been released
//
// A client disconnect has one of three results:
//
//	cancelled  The usual case. The cause is errClientLeft, and any blocked operation fails.
//	abandoned  The exchange continues until its cost is known. It sets clientSeemsGone and releases its capacity
//	           slot. See abandoned.go.
//	lost only  The client appeared to be gone when the response began. It may only have half-closed the
//	           connection (halfClosed), so the response is still sent.
//
// All three count as slots.Lost, which tells the upstream's queue that clients are giving up.
type exchange struct {
	proxy            *Proxy
	client           *fasthttp.RequestCtx
	clientConn       net.Conn
	record           *request.Record
	hops             []netip.Addr // client address followed by trusted proxy addresses; see clientconn.Hops
	fromTrustedProxy bool
	isHTTP11         bool // false for an HTTP/1.0 client, which understands neither chunks nor interim responses
	route            *route
	hookState        *hooks.Request // nil if the gateway has no hooks
	kind             kind
	timeout          timeout                // the route's response timeout; a policy reload doesn't change it
	origin           string                 // the response's Access-Control-Allow-Origin; empty if the gateway sets none
	trace            propagation.MapCarrier // tracing headers for the upstream; nil without tracing
	times            times
	bill             bill
	lifetime         lifetime.Lifetime
	entry            shares.Entry // counts the request against the connection limits

	// Upstream slots; see slots.go.
	slot            slots.Slot  // slot for this kind of exchange
	capacity        slots.Slot  // capacity slot, if GATEWAY_UPSTREAM_CAPACITY is set
	holdsCapacity   atomic.Bool // true while the capacity slot is held
	hasWaited       bool        // true if it had to wait for any slot
	usesSlots       atomic.Bool // true once the request may be sent
	clientSeemsGone atomic.Bool // true if the client appears to be gone but the exchange wasn't cancelled
	subscribed      bool        // true once a WebSocket or a GET event stream has started

	conn              *upstream.Conn
	reader            bufio.Reader // reads from conn; backed by buffers
	request           []byte       // serialized upstream request: the head, plus the body if it's small
	headSize          int          // size of the head in request, in bytes; 0 until it's built
	authenticatesConn bool         // true if the credential authenticates the whole connection, as NTLM does
	passesID          bool         // true if the client's X-Request-Id is forwarded
	hasMarks          bool         // true if the client's headerVia is forwarded; see loop.go
	awaitsAck         bool         // true if the request isn't recorded as usage until the response begins; see stamp.go
	nonce             uint64       // random number sent in headerVia
	buffers           *buffers     // nil until a response is expected and while a stream is idle
	response          response
	upload            *upload     // nil if the request has no body, or the body was sent with the head
	buffer            *spool.Body // nil unless the request body is buffered; see upload_buffer.go
	hasNewLock        bool        // true if recheckLock found a lock in a reloaded policy
	sendStarted       bool        // true once any attempt has sent part of the request
	sent              atomic.Bool // true once the whole request has been sent
	received          bool        // true once the whole response has been read
	released          bool        // true once the connection and slots have been released

	// See compress.go.
	acceptsGzip bool // true if the policy enables compression and the client accepts gzip
	compresses  bool // true if the gateway gzips the response body

	// Used only for responses that outlive the handler; see streams_end.go.
	body      responseBody
	headersAt time.Duration // time from request arrival to response headers; set before the streaming flag
	toClient  sentBytes
	isSettled bool // true once the permits have been released and the cost charged
	ending    streamend.End

	writingSince atomic.Int64 // when the current body write began, in nanoseconds since process start; 0 if not writing
	sendTimedOut atomic.Bool  // true if a body write to the client timed out

	// State used by the supervisor; see supervisor.go.
	index      int                    // index in exchanges.all
	supervised bool                   // true if the supervisor may still reference this exchange, which prevents reuse
	started    time.Time              // a copy of record.Time, because the record may be reused while the supervisor reads this
	deadline   atomic.Int64           // deadline for the response head, in nanoseconds since process start; 0 if none
	hasPermits bool                   // true if the request counts against a concurrency limit
	seenOpen   atomic.Bool            // true once a poll has found the client connection fully open
	halfClosed atomic.Bool            // true if the client half-closed the connection before the response began
	streaming  atomic.Bool            // true if the response continues after the handler has returned; set after halfClosed
	openStream atomic.Pointer[stream] // nil unless a WebSocket, an event stream or a response of unknown length is open
	writing    sync.Mutex             // held while writing to the client
	nextPoll   time.Time              // when to check again whether the client is still connected
}

// newExchange prepares the exchange for an admitted request, starts its response timeout, and hands it to the
// supervisor.
func (p *Proxy) newExchange(client *fasthttp.RequestCtx, r *request.Record, route *route) *exchange {
	x := exchangePool.Get().(*exchange) //nolint:errcheck,forcetypeassert // the pool has nothing else
	x.proxy = p
	x.client = client
	x.clientConn = client.Conn()
	x.record = r
	x.hasPermits = r.HasPermits()
	x.started = r.Time
	x.route = route
	x.hookState = hooks.Of(client)
	x.timeout = route.timeout
	x.kind = kindOf(client, r)
	x.isHTTP11 = client.Request.Header.IsHTTP11()
	x.hops = clientconn.Hops(x.hops, client, p.settings.TrustedProxies)
	x.fromTrustedProxy = p.settings.TrustedProxies.Contains(x.hops[len(x.hops)-1])

	x.expectResponse()
	x.spendHookTime()
	p.exchanges.add(x)
	return x
}

// run sends the request upstream and hands the response to fasthttp.
func (x *exchange) run(entry *shares.Entry) error {
	defer func() {
		if !x.streaming.Load() {
			// End the exchange before fasthttp sends the response. Otherwise a client that is slow to read would hold
			// on to slots that other requests are waiting for.
			x.end()
		}
	}()

	err := x.roundTrip(entry)
	isAbandoned := x.lifetime.BeginResponse(x.bill.costFollows()) // from here on, handleDisconnect doesn't touch the record
	isAbandoned = isAbandoned || x.hasOutlivedClient()
	x.record.SetTimes(x.times.queue, x.times.upstream)

	x.writing.Lock() // never unlocked: from here on, the supervisor must not write to the client
	if x.kind == kindUpload && (x.upload == nil || !x.upload.isComplete()) {
		x.client.SetConnectionClose() // the rest of the body would look like the next request
	}

	if err != nil {
		err = x.errorResponse(err)
		x.recordOutcome(err)
		if isAbandoned && !errors.Is(err, errIncompleteBody) {
			return errClientLeft
		}
		return err
	}

	x.noteIfClientLeft()
	x.recordOutcome(nil)

	if isAbandoned && x.bill.costFollows() {
		x.respondAfterDisconnect()
		return nil
	}
	if isAbandoned {
		x.billCredits()
		return errClientLeft
	}

	if err := x.respond(); err != nil { // the client gets a gateway error instead, which isn't charged
		return err
	}
	if !x.bill.costFollows() {
		x.billCredits()
	}
	return nil
}

// roundTrip acquires the exchange's slots, sends the request, reads the response head and starts computing the cost.
func (x *exchange) roundTrip(entry *shares.Entry) error {
	if err := x.adoptEntry(entry); err != nil {
		return err
	}
	if err := x.bufferBody(); err != nil {
		return err
	}
	if err := x.acquireSlots(); err != nil {
		return err
	}

	// Read these request headers now. Once an upload starts, its trailers may be added to the same header object.
	x.origin = apicall.AllowedOrigin(&x.client.Request.Header, x.route.CORS.Value)
	x.acceptsGzip = x.route.routeSet.policy.Compresses() && acceptsGzip(&x.client.Request.Header)

	began := x.elapsed()
	err := x.send()
	x.noteUpstreamTime(began)
	x.readAck(err)
	if err != nil {
		return err
	}
	if err := x.checkLoop(); err != nil {
		return err
	}

	x.beginBill()
	return nil
}

// billCredits bills the response. Billing can block on the store, so charge first releases the upstream connection and
// slots, unless a streaming response still needs them. The exchange stays in Proxy.exchanges, which makes a shutdown
// wait for billing to finish.
func (x *exchange) billCredits() {
	if !x.streaming.Load() {
		x.releaseUpstream()
	}
	x.noteEstimate()
	x.record.BillCredits(x.bill.cost.Credits)
}

// recordOutcome tells the pool whether the upstream instance succeeded or failed. It ignores failures that aren't the
// instance's fault, such as a client disconnect, a refused fence or a short timeout.
func (x *exchange) recordOutcome(err error) {
	if x.conn == nil {
		return
	}

	status := x.response.status
	if err != nil {
		errorResponse, ok := errors.AsType[*request.ErrorResponse](err)
		isUpstreamsFault := ok && (errorResponse.Code == protocol.CodeUpstream || errorResponse.Code == protocol.CodeUpstreamTimeout)
		if !isUpstreamsFault || x.timeout.isInconclusive(err) {
			return
		}
		status = errorResponse.Status
	}

	x.conn.Outcome = upstream.Succeeded
	if status >= fiber.StatusInternalServerError {
		x.conn.Outcome = upstream.Failed
	}
}

// hijack takes over the client connection after the handler returns. It writes the response head and then calls serve.
func (x *exchange) hijack(serve func(client net.Conn)) {
	head := slices.Clone(x.client.Response.Header.Header())
	x.startStreaming()
	x.client.HijackSetNoResponse(true) // we send the head below; if fasthttp sent it, the hijack handler might never run

	x.client.Hijack(func(client net.Conn) {
		defer x.end()
		_ = client.SetWriteDeadline(time.Now().Add(x.proxy.bodyIdleTimeout)) // if this fails, so does the next write
		if _, err := client.Write(head); err == nil {
			serve(client)
		}
	})
}

// cancel ends the exchange early, interrupting whatever it is waiting for.
func (x *exchange) cancel(cause error) { x.lifetime.Cancel(cause, endedByFor(cause)) }

// end releases the upstream connection and the slots. When it returns, nothing reads the request body anymore.
func (x *exchange) end() {
	// Charge and audit a stream before removing it from Proxy.exchanges, because a shutdown waits
	// only for the exchanges in that list.
	if x.streaming.Load() {
		x.endStreaming()
	} else if x.bill.costFollows() { // the client received a gateway error instead of the body
		x.lifetime.CostIsFinal()
	}

	x.proxy.exchanges.remove(x)
	x.releaseUpstream()
	x.client.SetUserValue(exchangeKey{}, x) // makes fasthttp call x.Close once it is done with the response
}

// releaseUpstream frees the upstream connection and the slots, and stops the upload. Only the first
// call has an effect.
func (x *exchange) releaseUpstream() {
	if x.released {
		return
	}
	x.released = true

	cancelled := x.lifetime.OnCancel(nil) != nil // also removes the abort function, so a later cancel can't close a reused connection
	if x.conn != nil {
		x.route.service.pool.Release(x.conn, !cancelled && x.isReusable())
	}
	if x.upload != nil {
		x.upload.stop()
	}
	if x.buffer != nil {
		_ = x.buffer.Close() // never fails
	}

	x.entry.Leave() // must precede releaseSlots, or the connection limit could refuse the next queued request
	x.releaseSlots()
}

// isReusable reports whether another exchange can use the upstream connection. The request and response must both be
// complete, no unread bytes may remain, and the upstream must not have tied the connection to a user.
func (x *exchange) isReusable() bool {
	return x.sent.Load() && x.received && x.response.keepAlive && x.reader.Buffered() == 0 && !x.authenticatesConn
}

// maxPooledRequest is the size in bytes of the largest request buffer that is reused.
const maxPooledRequest = 4 << 10

var exchangePool = sync.Pool{New: func() any { return new(exchange) }}

type exchangeKey struct{}

// Close returns the exchange's memory to the pools, for other exchanges to reuse.
func (x *exchange) Close() error {
	x.releaseBuffers()
	if !x.supervised && cap(x.request) <= maxPooledRequest {
		*x = exchange{request: x.request, hops: x.hops}
		exchangePool.Put(x)
	}
	return nil
}
