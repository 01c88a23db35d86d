package proxy

import (
	"bytes"
	"errors"
	"net/http"
	"slices"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/utils"
	"github.com/valyala/fasthttp"
	"golang.org/x/net/http/httpguts"

	"github.com/project-locks/gateway/internal/edge/browser"
	"github.com/project-locks/gateway/internal/edge/hooks"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// isUntrustedPage reports whether the request comes from a web page that isn't allowed to use the visitor's cookies.
func (r *route) isUntrustedPage(header *fasthttp.RequestHeader, host []byte) bool {
	cors := r.CORS.Value
	isListed := cors != nil && cors.Credentials && apicall.AllowedOrigin(header, cors) != ""
	return !isListed && browser.IsForeign(header, utils.UnsafeString(host))
}

// isUncheckedCredential reports whether the client's Authorization header holds a different credential than the one
// FindCredential returned. If that header were forwarded, the API could wrongly assume that the gateway had verified
// it. The result is false for authentication schemes that the route doesn't read, since those are meant for the API.
func (x *exchange) isUncheckedCredential(authorization []byte) bool {
	found := x.hookState.CredentialResult().Credential
	if len(found) == 0 || x.route.KeyOnly {
		return false
	}

	scheme, credential, hasScheme := bytes.Cut(authorization, []byte(" "))
	if !hasScheme || !httpguts.ValidHeaderFieldName(utils.UnsafeString(scheme)) {
		return !bytes.Equal(authorization, found)
	}

	isRead := request.IsHeader(scheme, "Bearer") || request.IsHeader(scheme, x.route.KeyScheme)
	return isRead && !bytes.Equal(bytes.TrimLeft(credential, " "), found)
}

// appendHookHeaders appends the request headers that hooks have set.
func (x *exchange) appendHookHeaders(b []byte) []byte {
	for _, h := range x.hookState.RequestHeaders() {
		if request.IsHeader(h.Name, fiber.HeaderAuthorization) {
			x.authenticatesConn = x.authenticatesConn || authenticatesConnection(h.Value)
		}
		b = appendHeader(b, h.Name, h.Value)
	}
	return b
}

// isSetByHook reports whether a hook set the request header with this name.
func (x *exchange) isSetByHook(name string) bool {
	return slices.ContainsFunc(x.hookState.RequestHeaders(), func(h hooks.Header) bool { return request.IsHeader(h.Name, name) })
}

// mergeHookHeaders merges the response headers set by hooks into the upstream's. Call it after chooseQuotaHeaders,
// while the client response still contains only the gateway's own headers.
func (x *exchange) mergeHookHeaders() {
	r, own := &x.response, &x.client.Response.Header
	fromAPI := len(r.headers)
	var cookies []header
	for _, h := range x.hookState.ResponseHeaders() {
		switch {
		case request.IsHeader(h.Name, fiber.HeaderSetCookie):
			cookies = append(cookies, header{h.Name, h.Value})
		case request.IsHeader(h.Name, fiber.HeaderVary), len(own.PeekBytes(h.Name)) > 0, apicall.IsCORS(h.Name) && x.route.CORS.Value != nil:
		default:
			kept := slices.DeleteFunc(r.headers[:fromAPI], func(other header) bool { return bytes.EqualFold(other.name, h.Name) })
			r.headers = append(kept, r.headers[fromAPI:]...)
			fromAPI = len(kept)
			r.headers = append(r.headers, header{h.Name, h.Value})
		}
	}

	// Put the hooks' cookies first, because browsers keep the last cookie with a given name. The API's cookie must win,
	// since it may be logging the user out.
	r.headers = slices.Insert(r.headers, 0, cookies...)
}

// varyByHooks adds the hooks' Vary values to the response. It also adds Cookie if FindCredential ran.
func varyByHooks(to *fasthttp.ResponseHeader, hooked *hooks.Request) {
	for _, h := range hooked.ResponseHeaders() {
		if !request.IsHeader(h.Name, fiber.HeaderVary) {
			continue
		}
		for name := range bytes.SplitSeq(h.Value, []byte(",")) {
			if name = bytes.TrimSpace(name); len(name) > 0 {
				apicall.AddVary(to, string(name))
			}
		}
	}

	if hooked.CredentialResult().HasRun {
		apicall.AddVary(to, fiber.HeaderCookie)
	}
}

// setRefusalHeaders sets the response headers when a hook refuses a request, applying the same rules as for an upstream response.
func (x *exchange) setRefusalHeaders(refusal *hooks.Error) {
	x.response = response{status: refusal.Status, reason: []byte(http.StatusText(refusal.Status)), length: -1}
	if refusal.IsWritten {
		x.origin = apicall.AllowedOrigin(&x.client.Request.Header, x.route.CORS.Value)
		x.setHeaders()
		return
	}

	// Skip the hooks' CORS headers and cookies below. Gateway errors get their own CORS headers, and finishHookError
	// adds the cookies later.
	if x.record.QuotaLimit > 0 {
		x.chooseQuotaHeaders()
	}
	x.mergeHookHeaders()
	for _, h := range x.response.headers {
		if !apicall.IsCORS(h.name) && !request.IsHeader(h.name, fiber.HeaderSetCookie) {
			x.client.Response.Header.AddBytesKV(h.name, h.value)
		}
	}
}

// finishHookError adjusts the headers of an error response when hooks are installed. It adds the hooks' cookies to
// every error, because a hook may have rotated a session. Apart from Vary, it leaves out the hooks' other headers,
// which were meant for the API's response and could make the error cacheable.
func (p *Proxy) finishHookError(c *fasthttp.RequestCtx, route *route, err error) {
	hooked := hooks.Of(c)
	byHook, _ := errors.AsType[*hooks.Error](err)
	if hooked == nil || (byHook != nil && byHook.IsWritten) {
		return
	}

	for _, h := range hooked.ResponseHeaders() {
		if request.IsHeader(h.Name, fiber.HeaderSetCookie) {
			c.Response.Header.AddBytesKV(h.Name, h.Value)
		}
	}
	varyByHooks(&c.Response.Header, hooked)

	// The error may depend on the visitor's cookies and reveal something about the visitor. Don't let an untrusted web
	// page read it.
	if hooked.FindsCredentials() || byHook != nil {
		_, host := p.originalURL(c, p.settings.TrustedProxies.Contains(clientconn.Address(c, nil)))
		if route.isUntrustedPage(&c.Request.Header, host) {
			browser.RefuseCredentials(c)
		}
	}
}
