package browser

import (
	"net/url"
	"strings"

	"github.com/valyala/fasthttp"
)

// IsForeign reports whether a page of another origin has made the browser send a request to this host.
//
// It decides as http.CrossOriginProtection does. But that exempts every GET, with which a page could open a WebSocket
// as its visitor, or use up their credits. Here, only a navigation is exempt, so that links work.
func IsForeign(h *fasthttp.RequestHeader, host string) bool {
	switch string(h.Peek("Sec-Fetch-Site")) {
	case "same-origin", "none":
		return false
	case "": // browsers send it only over HTTPS and to localhost
		origin := string(h.Peek(fasthttp.HeaderOrigin))
		parsed, err := url.Parse(origin)
		isOwn := err == nil && parsed.Host != "" && strings.EqualFold(parsed.Host, host)
		return origin != "" && !isOwn
	}
	return !isNavigation(h)
}

// isNavigation reports whether a request loads a page, and the API will take it for a plain GET.
func isNavigation(h *fasthttp.RequestHeader) bool {
	return h.IsGet() && string(h.Peek("Sec-Fetch-Mode")) == "navigate" && !WantsWebSocket(h) && !OverridesMethod(h)
}
