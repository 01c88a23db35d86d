package proxy

import (
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/preflight"
	"github.com/project-locks/gateway/internal/edge/socket"
	"github.com/project-locks/gateway/middleware"
)

// longWait is the wait after which a client that has just closed its connection is taken to have left. A client that
// only closes its sending side does that right after its request, so the supervisor has seen it by then.
const longWait = 2 * minPoll

var errCallerChanged = middleware.Unauthorized("Not accepted: the credential or its route changed while the request waited; " +
	"the request was not sent. Try again.")

// lateCORSError ends the exchange of a preflight whose route got cors while it waited. The client never sees it.
type lateCORSError struct{ route *route }

func (*lateCORSError) Error() string { return "the gateway now answers this preflight itself" }

// answerLate treats a preflight that has waited like a new one, on a route with cors.
func (p *Proxy) answerLate(c *fasthttp.RequestCtx, answering *route) error {
	if err := p.admitAt(c, middleware.RecordOf(c), answering); err != nil {
		return err
	}

	answerPreflight(c, answering.CORS.Value)
	return nil
}

// catchUp applies what has changed while the exchange waited for its slots: the client may have left, the caller may
// have lost its access, and the route may have cors or other instances.
func (x *exchange) catchUp() error {
	if x.leftWhileWaiting() {
		x.cancel(errClientLeft)
		return errClientLeft
	}

	routes := x.proxy.routes()
	if answering := routes.answeringRoute(&x.client.Request.Header, x.record); answering != nil {
		return &lateCORSError{answering}
	}

	current, err := routes.find(routes.describe(&x.client.Request.Header, x.record))
	if err != nil {
		return err
	}
	if err := x.recheckCaller(current); err != nil { // it refuses every request if the route forwards nothing
		return err
	}

	if err := middleware.PermitBody(int64(x.client.Request.Header.ContentLength()), &current.Effective); err != nil {
		return err
	}

	x.route = x.route.movedTo(current)
	return nil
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

// recheckCaller returns the error that a new request would get, if the caller has lost its access during the wait. As
// with an answer in progress, an expiry or a partial suspension doesn't count.
func (x *exchange) recheckCaller(current *route) error {
	isAnonymous := x.record.Caller.Kind == ""
	if isAnonymous && current.actionOn(x.client, x.record) == preflight.Forward {
		return nil
	}

	admission, r := x.proxy.admission, x.record
	if reason, mayFinish := admission.RecheckResponse(r)(current.Effective); reason == "" || mayFinish {
		return nil
	}

	// The route may still admit the caller, for example with fewer permissions. The upstream then gets the new
	// identity, unless that isn't the one that the request was counted for.
	counted := r.Caller.Principal
	r.Caller = middleware.Caller{}
	if err := admission.Identify(x.client, r, current.Effective); err != nil {
		return err
	}
	if r.Caller.Kind != counted.Kind || r.Caller.Project != counted.Project {
		return errCallerChanged
	}
	return nil
}
