package proxy

import (
	"cmp"
	"errors"
	"strings"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/utils"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/describe"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// admit authenticates the request, applies its limits, runs the hooks and returns the request's route. Before any step
// that can block, it counts the request against the connection limits and stores the result in entry. The caller must
// call entry.Leave, even after an error.
func (p *Proxy) admit(c *fasthttp.RequestCtx, r *request.Record, entry *shares.Entry) (*route, error) {
	routes := p.routes()
	if len(routes.services) == 0 && len(routes.policy.Routes()) == 0 { // nothing is forwarded, so every path outside /locks gets a 404
		return nil, cmp.Or[error](p.admission.Enter(c), fiber.ErrNotFound)
	}

	r.Operation = telemetry.Forward
	if err := p.admission.Enter(c); err != nil {
		return nil, err
	}

	if err := cmp.Or(checkTarget(&c.Request.Header), p.checkPasses(r, &c.Request.Header)); err != nil {
		return nil, err
	}

	if answering := routes.preflightRoute(&c.Request.Header, r); answering != nil {
		return answering, p.admission.AdmitPreflight(c, r, routes.table, answering.Route)
	}

	// Preflights are still answered during shutdown (above). If one failed, the browser would never send the real
	// request, and the web page wouldn't see this error.
	if clientconn.IsDraining(c.Conn()) {
		return nil, request.ErrShuttingDown
	}
	if !clientconn.ReserveUpload(c) {
		return nil, errTooManyUploads
	}

	request := routes.describe(&c.Request.Header, r)
	route, err := routes.find(request)
	if err != nil {
		return route, err
	}

	if route.service != nil { // nil if the route has no upstream; Admit refuses such requests below
		var verdict shares.Verdict
		if *entry, verdict = p.enter(c, r, route); verdict.Action == shares.Reject {
			return route, p.refuseEarly(c, r, route, verdict)
		}
	}

	if route, err = p.findCredential(c, r, route); err != nil {
		return route, err
	}

	if err := p.admission.Admit(c, r, route.Effective); err != nil {
		if request.IsWebSocket {
			err = p.explainWebSocket(c, routes, route, err)
		}
		return route, err
	}

	if p.routes() != route.routeSet { // the policy was reloaded, perhaps while Admit waited for a store
		if route, err = p.recheckAfterWait(c, r, route); err != nil {
			return route, err
		}
	}
	return p.filter(c, r, route)
}

// explainWebSocket adds a hint to the error for a refused WebSocket. The hint applies when a GET-only route would have
// admitted the same request as a plain GET.
func (p *Proxy) explainWebSocket(c *fasthttp.RequestCtx, routes *routes, refusing *route, refusal error) error {
	r := request.RecordOf(c)
	errorResponse, _ := errors.AsType[*request.ErrorResponse](refusal)
	isByAuth := errorResponse != nil && (errorResponse.Status == fiber.StatusUnauthorized || errorResponse.Status == fiber.StatusForbidden)
	if !isByAuth || r.Caller.Kind != "" {
		return refusal
	}

	get, err := routes.table.Find(describe.Path(&c.Request.Header))
	if err != nil || !get.HasMethod() {
		return refusal
	}
	if p.admission.PermitIP(c, r, &get.Effective) != nil || p.admission.Identify(c, r, get.Effective) != nil {
		return refusal
	}
	r.Caller = request.Caller{} // undo Identify, since the request is still refused

	explained := *errorResponse
	isDenied := refusing.Auth == policy.AuthDeny && p.admission.PermitIP(c, r, &refusing.Effective) == nil
	if isDenied { // the usual text, "closed to GET requests", would contradict the hint
		explained.Text = "This path is closed to WebSockets."
	}

	explained.Text += " A plain GET request to this path would be allowed, but WebSockets have separate access rules."
	return &explained
}

// checkTarget checks the request's target and host.
func checkTarget(header *fasthttp.RequestHeader) error {
	if header.RequestURI()[0] != '/' || header.IsConnect() {
		return apicall.ErrNotAPath
	}
	if !isHost(utils.UnsafeString(header.Host())) {
		return request.Invalid("The Host header is invalid. Send a host name or IP address, optionally followed by a port.")
	}
	return nil
}

// isHost reports whether host is a host name or an address, with an optional port. It also accepts "", which HTTP/1.0
// allows.
func isHost(host string) bool {
	return !strings.ContainsFunc(host, func(c rune) bool {
		isLetter := 'a' <= c|0x20 && c|0x20 <= 'z' // c|0x20 lowercases an ASCII letter
		isDigit := '0' <= c && c <= '9'
		return !isLetter && !isDigit && !strings.ContainsRune(".-_:[]", c)
	})
}
