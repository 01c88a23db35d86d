package embedded

import (
	"cmp"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/internal/transport/spool"
	"github.com/project-locks/gateway/internal/wait"
	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/lockapi"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/server"
)

// Handlers serves requests inside a program's own Fiber app, rather than one created by server.NewApp. That app is
// called the host.
//
// Handlers works on a copy of each request. As a result, the host's settings can't affect how the request is parsed,
// and the host's handlers never see the pooled Record.
type Handlers struct {
	Observer server.Observer
	Locks    lockapi.Locks

	shared *hostState
}

// hostState is what all of a gateway's handlers and guards share.
type hostState struct {
	settings  configs.Settings
	routes    atomic.Pointer[hostRoutes]
	reloading sync.Mutex // held while routes is replaced
	requests  hostRequests
	running   atomic.Int64 // how many of the requests are in the host's handlers
	streams   hostStreams
	spool     *spool.Spool
	renderer  *renderer // nil unless the host renders refusals

	bodyLimits []int64 // the distinct BodyLimit settings of the hosts; guarded by reloading

	hasGuard       atomic.Bool   // true once a guard has been created, wherever the host puts it
	apps           sync.Map      // an *appWatcher for each *fiber.App
	onFirstRequest func()        // may be nil
	rewriteWarning wait.LastTime // throttles warnAboutRewrite
}

// New returns Handlers whose routes take their defaults from settings.
func New(observer server.Observer, locks lockapi.Locks, settings configs.Settings) Handlers {
	shared := &hostState{settings: settings, spool: spool.New(os.TempDir(), spool.MaxFiles(clientconn.UpstreamLimit(false)))}
	shared.streams.open = map[*hostStream]struct{}{}
	return Handlers{Observer: observer, Locks: locks, shared: shared}
}

// OnFirstRequest sets a function to call when a request comes from an app that the handlers haven't seen yet.
func (e Handlers) OnFirstRequest(f func()) { e.shared.onFirstRequest = f }

func (e Handlers) log() *slog.Logger { return cmp.Or(e.Observer.Logger, slog.Default()) }

// Handler serves the lock endpoints under its mount path and passes other requests to the next handler. At the root, it
// also keeps requests from getting around the guards that follow; see gaps.go and spelling.go.
func (e Handlers) Handler() fiber.Handler { return e.newEndpoints().handle }

// endpoints serves the gateway's own endpoints in the host.
type endpoints struct {
	Handlers

	router    fasthttp.RequestHandler
	proxies   hostProxies
	check     *checkpoint // only refuses requests, as a guard would
	warnGuard sync.Once
}

func (e Handlers) newEndpoints() *endpoints {
	router := fiber.New(fiber.Config{CaseSensitive: true, StrictRouting: true, ErrorHandler: request.WriteError})
	e.Locks.AddRoutes(router)
	router.Handler() // builds the routing tree

	check := &checkpoint{Handlers: e, guard: &policy.Route{Auth: configs.ProxyAuthRequired}}
	return &endpoints{Handlers: e, router: e.Observer.RecoverPanic(server.AllowAnyMethod(router)), check: check}
}

func (e *endpoints) handle(host *fiber.Ctx) error {
	if host == nil {
		return &identityError{check: e.check}
	}

	l := e.watcherOf(host.App()).layout()
	if path := belowMount(host); e.Observer.IsOwn(path) {
		return e.serve(host, path)
	}
	if isRoot(host.Route()) && e.shared.hasGuard.Load() && l.isAmbiguous(host) {
		return e.check.reject(host, apicall.ErrAmbiguousPath)
	}
	return reportAfter(host, false, (*fiber.Ctx).Next)
}

// serve responds to a request for one of the endpoints. path is its path below the mount point.
func (e *endpoints) serve(host *fiber.Ctx, path []byte) error {
	// The guard can't skip the lock endpoints automatically, because it doesn't know where they are mounted.
	if request.IsForLocks(path) && host.Locals(guardKey{e.Locks.Admission}) != nil {
		e.warnGuard.Do(func() {
			e.log().Warn("a guard runs before Handler, so your API's limits can refuse renewals " +
				"and workers can lose their locks: add Handler before the guard, and before Protect")
		})
	}
	markAnswered(host)

	own, err := copyHead(host, path)
	if err != nil {
		return err
	}
	defer own.release()

	c := &own.ctx
	r := e.begin(host, c, &e.proxies)
	r.HostStopping = stoppingOf(host.Context())
	r.FramingErr = cmp.Or(r.FramingErr, inspectChunked(host.Request()))
	shareBody(host, c) // must follow e.begin, which checks the framing headers that this call changes
	if hazard := e.layoutForCheck(host.App()).hazardForEndpoints(host); hazard != nil {
		request.WriteErrorResponse(c, hazard.report(e.log()))
	} else {
		e.router(c)
	}

	r.ReadHostResponseID(&host.Response().Header)
	e.Observer.End(c, r, time.Now())
	mountLocation(c, host, path)
	copyResponse(c, host)
	if isChunkedStream(&c.Request) { // an endpoint closes a stream that it has read
		closeAfterUnreadBody(host.Context())
	}
	return nil
}

// begin creates the Record for c, a copy of the host's request.
func (e Handlers) begin(host *fiber.Ctx, c *fasthttp.RequestCtx, proxies *hostProxies) *request.Record {
	e.Observer.DropUntrusted(c)
	viaProxy := proxies.resolveClient(host.App(), c, e.Locks.Trusted)
	r := e.Observer.Begin(c)
	if viaProxy {
		r.ExternalIDs.IsFromProxy = true
	}
	return r
}
