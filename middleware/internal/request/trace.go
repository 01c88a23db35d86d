package request

import (
	"bytes"
	"strings"

	"github.com/valyala/fasthttp"
	"go.opentelemetry.io/otel/attribute"

	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/policy/routekey"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// DescribeSpan adds the target and the caller of a finished request to its span.
func (r *Record) DescribeSpan(c *fasthttp.RequestCtx) {
	target := c.Request.Header.RequestURI()
	route := routekey.WithoutMethod(r.Route) // the method is a separate attribute
	path, _, _ := strings.Cut(string(target), "?")
	if IsForLocks(target) {
		route = lockRoute(path)
		path = route // keep lock keys out of spans
	}

	telemetry.SetTarget(r.Span, r.Method, clientconn.Scheme(c), mask.Tokens(path), route)
	if r.ProjectID != "" {
		r.Span.SetAttributes(attribute.String("gateway.project_id", r.ProjectID), attribute.String("gateway.key_id", r.KeyID))
	}
}

// lockRoute returns the route pattern for a path that begins with /locks.
func lockRoute(path string) string {
	switch slashes := strings.Count(path, "/"); {
	case slashes == 1:
		return "/locks"
	case slashes == 2:
		return "/locks/{key}"
	case strings.HasSuffix(path, "/job"):
		return "/locks/{key}/job"
	}
	return "/locks/{key}/lease"
}

// TraceHeaders lets OpenTelemetry read the traceparent of a request.
type TraceHeaders struct{ *fasthttp.RequestHeader }

// Get implements propagation.TextMapCarrier. Multiple tracestate or baggage headers are joined, because they form a
// list. Any other repeated header is ambiguous and is ignored.
func (h TraceHeaders) Get(name string) string {
	values := h.PeekAll(name)
	if len(values) > 1 && name != "tracestate" && name != "baggage" {
		return ""
	}
	return string(bytes.Join(values, []byte(",")))
}

// Keys implements propagation.TextMapCarrier.
func (h TraceHeaders) Keys() (names []string) {
	for _, name := range h.PeekKeys() {
		names = append(names, string(name))
	}
	return names
}
