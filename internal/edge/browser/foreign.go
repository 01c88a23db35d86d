package browser

import (
	"net/url"
	"strings"

	"github.com/valyala/fasthttp"
)

// IsForeign reports whether a request to the given host was initiated by a page on another origin.
//
// The check is modeled on http.CrossOriginProtection, which exempts every GET. IsForeign exempts only navigations, so
// that links still work. Exempting other GETs would let a page open a WebSocket as its visitor or use up the visitor's
// credits.
func IsForeign(h *fasthttp.RequestHeader, host string) bool {
	switch string(h.Peek("Sec-Fetch-Site")) {
	case "same-origin", "none":
		return false
	case "": // browsers send this header only over HTTPS or to localhost
		origin := string(h.Peek(fasthttp.HeaderOrigin))
		parsed, err := url.Parse(origin)
		isOwn := err == nil && parsed.Host != "" && strings.EqualFold(parsed.Host, host)
		return origin != "" && !isOwn
	}
	return !isNavigation(h)
}

// isNavigation reports whether a request is a page load that the API will treat as a plain GET.
func isNavigation(h *fasthttp.RequestHeader) bool {
	return h.IsGet() && string(h.Peek("Sec-Fetch-Mode")) == "navigate" && !WantsWebSocket(h) && !OverridesMethod(h)
}
