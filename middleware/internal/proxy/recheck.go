package proxy

import (
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/transport/socket"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// longWait helps tell a disconnect from a half-close. A client that half-closes does so right after sending its
// request, and the supervisor notices within longWait. A close that first shows up later is treated as a disconnect.
const longWait = 2 * minPoll

// lateCORSError signals that the gateway must now answer a preflight itself: a policy reload enabled cors on the route
// while the preflight was waiting. The client never sees this error.
type lateCORSError struct{ route *route }

func (*lateCORSError) Error() string { return "the gateway now answers this preflight itself" }

// answerLate handles a lateCORSError by admitting and answering the preflight as if it had just arrived.
func (p *Proxy) answerLate(c *fasthttp.RequestCtx, answering *route) error {
	if err := p.admission.AdmitPreflight(c, request.RecordOf(c), answering.routeSet.table, answering.Route); err != nil {
		return err
	}

	apicall.AnswerPreflight(c, answering.CORS.Value)
	return nil
}

// recheckAfterWait rechecks the client connection and the policy after the exchange has waited for slots or filters.
func (x *exchange) recheckAfterWait() error {
	if x.leftWhileWaiting() {
		x.cancel(errClientLeft)
		return errClientLeft
	}

	moved, err := x.proxy.recheckAfterWait(x.client, x.record, x.route)
	x.route = moved
	return err
}

// recheckAfterWait rechecks an admitted request against the current policy after a wait. The caller may have lost
// access, or the route may now have cors or a different upstream. It returns the route to continue with, or the
// original route on error.
//
// An expired credential or a partial project suspension doesn't stop the request. The request keeps its original cost
// and timeout.
func (p *Proxy) recheckAfterWait(c *fasthttp.RequestCtx, r *request.Record, admitted *route) (*route, error) {
	routes := p.routes()
	if answering := routes.preflightRoute(&c.Request.Header, r); answering != nil {
		return admitted, &lateCORSError{answering}
	}

	current, err := routes.find(routes.describe(&c.Request.Header, r))
	if err != nil {
		return admitted, err
	}
	if err := p.admission.Readmit(c, r, current.Effective); err != nil { // always fails if the route has no upstream
		return admitted, err
	}

	if err := admission.PermitBody(int64(c.Request.Header.ContentLength()), &current.Effective); err != nil {
		return admitted, err
	}
	return admitted.movedTo(current), nil
}

// leftWhileWaiting reports whether the client has disconnected since the supervisor's last check.
func (x *exchange) leftWhileWaiting() bool {
	closingMeansLeaving := x.seenOpen.Load() && time.Since(x.started) > longWait
	return socket.Broken(x.clientConn) || (closingMeansLeaving && x.hasJustClosed())
}

// hasJustClosed reports whether the client has closed its connection without the supervisor noticing yet.
func (x *exchange) hasJustClosed() bool {
	return !x.halfClosed.Load() && socket.PeerClosed(x.clientConn)
}
