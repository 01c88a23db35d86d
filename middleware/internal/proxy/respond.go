package proxy

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/internal/edge/browser"
	"github.com/project-locks/gateway/internal/edge/headerrules"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// respond hands the upstream's response to fasthttp. If the body isn't complete yet, it is streamed after the handler
// has returned.
func (x *exchange) respond() error {
	r := &x.response
	if r.status == http.StatusSwitchingProtocols {
		return x.upgrade()
	}
	if x.isUnverified() {
		x.respondToPreflight()
		return nil
	}

	isComplete := r.length >= 0 && r.length <= int64(x.reader.Buffered())
	switch {
	case isComplete || x.hasNoBody():
	case r.isEventStream():
		if err := x.beginEventStream(); err != nil {
			return err
		}
	case r.length < 0: // it may be a feed that never ends
		x.openStream.Store(x.newUnresumableStream(admission.EndlessGrace))
	}

	mayCompress := x.mayCompress()
	x.setHeaders()
	if mayCompress {
		x.chooseCompression()
	}

	switch {
	case x.hasNoBody():
		// A faulty upstream may still send a body, which would be mistaken for the next response. Don't reuse the
		// connection after a HEAD request or if the headers declare a body.
		x.received = r.forbidsBody() && r.length <= 0 && !r.chunked
	case isComplete:
		body, _ := x.reader.Peek(int(r.length)) // can't fail: the bytes are buffered
		x.setBody(body)                         // the buffer stays valid until Close
		_, _ = x.reader.Discard(len(body))
		x.received = true
	default:
		x.stream()
	}
	return nil
}

// hasNoBody reports whether the response has no body, whatever its headers say.
func (x *exchange) hasNoBody() bool {
	return x.record.Method == http.MethodHead || x.response.forbidsBody()
}

func (r *response) forbidsBody() bool {
	return r.status == http.StatusNoContent || r.status == http.StatusNotModified
}

func (r *response) isEventStream() bool {
	return slices.ContainsFunc(r.headers, func(h header) bool {
		return request.IsHeader(h.name, fiber.HeaderContentType) && browser.IsEventStream(h.value)
	})
}

// setHeaders copies the upstream's status and headers to the client response.
func (x *exchange) setHeaders() {
	r, to := &x.response, &x.client.Response.Header
	to.SetStatusCode(r.status)
	if string(r.reason) != http.StatusText(r.status) {
		to.SetStatusMessage(r.reason)
	}

	if x.record.QuotaLimit > 0 {
		x.chooseQuotaHeaders()
	}
	x.dropFixedHeaders(r)
	x.mergeHookHeaders()
	for _, h := range r.headers {
		if len(to.ContentEncoding()) > 0 && bytes.EqualFold(h.name, []byte("Content-Encoding")) {
			// fasthttp keeps only one Content-Encoding header, so join the values.
			to.SetContentEncoding(fmt.Sprintf("%s, %s", to.ContentEncoding(), h.value))
		} else {
			to.AddBytesKV(h.name, h.value)
		}
	}

	// Add the policy's response_headers. The observer middleware also adds them, but only after the handler returns. By
	// then, a WebSocket's response head has already been built.
	headerrules.AddFixed(to, x.route.routeSet.policy)

	apicall.VaryByCredential(x.record, to, &x.route.Effective)
	varyByHooks(to, x.hookState)
	apicall.SetCORSHeaders(to, x.route.CORS.Value, x.origin, x.response.status)

	// Upgrade is a hop-by-hop header, but these two statuses mean nothing without it.
	if len(r.upgrade) > 0 && (r.status == http.StatusUpgradeRequired || r.status == http.StatusSwitchingProtocols) {
		to.Set(fiber.HeaderConnection, "Upgrade")
		to.SetBytesV(fiber.HeaderUpgrade, r.upgrade)
	}

	// fasthttp normally computes Content-Length from the body. It can't do that when the body is omitted, as in a HEAD
	// response, so copy the upstream's value. For a chunked response, declare the upstream's trailers.
	switch {
	case x.hasNoBody() && r.length >= 0:
		to.Set("Content-Length", strconv.FormatInt(r.length, 10))
	case r.chunked && r.trailers != nil:
		for name := range bytes.SplitSeq(r.trailers, []byte(",")) {
			// Skip a name that is also a header: fasthttp would move that header into the trailers.
			if name = bytes.TrimSpace(name); len(to.PeekBytes(name)) == 0 {
				_ = to.AddTrailerBytes(name) // fails for forbidden trailer names
			}
		}
	}
}

// passInformational immediately forwards an interim response, such as 103 Early Hints, to the client. It drops 100
// Continue because fasthttp has already sent one if the client asked for it.
func (x *exchange) passInformational() error {
	r := &x.response
	if r.status == http.StatusContinue || !x.isHTTP11 || x.isUnverified() {
		return nil
	}

	x.dropFixedHeaders(r)
	b := fmt.Appendf(nil, "HTTP/1.1 %d %s\r\n", r.status, r.reason)
	for _, h := range r.headers {
		b = appendHeader(b, h.name, h.value)
	}
	b = append(b, "\r\n"...)

	x.writing.Lock()
	defer x.writing.Unlock()
	_ = x.clientConn.SetWriteDeadline(time.Now().Add(x.proxy.bodyIdleTimeout)) // if this fails, so does the next write
	if _, err := x.clientConn.Write(b); err != nil && !x.handleDisconnect() {
		return err
	}
	return nil
}
