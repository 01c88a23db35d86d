package proxy

import (
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/preflight"
	"github.com/project-locks/gateway/internal/transport/socket"
	"github.com/project-locks/gateway/middleware"
)

// longWait is the wait after which a client that has just closed its connection is taken to have left. A client that
// only closes its sending side does that right after its request, so the supervisor has seen it by then.
const longWait = 2 * minPoll

// lateCORSError ends the exchange of a preflight whose route got cors while it waited. The client never sees it.
type lateCORSError struct{ route *route }

func (*lateCORSError) Error() string { return "the gateway now answers this preflight itself" }

// answerLate treats a preflight that has waited like a new one, on a route with cors.
func (p *Proxy) answerLate(c *fasthttp.RequestCtx, answering *route) error {
	if err := p.admitPreflight(c, middleware.RecordOf(c), answering); err != nil {
		return err
	}

	answerPreflight(c, answering.CORS.Value)
	return nil
}

// catchUp applies what has changed while the exchange waited for its slots.
func (x *exchange) catchUp() error {
	if x.leftWhileWaiting() {
		x.cancel(errClientLeft)
		return errClientLeft
	}

	moved, err := x.proxy.catchUp(x.client, x.record, x.route)
	x.route = moved
	return err
}

// catchUp checks an admitted request against the current policy, after a wait: the caller may have
// lost its access, and the route may have cors or another upstream. It returns the route to go on
// with, which is the old one after an error.
//
// The request is still sent if its credential has only expired, or its project is only partly
// suspended. It keeps its cost and its timeout.
func (p *Proxy) catchUp(c *fasthttp.RequestCtx, r *middleware.Record, admitted *route) (*route, error) {
	routes := p.routes()
	if answering := routes.preflightRoute(&c.Request.Header, r); answering != nil {
		return admitted, &lateCORSError{answering}
	}

	current, err := routes.find(routes.describe(&c.Request.Header, r))
	if err != nil {
		return admitted, err
	}
	if err := p.recheckCaller(c, r, current); err != nil { // it refuses every request if the route forwards nothing
		return admitted, err
	}

	if err := middleware.PermitBody(int64(c.Request.Header.ContentLength()), &current.Effective); err != nil {
		return admitted, err
	}
	return admitted.movedTo(current), nil
}

// leftWhileWaiting reports whether the client has left since the supervisor's last check.
func (x *exchange) leftWhileWaiting() bool {
	closingMeansLeaving := x.seenOpen.Load() && time.Since(x.started) > longWait
	return socket.Broken(x.clientConn) || (closingMeansLeaving && x.hasJustClosed())
}

// hasJustClosed reports whether the client has closed its connection, and the supervisor hasn't seen that yet.
func (x *exchange) hasJustClosed() bool {
	return !x.halfClosed.Load() && socket.PeerClosed(x.clientConn)
}

// recheckCaller returns the error that a new request would get, if the caller has lost its access during the wait.
func (p *Proxy) recheckCaller(c *fasthttp.RequestCtx, r *middleware.Record, current *route) error {
	isAnonymous := r.Caller.Kind == ""
	if isAnonymous && current.actionOn(c, r) == preflight.Forward {
		return p.admission.PermitIP(c, r, &current.Effective)
	}
	return p.admission.Readmit(c, r, current.Effective)
}
