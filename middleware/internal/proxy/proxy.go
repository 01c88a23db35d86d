package proxy

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/edge/preflight"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/internal/transport/spool"
	"github.com/project-locks/gateway/internal/transport/upstream"
	"github.com/project-locks/gateway/internal/wait"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// Proxy forwards requests to the upstream along with the caller's verified identity.
type Proxy struct {
	// Set these before the first request.
	Logger *slog.Logger   // nil means the default logger
	Audit  *request.Audit // the log of forwarded requests; may be nil

	settings        configs.Settings
	trustedHeaders  trustedHeaders
	secret          []byte // GATEWAY_UPSTREAM_SECRET; nil if it isn't set
	mark            []byte // added to each forwarded request; see loop.go
	admission       *admission.Admission
	tracing         *telemetry.Tracing // nil without tracing
	descriptors     *upstream.Descriptors
	tally           *shares.Tally
	spool           *spool.Spool
	bodyIdleTimeout time.Duration // how long an upload or a write of the response head may stall; tests shorten it
	lastPartTimeout time.Duration // how long to wait for an upload's final write once the response arrives; tests extend it
	postStreamGrace time.Duration // defaults to admission.PostStreamGrace; tests shorten it

	defaultSendTimeout time.Duration // clientconn.DefaultSendTimeout; tests shorten it

	current         atomic.Pointer[routes]
	reloading       sync.Mutex // held while current is replaced
	exchanges       exchanges
	withoutSlot     [len(kindNames)]atomic.Int64 // number of exchanges that failed to get a slot, by kind
	withoutCapacity atomic.Int64                 // number of exchanges that failed to get a capacity slot
	shortages       [len(kindNames)]shortage
	spaceShortages  [shares.Limits]shortage
	closed          chan struct{}
}

// New returns a Proxy for settings.Upstream and the routes of the policy. tracing may be nil.
func New(settings configs.Settings, admitter *admission.Admission, tracing *telemetry.Tracing) *Proxy {
	descriptors := clientconn.UpstreamLimit(settings.RedirectAddr != "")
	p := &Proxy{
		settings:        settings,
		trustedHeaders:  newTrustedHeaders(settings.TrustedHeaders),
		secret:          settings.UpstreamSecret.Bytes(),
		mark:            newMark(settings),
		admission:       admitter,
		tracing:         tracing,
		bodyIdleTimeout: 30 * time.Second,
		lastPartTimeout: 100 * time.Millisecond,
		postStreamGrace: admission.PostStreamGrace,
		descriptors:     upstream.NewDescriptors(descriptors),
		tally:           shares.NewTally(descriptors),
		spool:           spool.New(os.TempDir(), spool.MaxFiles(descriptors)),
		closed:          make(chan struct{}),

		defaultSendTimeout: clientconn.DefaultSendTimeout,
	}
	p.current.Store(p.newRoutes(p.policy(), nil))

	go p.supervise()
	go p.every(admission.RecheckInterval, p.recheckStreams)
	return p
}

// continuedRequest is an admitted request that is waiting for its body after 100 Continue.
type continuedRequest struct {
	route *route // saved because the policy may change before the body arrives
	asked time.Time
}

type continuedKey struct{}

// Handle forwards one request.
func (p *Proxy) Handle(c *fasthttp.RequestCtx) error {
	route, err := p.forward(c)
	if late, ok := errors.AsType[*lateCORSError](err); ok {
		route = late.route
		err = p.answerLate(c, route)
	}

	switch {
	case err == nil:
	case route == nil:
		p.prepareError(c, p.routes().covering(&c.Request.Header), err)
	default:
		apicall.Challenge(c, &route.Effective, err)
		p.prepareError(c, route, err)
	}
	return err
}

// prepareError restricts which origins may read a gateway error and adds the applicable headers from hooks.
func (p *Proxy) prepareError(c *fasthttp.RequestCtx, route *route, err error) {
	dropOriginTrailers(&c.Request.Header)
	if errors.Is(err, errLoop) {
		setLoopHeader(c)
	}
	route.restrictErrorOrigins(c)
	p.finishHookError(c, route, err)
}

// forward admits a request and runs its exchange. It also returns the request's route, or nil if it has none.
func (p *Proxy) forward(c *fasthttp.RequestCtx) (*route, error) {
	r := request.RecordOf(c)

	// If the request has a body, the client may still be sending it when the response is ready.
	clientconn.SetUnread(c.Conn(), c.Request.Header.ContentLength() != 0 && c.RequestBodyStream() != nil)

	var entry shares.Entry
	defer entry.Leave() // no-op if an exchange has adopted the entry

	// fasthttp calls Handle twice for a request with "Expect: 100-continue". By the second call, the request has
	// already been admitted.
	if admitted, ok := c.UserValue(continuedKey{}).(continuedRequest); ok {
		x := p.newExchange(c, r, admitted.route)
		x.times.body = time.Since(admitted.asked)
		return admitted.route, x.run(&entry)
	}

	route, err := p.admit(c, r, &entry)
	if err != nil {
		return route, err
	}

	if route.actionOn(c, r) == preflight.Answer {
		apicall.AnswerPreflight(c, route.CORS.Value)
		return route, nil
	}

	if err := p.checkBufferSpace(c, r, route); err != nil {
		return route, err
	}

	waitedLong, err := r.WriteFirstLine(c)
	if err != nil {
		return route, err
	}
	if waitedLong {
		if route, err = p.recheckAfterWait(c, r, route); err != nil {
			return route, err
		}
	}

	if c.Request.MayContinue() { // the client waits for 100 Continue before it sends the body
		r.Continued = true
		c.SetUserValue(continuedKey{}, continuedRequest{route, time.Now()})
		c.SetStatusCode(fiber.StatusContinue) // fasthttp calls Handle again when the client sends the body
		return route, nil
	}
	return route, p.newExchange(c, r, route).run(&entry)
}

// Drain ends WebSockets and GET event streams, then waits until all exchanges finish or ctx is done. It is needed
// because fasthttp's own shutdown doesn't wait for hijacked connections.
func (p *Proxy) Drain(ctx context.Context) {
	for {
		inProgress := p.exchanges.startedBefore(time.Now())
		if len(inProgress) == 0 {
			return
		}

		for _, x := range inProgress {
			if s := x.openStream.Load(); s != nil && s.resumable {
				x.lifetime.SetEndedBy(eventcode.ByShutdown, "")
				x.cutOff(s, closeGoingAway, "the gateway is shutting down")
			}
			x.interruptIfStalled(eventcode.ByShutdown)
		}

		if !wait.Sleep(ctx, 10*time.Millisecond) {
			return
		}
	}
}

// Cancel cancels all in-flight exchanges without waiting for them to end.
func (p *Proxy) Cancel() {
	for _, x := range p.exchanges.startedBefore(time.Now()) {
		x.cancel(errStopped)
		if x.streaming.Load() { // it may be blocked writing to a client that isn't reading
			x.interruptWrite()
		}
	}
}

// Close stops the supervisor, closes the idle connections to upstreams, and cancels every exchange.
func (p *Proxy) Close() error {
	close(p.closed)
	for _, s := range p.routes().services {
		s.pool.Close()
	}
	p.Cancel()
	return nil
}
