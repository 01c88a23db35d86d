package proxy

import (
	"slices"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/preflight"
	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// actionOn returns how the route handles the request: answer it as a preflight, forward it as a preflight, or check it as usual.
func (r *route) actionOn(c *fasthttp.RequestCtx, record *request.Record) preflight.Action {
	return preflight.KindOf(&c.Request.Header, record.Has.Fence).ActionOn(&r.Effective)
}

func (x *exchange) isUnverified() bool { return apicall.IsUnverified(x.record, x.route.Route) }

// respondToPreflight forwards the status and the headers that a browser needs. It drops the upstream's other headers
// and the body.
func (x *exchange) respondToPreflight() {
	r, to := &x.response, &x.client.Response.Header
	to.SetStatusCode(r.status)
	r.headers = slices.DeleteFunc(r.headers, func(h header) bool { return !apicall.IsForPreflight(h.name) })
	x.mergeHookHeaders()
	for _, h := range r.headers {
		to.AddBytesKV(h.name, h.value)
	}
	varyByHooks(to, x.hookState)

	// The upstream connection can be reused only if it has no unread body bytes.
	switch {
	case r.forbidsBody():
		x.received = r.length <= 0 && !r.chunked
	case r.length >= 0 && r.length <= int64(x.reader.Buffered()):
		_, _ = x.reader.Discard(int(r.length)) // can't fail: the bytes are buffered
		x.received = true
	}
}
