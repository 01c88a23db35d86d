package embedded

import (
	"bytes"
	"net"
	"slices"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/quota"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// quotaHeaders lists the guard's quota headers in groups whose values only make sense together.
var quotaHeaders = [][]string{
	{"X-Ratelimit-Limit", "X-Ratelimit-Remaining", "X-Ratelimit-Reset"},
	{"Ratelimit", "Ratelimit-Policy"},
}

// resetMarker detects that the host's whole response was reset, as Fiber's proxy middleware and SendFile do. Missing
// headers don't prove that, because a handler may have deleted them on purpose.
//
// The marker is stored as the response's local address, which a reset clears and a server never uses. fasthttp only
// accepts that address from a net.Conn.
type resetMarker struct{ net.Conn }

var markerAddress net.Addr = new(net.TCPAddr)

func (resetMarker) LocalAddr() net.Addr  { return markerAddress }
func (resetMarker) RemoteAddr() net.Addr { return nil }

func watchForReset(response *fasthttp.Response) { response.ParseNetConn(resetMarker{}) }
func wasReset(response *fasthttp.Response) bool { return response.LocalAddr() != markerAddress }

// finishHeaders corrects the guard's headers in the host's response after the host's handlers have run. It never
// overwrites a header that they set.
func (g *guardedRequest) finishHeaders(response *fasthttp.Response, status int) {
	host, own := &response.Header, &g.request.Response.Header
	if wasReset(response) {
		addIfAbsent(host, own, protocol.HeaderRequestID)
	}

	for _, names := range quotaHeaders {
		if status == fiber.StatusTooManyRequests { // the guard's headers would suggest that quota remains
			dropIfUnchanged(host, own, names...)
		} else if wasReset(response) {
			addIfAbsent(host, own, names...)
		}
	}

	if g.record.QuotaLimit > 0 { // without a limit, any quota headers were set by the host, so leave them alone
		quota.DropDistantResetInCopy(host, own, status)
	}
}

// addIfAbsent copies a group of the guard's headers to the host's response, unless it already has any of them.
func addIfAbsent(host, own *fasthttp.ResponseHeader, names ...string) {
	for present := range host.All() { // the host may not normalize names
		if slices.ContainsFunc(names, func(name string) bool { return request.IsHeader(present, name) }) {
			return
		}
	}

	for _, name := range names {
		if value := own.Peek(name); len(value) > 0 {
			host.SetBytesV(name, value)
		}
	}
}

// dropIfUnchanged removes a group of the guard's headers from the host's response, unless the host changed any of them.
func dropIfUnchanged(host, own *fasthttp.ResponseHeader, names ...string) {
	for _, name := range names {
		if !slices.EqualFunc(host.PeekAll(name), own.PeekAll(name), bytes.Equal) {
			return
		}
	}

	for _, name := range names {
		host.Del(name)
	}
}
