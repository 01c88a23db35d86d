package proxy_test

import (
	"io"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/project-locks/gateway/auth"
)

func TestPatterns_MatchMethodAndRejectMethodOverrides(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startNamed(t, "other"))
	g.setPolicy(`routes:
  /v1: {auth: required, upstream: %s, strip_prefix: true}
  GET /v1/posts/{id}: {auth: off}`, startNamed(t, "api"))

	const asks = "Origin: https://a.example|Access-Control-Request-Method: GET"
	for request, want := range map[string]string{
		"GET /v1/posts/7":                    "api /posts/7 /v1",
		"GET /v1/posts/7?payment_method=a":   "api /posts/7?payment_method=a /v1",
		"DELETE /v1/posts/7":                 "401",
		"get /v1/posts/7":                    "401",
		"GET /v1/posts/7?a=b&_method=PUT":    "400",
		"GET /v1/posts/7?.method=PUT":        "400",
		"GET /v1/posts/7?+%5Fmethod=PUT":     "400",
		"GET /v1/posts/7?a;_method[]=PUT":    "400",
		"GET /v1/posts/7?_method%00a=PUT":    "400",
		"GET /v1/posts/7|x_http_method: PUT": "400",

		"OPTIONS /v1/posts/7|" + asks:                             "", // the API's body is dropped
		"OPTIONS /v1/posts/7|" + asks + "|X-Volcano-Fence: job=1": "401",
	} {
		lines := strings.Split(request, "|")
		g.do(requestText(lines[0], lines[1:]...)).want(t, request, want)
	}
}

func TestPatterns_RefusedWebSocketIsToldToUseRouteWithoutMethod(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startNamed(t, "api"))
	g.setPolicy("routes: {/: {auth: deny}, GET /feed: {auth: service_role}}")

	for kind, isTold := range map[auth.Kind]bool{auth.ServiceRole: true, auth.Anon: false} {
		r := g.get("/feed", "Connection: Upgrade", "Upgrade: websocket", "Authorization: Bearer "+newCredential(t, auth.Grant{Kind: kind}))
		if r.StatusCode != http.StatusForbidden || strings.Contains(r.body, "separate access rules") != isTold {
			t.Errorf("%s got %d %s; want 403, with advice only if the route for GET admits it", kind, r.StatusCode, r.body)
		}
	}
}

func TestPatterns_PathOpenToGETIsNotCalledClosedToAll(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startNamed(t, "api"))
	g.setPolicy(`routes:
  /: {auth: deny}
  GET /feed: {auth: off}
  /office: {auth: deny, allowed_ips: [192.0.2.1]}
  GET /office/feed: {auth: off, allowed_ips: [127.0.0.1]}`)

	for path, want := range map[string]string{
		"/feed":        `"This path is closed to WebSockets. A plain GET request to this path would be allowed`,
		"/other":       `"This path is closed to GET requests."`,
		"/office/feed": `"The IP address`,
	} {
		r := g.get(path, "Connection: Upgrade", "Upgrade: websocket")
		if r.StatusCode != http.StatusForbidden || !strings.Contains(r.body, want) {
			t.Errorf("a WebSocket to %s got %d %s; want 403 with %s", path, r.StatusCode, r.body, want)
		}
	}
}

func TestPatterns_ExplainWhyStricterPatternRefusesWebSocket(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startNamed(t, "api"))
	g.setPolicy(`routes:
  /: {auth: optional, api_ignores_method_field: true}
  GET /live/*: {auth: required}
  GET /priced/*: {auth: optional, cost: 5}
  /{room}/closed/*: {auth: deny}`)
	key := "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.ServiceRole})

	const needsRoute, spelling = "WebSockets aren't allowed", "Check its spelling"
	for path, want := range map[string]string{"/live/a": needsRoute, "/priced/a": needsRoute, "/Live/a": spelling, "/a/Closed": spelling} {
		r := g.get(path, "Connection: Upgrade", "Upgrade: websocket", key)
		if r.StatusCode != http.StatusBadRequest || !strings.Contains(r.body, want) {
			t.Errorf("a WebSocket to %s got %d %s; want 400 with %q", path, r.StatusCode, r.body, want)
		}
	}
}

func TestPatterns_EndStreamWhoseMethodIsNoLongerAllowed(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, serveEvents))
	streams := map[string]io.Reader{
		"PUT":       g.openEvents("PUT", "Accept: */*"),
		"override":  g.openEvents("GET", "X-Method-Override: PUT"),
		"preflight": g.openEvents("OPTIONS", "Origin: https://a.example\r\nAccess-Control-Request-Method: GET"),
	}

	g.setPolicy("routes: {/: {auth: deny}, GET /events: {auth: off}}")
	for name, stream := range streams {
		if _, err := io.ReadAll(stream); os.IsTimeout(err) {
			t.Errorf("the stream with %s stayed open, although only GET is admitted now", name)
		}
	}
}

func TestAfterAWait_CurrentRouteApplies(t *testing.T) {
	t.Parallel()
	g := startBusyGateway(t, serveEvents, withCapacityOfOne)
	deletion := g.queue(requestText("DELETE /a"))
	upload := g.queue(requestText("PUT /a", "Content-Length: 3") + "abc")
	page := g.queue(requestText("GET /a", "Origin: https://a.example"))

	g.setPolicy(`routes: {/: {auth: off, max_body: 2B, cors: {origins: "*"}}, DELETE /*: {auth: deny}}`)
	g.free()

	deletion.read(http.MethodDelete).want(t, "a method that is denied now", "403")
	upload.read(http.MethodPut).want(t, "a body that is too large now", "413")
	if got := page.read(http.MethodGet).Header.Get("Access-Control-Allow-Origin"); got != "*" {
		t.Errorf("got Access-Control-Allow-Origin %q, want * from the current route", got)
	}
}
