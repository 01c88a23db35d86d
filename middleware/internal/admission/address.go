package admission

import (
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// warnIfProxy logs a warning, at most once an hour, if an address refused by ip_requests_per_minute appears to belong
// to a load balancer.
func (a *Admission) warnIfProxy(c *fasthttp.RequestCtx, r *request.Record) {
	isInternal := clientconn.IsInternal(r.IP) || a.Trusted.Contains(r.IP)
	namesClient := len(a.Trusted) == 0 && len(c.Request.Header.Peek(fasthttp.HeaderXForwardedFor)) > 0
	if !isInternal && !namesClient {
		return
	}

	if a.proxyWarning.OncePer(time.Hour) {
		r.Log.Warn("ip_requests_per_minute refused an address that may belong to a proxy; if so, all clients behind it share one limit: "+
			clientconn.DeclareBalancer,
			"address", r.IP.String(), "route", r.Terms.AddressFrom, "request_id", r.RequestID)
	}
}
