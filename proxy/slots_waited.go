package proxy

import (
	"time"

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/edge/socket"
	"github.com/project-locks/gateway/middleware"
)

// longWait is the wait after which a client that has just closed its connection is taken to have left. A client that
// only closes its sending side does that right after its request, so the supervisor has seen it by then.
const longWait = 2 * minPoll

var errCallerChanged = middleware.Unauthorized("Not accepted: the credential or its route changed while the request waited; " +
	"the request was not sent. Try again.")

// catchUp applies what has changed while the exchange waited for its slots: the client may have left, the caller may
// have lost its access, and the route may have other instances.
func (x *exchange) catchUp() error {
	if x.leftWhileWaiting() {
		x.cancel(errClientLeft)
		return errClientLeft
	}

	routes := x.proxy.routes()
	current, err := routes.find(routes.describe(&x.client.Request.Header, x.record))
	if err != nil {
		return err
	}
	if err := x.recheckCaller(current); err != nil { // it refuses every request if the route forwards nothing
		return err
	}

	if err := middleware.PermitBody(int64(x.client.Request.Header.ContentLength()), &current.Route.Route); err != nil {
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
	takesPreflights := current.Preflight == policy.PreflightForward && current.Forwards()
	isAnonymous := x.record.Caller.Kind == ""
	if takesPreflights && isAnonymous && isPreflight(&x.client.Request.Header, x.record) { // a preflight needs no credential
		return nil
	}

	admission, r := x.proxy.admission, x.record
	if reason, mayFinish := admission.RecheckResponse(r)(current.Route.Route); reason == "" || mayFinish {
		return nil
	}

	// The route may still admit the caller, for example with fewer permissions. The upstream then gets the new
	// identity, unless that isn't the one that the request was counted for.
	counted := r.Caller.Principal
	r.Caller = middleware.Caller{}
	if err := admission.Identify(x.client, r, current.Route.Route); err != nil {
		return err
	}
	if r.Caller.Kind != counted.Kind || r.Caller.Project != counted.Project {
		return errCallerChanged
	}
	return nil
}
